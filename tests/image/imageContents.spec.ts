import { expect } from "chai";
import { getPackagedBuildContext } from "../../components/image";
import { buildVersionCondition } from "../../components/preflight/imageVersion";
import { docker, tryDocker } from "../support/image/docker";
import { useTestImage } from "./support/suiteHooks";

const tools =
  "awk curl file genisoimage jq mysql mysqldump nc oned onecfg onedb oneuser qemu-img rsync " +
  "ruby ssh ssh-add sshd sqlite3 tar wget xmllint xorriso";
const protectedDirectories =
  "/usr/local/bin /usr/local/lib/opennebula-kubernetes /etc/ssh/ssh_config.d";

describe("container image", () => {
  const image = useTestImage();

  it("exposes its ports and runs as oneadmin (9869) under tini", async () => {
    const json = await docker(["inspect", "-f", "{{json .Config}}", image.reference]);
    const config = JSON.parse(json) as Record<"ExposedPorts" | "User" | "Entrypoint", unknown>;
    expect(config.ExposedPorts).to.have.all.keys(
      "2633/tcp",
      "2634/tcp",
      "2616/tcp",
      "2474/tcp",
      "5030/tcp",
      "22/tcp",
      "4124/tcp",
      "4124/udp",
      "12633/tcp",
      "12634/tcp",
      "12616/tcp",
      "12474/tcp",
      "15030/tcp",
    );
    expect(config.User).to.equal("9869:9869");
    expect(config.Entrypoint).to.deep.equal(["/usr/bin/tini", "--", "/usr/local/bin/entrypoint"]);
  });

  it("includes the tools that the drivers call, and scripts that only root can modify", async () => {
    const script = `getent passwd oneadmin; ruby -e 'puts Encoding.default_external'
      find ${protectedDirectories} ! -type l -perm /022
      for t in ${tools}; do command -v $t >/dev/null || echo $t; done`;
    const bash = ["--user", "0", "--entrypoint", "/bin/bash", image.reference, "-c", script];
    expect(await docker(["run", "--rm", "--network", "none", ...bash])).to.match(
      /^oneadmin:x:9869:9869:[^:]*:\/var\/lib\/one:\/bin\/bash\nUTF-8\n$/,
    );
  });

  it("passed the build-time verification without warnings", async () => {
    const report = "/usr/share/opennebula-kubernetes/verification";
    const text = await docker(["run", "--rm", "--entrypoint", "cat", image.reference, report]);
    expect(text).to.contain("Python modules").and.contain("oned and FireEdge work");
    expect(text).not.to.contain("WARNING");
  });

  it("passes the component's version check, unless it was built from other files", async () => {
    const check = async (condition: string) =>
      (await tryDocker(["run", "--rm", "--entrypoint", "sh", image.reference, "-c", condition]))
        .code;
    const { digest } = getPackagedBuildContext();
    expect(await check(buildVersionCondition())).to.equal(0);
    expect(await check(buildVersionCondition().replace(digest, "0".repeat(64)))).to.equal(1);
  });

  it("rejects an unknown entrypoint command and lists the available ones", async () => {
    const { code, stderr } = await tryDocker(["run", "--rm", image.reference, "dance"]);
    expect(code).to.equal(64);
    expect(stderr).to.contain("'dance' isn't a role");
    for (const command of ["prepare", "database", "oned", "fireedge", "sshd"]) {
      expect(stderr).to.contain(command);
    }
  });
});
