import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";

describe("custom files in remotes", () => {
  const pod = usePod();

  afterEach(async () => {
    await pod.asRoot("rm -rf /pod/own-remotes/* /pod/own-remotes/..*");
  });

  /** Writes files as a kubelet projects a ConfigMap: behind symlinks, for atomic updates. */
  async function mountRemotes(files: Readonly<Record<string, string>>): Promise<void> {
    await pod.asRoot("mkdir -p /pod/own-remotes/..1");
    for (const [path, content] of Object.entries(files)) {
      const directory = path.split("/").slice(0, -1).join("/");
      await pod.asRoot(`mkdir -p /pod/own-remotes/..1/${directory}`);
      await pod.write(`own-remotes/..1/${path}`, content);
    }
    await pod.asRoot(
      "cd /pod/own-remotes && ln -s ..1 ..data && for name in ..1/*; do ln -s ..data/${name#..1/} .; done",
    );
  }

  async function readMode(path: string): Promise<string> {
    return (await pod.asRoot(`stat -c '%a %U' /pod/remotes/${path}`)).trim();
  }

  it("replace packaged files and keep their mode", async () => {
    await mountRemotes({ "hooks/ft/fence_host.sh": "#!/bin/bash\nexit 0\n" });
    expect(await pod.complete("prepare")).to.match(
      /remotes: hooks\/ft\/fence_host\.sh replaces the file from OpenNebula 7\./,
    );
    expect(await pod.read("remotes/hooks/ft/fence_host.sh")).to.equal("#!/bin/bash\nexit 0\n");
    expect(await readMode("hooks/ft/fence_host.sh")).to.match(/^750 /);
  });

  it("are added, and are executable if they are scripts", async () => {
    await mountRemotes({ "hooks/mine/notify": "#!/bin/sh\ntrue\n", "hooks/mine/list.txt": "a\n" });
    expect(await pod.complete("prepare")).to.match(
      /remotes: hooks\/mine\/notify is a new file that OpenNebula 7\.\S+ doesn't include/,
    );
    expect(await readMode("hooks/mine/notify")).to.match(/^750 /);
    expect(await readMode("hooks/mine/list.txt")).to.match(/^640 /);
  });

  it("get the patch that authenticates monitoring, exactly once", async () => {
    const path = "im/run_monitord_client";
    await mountRemotes({ [path]: "#!/bin/bash\nSTDIN=$(cat -)\n" });
    await pod.complete("prepare");
    const patched = await pod.read(`remotes/${path}`);
    expect(patched).to.contain("ONE_MONITOR_KEY");
    await pod.write(`own-remotes/${path}`, patched);
    await pod.complete("prepare");
    expect(await pod.read(`remotes/${path}`)).to.equal(patched);
  });

  it("are removed by the next start without them", async () => {
    await mountRemotes({ "hooks/mine/notify": "#!/bin/sh\n" });
    await pod.complete("prepare");
    await pod.asRoot("rm -rf /pod/own-remotes/* /pod/own-remotes/..*");
    await pod.complete("prepare");
    const found = await pod.asRoot("find /pod/remotes/hooks; cat /pod/remotes/hooks/ft/*");
    expect(found).not.to.contain("mine");
    expect(found).to.contain("exit 1");
  });

  it("fail the start if the path is a directory or its parent is a file", async () => {
    await mountRemotes({ "hooks/ft": "x" });
    expect(await pod.expectFailure("prepare")).to.match(
      /remotes: hooks\/ft is a directory in OpenNebula 7\.\S+ Specify a/,
    );
    await pod.asRoot("rm -rf /pod/own-remotes/* /pod/own-remotes/..*");
    await mountRemotes({ "VERSION/below": "x" });
    expect(await pod.expectFailure("prepare")).to.match(
      /remotes: a parent of VERSION\/below is a file in OpenNebula 7\./,
    );
  });
});
