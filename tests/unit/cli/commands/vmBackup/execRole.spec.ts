import { expect } from "chai";
import { Role } from "../../../../../cli/commands/vmBackup/execRole";
import type { Address } from "../../../../../cli/lib/kubernetes/client";
import { Text } from "../../../../../cli/lib/kubernetes/execStreams";
import { failureAnswer } from "../../../../../cli/lib/pulumi/commandContext";
import { clusterForEach } from "../../../../support/apiStub";

const pod: Address = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "cloud" };

describe("the role vm-backup in the pod", () => {
  const cluster = clusterForEach();

  /** What a command in the pod is, and what it can read. */
  async function run(readsCopy: boolean): Promise<{ command: readonly string[]; input: string }> {
    const api = await cluster.api();
    let [command, input]: [readonly string[], string] = [[], ""];
    api.run = (_pod, _container, words, { stdin }) => {
      [command, input] = [words, String(stdin?.read() ?? "")];
      return Promise.resolve(0);
    };
    const role = new Role(api, { name: "one", namespace: "cloud", pod });
    if (readsCopy) await role.readCopy();
    await role.run(["list"], new Text(), new Text());
    return { command, input };
  }

  it("gets the settings of the newest copy, all passwords that were made, and their length", async () => {
    const data = { old: Buffer.from("former").toString("base64") };
    const metadata = { name: "one-backup-passwords", namespace: "cloud" };
    cluster.objects.push({ apiVersion: "v1", kind: "Secret", metadata, data });
    for (const [day, text] of ["old", "néw"].entries()) {
      cluster.objects.push({
        apiVersion: "v1",
        kind: "Secret",
        metadata: {
          name: text,
          namespace: "cloud",
          creationTimestamp: `2026-01-0${day + 1}T00:00:00Z`,
          labels: {
            "app.kubernetes.io/instance": "one",
            "app.kubernetes.io/component": "vm-backup-copy",
          },
        },
        data: { "settings.json": Buffer.from(`{"password":"${text}"}`).toString("base64") },
      });
    }
    const { command, input } = await run(true);
    expect(input).to.equal('{"password":"néw","kept":["former"]}');
    expect(command.join(" ")).to.contain("head -c 37 |").and.contain("- list");
  });

  it("gets no input without a copy, and says when there is none", async () => {
    const plain = { command: ["/usr/local/bin/entrypoint", "vm-backup", "list"], input: "" };
    expect(await run(false)).to.deep.equal(plain);
    expect(await run(true).catch(String)).to.contain("one has no copy of its backups");
  });

  it("ends an export with its own reason, and not as wrong words do", async () => {
    const api = await cluster.api();
    api.run = (_pod, _container, _words, { stderr }) => {
      stderr.write("failed: there is no backup\n");
      return Promise.resolve(1);
    };
    const role = new Role(api, { name: "one", namespace: "cloud", pod });
    const answer = await role.ask(["export", "web"], new Text()).catch(failureAnswer);
    expect(answer).to.deep.equal({ text: "failed: there is no backup\n", code: 1 });
  });
});
