import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const localEndpoint = "http://127.0.0.1:2633/RPC2";

describe("The endpoint that `onezone set` stores in the home directory", () => {
  const scripts = ScriptSandbox.forSuite("rsync");
  const setEndpoint =
    "mkdir -p ~/.one && echo http://other.example.net:2633/RPC2 >~/.one/one_endpoint";

  it("is overridden for OpenNebula's CLI in every entrypoint command", async () => {
    const { stdout, stderr } = await scripts.script(
      `${setEndpoint}
      echo 'echo "$ONE_XMLRPC"' >/usr/local/lib/opennebula-kubernetes/roles/asks
      bash /usr/local/bin/entrypoint asks`,
    );
    expect(stdout.trim(), stderr).to.equal(localEndpoint);
  });

  it("is overridden for commands that Jobs and other pods run over SSH", () => {
    const file = join(projectRoot, "docker/library/identity/sshd_config");
    expect(readFileSync(file, "utf8")).to.match(
      /^SetEnv .*\bONE_XMLRPC=http:\/\/127\.0\.0\.1:2633\/RPC2( |$)/m,
    );
  });

  it("is excluded from backups and restores, unlike the other files in its directory", async () => {
    const { stdout, stderr } = await scripts.script(
      `${setEndpoint} && echo key >~/.one/one_key
      SET=/tmp/set PLACE=/tmp/place
      . $LIBRARY/load backup/set
      copy_into home/.one ~/.one
      ls /tmp/set/home/.one
      cp ~/.one/one_endpoint /tmp/set/home/.one
      mkdir -p /tmp/place/.opennebula-kubernetes
      cp -r /tmp/set /tmp/place/.opennebula-kubernetes/restoring.set
      (unset SET; load backup/restored-files; restore_files)
      ls /tmp/place/.one`,
    );
    expect(stdout, stderr).to.equal("one_key\none_key\n");
  });
});
