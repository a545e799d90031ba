import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { EngineProject, getTestImageConfig } from "../../../support/engine/engineProject";
import { pushDatabaseImage } from "../../../support/image/auxiliaryImages";
import { execInPod, kubectl, removeNamespace, runJob } from "../../../support/kubernetes/kubectl";
import { readManualCommands, translateForClone } from "../../../support/util/manualCommands";
import { runForOutput } from "../../../support/util/runCommand";

describe("The GitOps guide", function () {
  this.timeout(900_000);
  after(() => removeNamespace("one"));

  it("deploys a front-end with LDAP, backups and a database from handwritten Secrets", async () => {
    const project = await EngineProject.create("hypervisors");
    await project.configure({ name: "one", version: "7.4.0", ...(await getTestImageConfig()) });
    const ldap = { hosts: ["ldap.example.net"], base: "dc=example,dc=net", user: "cn=reader" };
    project.setInput("login", { ldap: [{ ...ldap, password: "in-the-secrets-manager" }] });
    project.setInput("backup", { repository: { volume: { size: "1Gi" } } });
    project.setInput("database", {
      bundled: { reference: await pushDatabaseImage(), size: "1Gi" },
    });
    project.setInput("services", coreServices);
    const password = String.raw`a "b" \c $d: #ü`;
    writeFileSync(join(project.directory, "ldap-password"), `${password}\n`);

    const commands = [
      readManualCommands("guides/gitops.md", "Apply manifests"),
      readManualCommands("guides/gitops.md", "Create the Secrets"),
      readManualCommands("guides/gitops.md", "Create the Secrets, 2"),
      readManualCommands("guides/gitops.md", "Create the Secrets, 3"),
      readManualCommands("guides/gitops.md", "Create the Secrets, 4"),
      readManualCommands("guides/gitops.md", "Create the Secrets, 5"),
      readManualCommands("guides/gitops.md", "Apply manifests, 2"),
    ].map(translateForClone);
    // The copy of the repository has no link for its own command.
    const npx = 'npx() { node bin/cli/main.js "${@:2}"; }';
    await runForOutput("bash", ["-euc", [npx, ...commands].join("\n")], { cwd: project.directory });
    await kubectl(["-n", "one", "rollout", "status", "statefulset/one", "--timeout=300s"], {
      seconds: 320,
    });

    const read = `ruby -ryaml -e 'print YAML.unsafe_load_file("/etc/one/auth/ldap_auth.conf")["server 1"][:password]'`;
    expect(await execInPod({ namespace: "one", pod: "one-0", container: "oned" }, read)).to.equal(
      password,
    );
    expect(await runJob("one", "one-backup")).to.contain("snapshot");
  });
});
