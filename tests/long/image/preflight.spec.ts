import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { runDeclaredContainer } from "../../image/support/declaredContainer";
import { usePod, useTestImage } from "../../image/support/suiteHooks";
import { skipBecause } from "../../support/mocha/skip";
import { deploy } from "../../support/mocks";
import { minimal } from "../../support/scenarios";
import { createServerCertificate, selectX509 } from "../../support/servers/serverAuth";
import { createTempDir, TempDir } from "../../support/util/tempDir";
import { containerMistakes } from "../../support/validation/preflightMistakes";

const settings = ["NETWORK_SIZE 126", "VNC_PORTS/START 6000", "SESSION_EXPIRATION_TIME 600"];

describe("entrypoint command preflight", () => {
  const pod = usePod({ each: true });

  /** Runs the command with an oned that exits while a shell condition holds. `$starts` counts its starts. */
  async function runPreflight(failsIf: string, error = "Driver initialization time out") {
    await pod.asRoot("install -d -o 9869 /pod/data/{home,log} && cp /usr/bin/oned /pod/tmp/");
    const lines = settings.map((setting) => `/etc/one/oned.conf set ${setting}\n`);
    await pod.write("settings/settings", lines.join(""));
    const script = `#!/bin/bash
echo >>/tmp/starts
starts=$(wc -l </tmp/starts)
if ${failsIf}; then echo '[E]: ${error}'; exit 255; fi
exec /tmp/oned "$@"\n`;
    const wrapper = new TempDir(createTempDir()).write("oned", script, 0o755);

    const flags = ["-v", `${wrapper}:/usr/bin/oned:ro`];
    const { code, stdout, stderr } = await pod.run(
      "preflight",
      { OPENNEBULA_DAEMONS: "" },
      ...flags,
    );
    return { code, output: stdout + stderr };
  }

  const hasEntry = "grep -q '^ *START *= *6000' /etc/one/oned.conf";

  it("blames no entry for a timeout", async () => {
    const { code, output } = await runPreflight(hasEntry);
    expect(code, output).to.equal(1);
    expect(output).to.contain("If the node is busy").and.not.to.contain("VNC_PORTS");
  });

  it("names the entry with which oned always exits", async () => {
    const { code, output } = await runPreflight(hasEntry, "Invalid port");
    expect(code, output).to.equal(1);
    expect(output).to.contain("set VNC_PORTS/START): with this entry, oned exits");
  });

  it("blames no entry for a node that was busy during the first starts", async () => {
    const { code, output } = await runPreflight("((starts <= 3))");
    expect(code, output).to.equal(0);
  });
});

describe("The component's preflight container", () => {
  const image = useTestImage();
  before(function () {
    if (image.isStub) skipBecause(this, "the stubs don't load a configuration");
  });

  async function runPreflight(args: Partial<OpenNebulaArgs>, setup = "") {
    const { resources, errors } = await deploy({ ...minimal, ...args });
    expect(errors).to.deep.equal([]);
    const script = `${setup}\nentrypoint preflight`;
    return runDeclaredContainer(resources, {
      image: image.reference,
      workload: "one-trial",
      container: "front-end",
      script,
    });
  }

  for (const { title, args, message } of containerMistakes) {
    it(`rejects ${title}`, async () => {
      const { code, stderr } = await runPreflight(args);
      expect(stderr).to.match(message).and.not.to.contain("canary");
      expect(code).to.equal(1);
    });
  }

  async function runWithKeyVolume(...containers: string[]) {
    const { cert, key } = await createServerCertificate();
    const args = {
      settings: selectX509("/etc/one/auth/cert.pem", "/mnt/keys/key.pem"),
      configFiles: [{ path: "auth/cert.pem", content: cert }],
      remotes: [{ path: "hooks/template.yaml", content: "{% if a %}\n" }],
      pod: { volumes: [{ name: "keys", mountPath: "/mnt/keys", containers }] },
    };
    return runPreflight(args, `echo '${key}' >/mnt/keys/key.pem`);
  }

  it("accepts X.509 with a key on a volume of both services", async () => {
    const { code, stderr } = await runWithKeyVolume("oned", "oneflow", "onegate");
    expect(code, stderr).to.equal(0);
  });

  it("rejects X.509 with a key on a volume that OneGate lacks", async () => {
    const { stderr } = await runWithKeyVolume("oned", "oneflow");
    expect(stderr).to.match(/onegate exits: .*key.pem/);
  });
});
