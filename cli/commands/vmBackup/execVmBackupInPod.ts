import { PassThrough, type Writable } from "node:stream";
import { getRetainedPasswordsName } from "../../../components/backup";
import { CodedError } from "../../../components/util";
import { entrypoint } from "../../lib/frontend/execEntrypointCommand";
import type { FrontEndPod } from "../../lib/frontend/listFrontEndPods";
import type { KubeApi } from "../../lib/kubernetes/apiClient";
import { TextSink } from "../../lib/kubernetes/execStreams";
import { hasLabels, sortNewestFirst } from "../../lib/kubernetes/objectMetadataHelpers";
import { UsageError } from "../../lib/util/errors";
import { asObject, tryParseJson, getObject, getString } from "../../lib/util/json";

/** Destinations for the stdout and stderr of a command in the pod. */
export interface OutputStreams {
  readonly output: Writable;
  readonly errors: Writable;
}

const decodeBase64 = (text: string): string => Buffer.from(text, "base64").toString();

/** Runs the `vm-backup` entrypoint command in a front-end's pod. */
export class VmBackupClient {
  /** The secondary repository's settings, sent on stdin. Undefined for the primary repository. */
  private input: string | undefined;

  constructor(
    private readonly api: KubeApi,
    private readonly frontEnd: FrontEndPod,
  ) {}

  /** Switches to the secondary repository. Its credentials are in a Secret that the pod doesn't mount. */
  async useSecondaryRepository(): Promise<void> {
    const { name, namespace } = this.frontEnd;
    const selector = {
      "app.kubernetes.io/instance": name,
      "app.kubernetes.io/component": "vm-backup-copy",
    };
    const secrets = await this.api.list("v1", "Secret", namespace);
    const [newest] = sortNewestFirst(secrets.filter((secret) => hasLabels(secret, selector)));
    const settings = getString(newest, "data", "settings.json");
    // Also read the previous passwords, which are needed to open a repository version from before a password rotation.
    const ref = { apiVersion: "v1", kind: "Secret", name: getRetainedPasswordsName({ name }) };
    const passwords = getObject(await this.api.find({ ...ref, namespace }), "data");
    if (settings === undefined) {
      throw new UsageError(
        "BackupCopyNotConfigured",
        `Front-end ${name} has no secondary repository for VM backups. Set vmBackup.copy, or omit --from-copy.`,
      );
    }
    const kept = Object.keys(passwords).map((key) => decodeBase64(getString(passwords, key) ?? ""));
    this.input = JSON.stringify({ ...asObject(tryParseJson(decodeBase64(settings))), kept });
  }

  /** Like `run`, but returns stderr, and throws `EntrypointFailed` if the exit code isn't 0. */
  async runOrThrow(args: readonly string[], stdout: Writable): Promise<string> {
    const stderr = new TextSink();
    if ((await this.run(args, stdout, stderr)) === 0) return stderr.text;
    throw new CodedError("EntrypointFailed", stderr.text.trim());
  }

  /** Runs the command with the given arguments and returns its exit code. */
  run(args: readonly string[], stdout: Writable, stderr: Writable): Promise<number> {
    const { pod } = this.frontEnd;
    if (this.input === undefined) {
      return this.api.run(pod, "sshd", [entrypoint, "vm-backup", ...args], { stdout, stderr });
    }
    // Before Kubernetes 1.30, the exec API can't signal the end of stdin, so `head` reads an exact length.
    const script = `head -c ${Buffer.byteLength(this.input)} | ${entrypoint} vm-backup "$@"`;
    const stdin = new PassThrough();
    stdin.write(this.input);
    const command = ["/bin/bash", "-c", script, "-", ...args];
    return this.api.run(pod, "sshd", command, { stdin, stdout, stderr });
  }
}
