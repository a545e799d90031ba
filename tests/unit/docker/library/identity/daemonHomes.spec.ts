import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The homes of confined daemons", () => {
  const scripts = ScriptSandbox.forSuite();

  async function run(script: string): Promise<string> {
    const { code, stdout, stderr } = await scripts.script(
      `mkdir -p ~/.one ~/.opennebula-kubernetes
      . $LIBRARY/load identity/daemon-homes
      echo admin >~/.one/one_auth; echo flow >~/.one/oneflow_auth
      show() { (cd ~/.daemons && grep -R . || true); }
      ${script}`,
      "",
      { OPENNEBULA_DAEMON_FILES: "oneflow/.one/oneflow_auth onegate/.one/onegate_auth" },
    );
    expect(code, stderr).to.equal(0);
    return stdout;
  }

  it("get only the declared files, and follow their changes", async () => {
    const output = await run(`create_daemon_homes ~; share_daemon_files; show
      echo new >~/.one/oneflow_auth; share_daemon_files; show`);
    expect(output).to.equal("oneflow/.one/oneflow_auth:flow\noneflow/.one/oneflow_auth:new\n");
  });

  it("get no login that is about to be replaced", async () => {
    const script =
      "touch ~/.opennebula-kubernetes/serveradmin.next; create_daemon_homes ~; share_daemon_files; show";
    expect(await run(script)).to.equal("");
  });

  it("replace the links that an earlier image needed, and keep the links' target", async () => {
    const script =
      "mkdir ~/.daemons; ln -s .. ~/.daemons/oneflow; create_daemon_homes ~; show; cat ~/.one/one_auth";
    expect(await run(script)).to.equal("admin\n");
  });

  it("have each public file at the same path as the other containers", async () => {
    const output =
      await run(`OPENNEBULA_HIDDEN_ROLES=oneflow create_public_run_directory; touch /run/one/public/leader
      for run in /run/one /run/one/public; do cat $run/leader $run/hidden-roles; done`);
    expect(output).to.equal("oneflow\noneflow\n");
  });
});
