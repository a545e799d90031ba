import { expect } from "chai";
import { getTestImage } from "../support/image/testImage";
import { skipBecause } from "../support/mocha/skip";
import { eventually } from "../support/util/eventually";
import type { CommandResult } from "../support/util/runCommand";
import type { RunningContainer } from "./support/runningContainer";
import { usePod } from "./support/suiteHooks";

const daemons = [
  ...(["sshd", "oned", "hem", "fireedge", "guacd", "oneflow", "onegate"] as const),
  ...(["oneform", "oneks"] as const),
];
type Daemon = (typeof daemons)[number];

describe("front-end services", () => {
  const pod = usePod();
  const running = new Map<Daemon, RunningContainer>();

  function getContainer(name: Daemon): RunningContainer {
    const found = running.get(name);
    if (found === undefined) throw new Error(`${name} isn't running`);
    return found;
  }

  const inPod = (script: string): Promise<CommandResult> =>
    getContainer("hem").run("bash", "-e", "-c", script);

  before(async () => {
    await pod.complete("prepare");
    // Start all containers at once, as a kubelet does. Each waits for its dependencies.
    for (const name of daemons) running.set(name, await pod.start(name));
  });

  for (const name of daemons.filter((daemon) => daemon !== "hem")) {
    it(`run ${name} without root, capabilities or a writable root file system`, async function () {
      if (name === "oneks" && !(await getTestImage()).isStub) {
        skipBecause(this, "OneKS exits until its appliance is in a marketplace");
      }
      await getContainer(name).waitUntilHealthy(name);
    });
  }

  it("start the hook manager once oned responds", async () => {
    await eventually("hooks are loaded", async () =>
      (await getContainer("hem").log()).includes("Hooks successfully loaded"),
    );
  });

  it("accept CLI commands as oneadmin", async () => {
    const { code, stderr } = await getContainer("oned").run("oneuser", "show", "0");
    expect(stderr).to.equal("");
    expect(code).to.equal(0);
  });

  it("listen for gRPC and for monitoring over TCP and UDP", async () => {
    const { code } = await inPod(
      "for way in '' -u; do nc -z -w 2 $way 127.0.0.1 4124; done; nc -z 127.0.0.1 2634",
    );
    expect(code).to.equal(0);
  });

  it("include the monitor daemon's log in oned's output", async () => {
    await inPod("onehost create unreachable.invalid -i kvm -v kvm");
    await eventually("the failure is logged", async () =>
      (await getContainer("oned").log()).includes("Start monitor failed for host"),
    );
  });

  it("serve the Sunstone page without a login", async () => {
    const address = await pod.address();
    const url = `http://${address}:2616/fireedge/sunstone`;
    const { stdout } = await getContainer("hem").run("curl", "-s", url);
    expect(stdout).to.match(/<title>/i);
  });

  it("log FireEdge's calls without passwords", async () => {
    if (!(await getTestImage()).isStub) {
      const body = "user=oneadmin&token=canary-password";
      const url = "http://127.0.0.1:2616/fireedge/api/auth";
      await getContainer("fireedge").run("curl", "-s", "-d", body, url);
    }
    const log = await getContainer("fireedge").log();
    expect(log).to.match(/\] (worker: user\.passwd|.*POST \/fireedge\/api\/auth)/);
    expect(log).not.to.contain("canary-password");
  });

  it("expose OneFlow and OneGate outside the pod, for any Host header", async () => {
    const address = await pod.address();
    const names = `${address} gate.example.net one.clouds.svc.cluster.local:5030 gate`;
    const { stdout } = await inPod(`for port in 2474 5030; do for name in ${names}; do
      curl -s -o /dev/null -w '%{http_code} ' -H "Host: $name" http://${address}:$port/; done; done`);
    expect(stdout).to.equal("401 ".repeat(8));
  });

  it("don't expose guacd outside the pod", async () => {
    const { code } = await getContainer("hem").run(
      "nc",
      "-z",
      "-w",
      "2",
      await pod.address(),
      "4823",
    );
    expect(code).not.to.equal(0);
  });

  it("keep the password out of the arguments of every process", async () => {
    for (const name of daemons) {
      const { stdout } = await getContainer(name).run("bash", "-c", "cat /proc/[0-9]*/cmdline");
      expect(stdout, name).not.to.contain(pod.password);
    }
  });

  // This test stops the containers, so tests that need them must come first.
  it("exit on SIGTERM well within the grace period", async () => {
    for (const name of [...daemons].reverse()) {
      const start = Date.now();
      expect(await getContainer(name).stop(60), name).to.be.oneOf([0, 143, 255]);
      expect(Date.now() - start, `shutdown time of ${name} in ms`).to.be.below(30_000);
    }
  });

  it("leave no lock file that would block the next start", async () => {
    expect(await pod.asRoot("ls /pod/run/lock/one")).to.equal("");
  });
});

describe("entrypoint command with a missing or invalid prerequisite", () => {
  const pod = usePod();

  it("logs what it is waiting for, and times out", async () => {
    await pod.complete("prepare");
    const output = await pod.complete("oneflow", { OPENNEBULA_WAIT_SECONDS: "1" }, 75);
    expect(output).to.contain("waiting for /var/lib/one/.one/oneflow_auth, which oned writes");
    expect(output).to.contain("timed out after 1 s");
  });

  it("rejects placeholders from rendered manifests, and a mismatched SSH key pair", async () => {
    const key = await pod.asRoot("ssh-keygen -q -t ed25519 -N '' -f /tmp/k; cat /tmp/k.pub");
    for (const [file, text, expected] of [
      [
        "oneadmin-password",
        "placeholder-for-oneadmin-password",
        "is a placeholder from rendered manifests",
      ],
      ["ssh-public-key", key, "doesn't match ssh-public-key"],
    ] as const) {
      await pod.write(`credentials/${file}`, text);
      expect(await pod.expectFailure("prepare")).to.contain(expected);
    }
  });
});
