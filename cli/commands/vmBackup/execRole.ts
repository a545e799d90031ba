import { PassThrough, type Writable } from "node:stream";
import { keptPasswordsName } from "../../../components/backup";
import type { FrontEndPod } from "../../lib/frontend/pods";
import type { Api } from "../../lib/kubernetes/client";
import { Text } from "../../lib/kubernetes/execStreams";
import { Failure } from "../../lib/util/errors";
import { asObject, jsonIn, type JsonObject, objectAt, textAt } from "../../lib/util/json";

const entrypoint = "/usr/local/bin/entrypoint";

/** Output and errors of a command in the pod. */
export interface Outputs {
  readonly output: Writable;
  readonly errors: Writable;
}

/** The role has failed, and says why. */
export class RoleFailure extends Error {}

const plain = (text: string): string => Buffer.from(text, "base64").toString();

/** The role vm-backup in the pod of a front-end. */
export class Role {
  /** Standard input of the role: settings of the copy, or nothing to read the first backups. */
  private input: string | undefined;

  constructor(
    private readonly api: Api,
    private readonly frontEnd: FrontEndPod,
  ) {}

  /** Makes it read the second copy of the backups. Its key is in a Secret that no container of the pod has. */
  async readCopy(): Promise<void> {
    const { name, namespace } = this.frontEnd;
    const wanted = {
      "app.kubernetes.io/instance": name,
      "app.kubernetes.io/component": "vm-backup-copy",
    };
    const secrets = (await this.api.list("v1", "Secret", namespace)).filter((secret) => {
      const labels = objectAt(secret, "metadata", "labels");
      return Object.entries(wanted).every(([key, value]) => labels[key] === value);
    });
    const made = (secret: JsonObject): string =>
      textAt(secret, "metadata", "creationTimestamp") ?? "";
    const [newest] = secrets.sort((one, other) => made(other).localeCompare(made(one)));
    const settings = newest && textAt(newest, "data", "settings.json");
    // As the copy was before a change of its password, only the former one opens it.
    const place = {
      apiVersion: "v1",
      kind: "Secret",
      name: keptPasswordsName({ name }),
      namespace,
    };
    const passwords = objectAt(await this.api.find(place), "data");
    if (settings === undefined) {
      throw new Failure(
        `${name} has no copy of its backups; set vmBackup.copy, or leave out --from-copy.`,
      );
    }
    const kept = Object.keys(passwords).map((key) => plain(textAt(passwords, key) ?? ""));
    this.input = JSON.stringify({ ...asObject(jsonIn(plain(settings))), kept });
  }

  /** Runs it with these words, writes its output to a stream, and answers with its messages. */
  async ask(words: readonly string[], stdout: Writable): Promise<string> {
    const said = new Text();
    if ((await this.run(words, stdout, said)) !== 0) throw new RoleFailure(said.text.trim());
    return said.text;
  }

  /** Runs it with these words; answers with its exit code. */
  run(words: readonly string[], stdout: Writable, stderr: Writable): Promise<number> {
    const { pod } = this.frontEnd;
    if (this.input === undefined) {
      return this.api.run(pod, "sshd", [entrypoint, "vm-backup", ...words], { stdout, stderr });
    }
    // API servers before Kubernetes 1.30 can't pass on the end of an input, so its length has to say it.
    const script = `head -c ${Buffer.byteLength(this.input)} | ${entrypoint} vm-backup "$@"`;
    const stdin = new PassThrough();
    stdin.write(this.input);
    const command = ["/bin/bash", "-c", script, "-", ...words];
    return this.api.run(pod, "sshd", command, { stdin, stdout, stderr });
  }
}
