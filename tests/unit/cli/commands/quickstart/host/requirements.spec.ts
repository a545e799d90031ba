import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect } from "chai";
import {
  hasKvm,
  Host,
  parseSupportedDistribution,
} from "../../../../../../cli/commands/quickstart/host/host";
import {
  allowForwarding,
  findForwardingWarning,
} from "../../../../../../cli/commands/quickstart/host/network";
import { configureAptProxy } from "../../../../../../cli/commands/quickstart/host/packages";
import {
  checkK3sRequirements,
  checkOptions,
  readHostNetwork,
} from "../../../../../../cli/commands/quickstart/host/requirements";
import { inspectSshServer } from "../../../../../../cli/commands/quickstart/host/ssh";
import { nameLocalBuild, needsImage } from "../../../../../../cli/commands/quickstart/image";
import { createPlan } from "../../../../../../cli/commands/quickstart/plan";
import { findDockerProblem } from "../../../../../../cli/lib/images/docker";
import { normalizeProxyVariables, readProxy } from "../../../../../../cli/lib/images/proxy";
import { ProcessRunner } from "../../../../../../cli/lib/pulumi/cli/subprocess";
import { useCliWithFakeCluster } from "../../../../../support/kubernetes/fakeApiServer";
import { useTools } from "../../../../../support/mocha/tools";
import { projectRoot } from "../../../../../support/projectFiles";
import { runForOutput } from "../../../../../support/util/runCommand";
import { createTempDir } from "../../../../../support/util/tempDir";

/** A fake Debian 12 host. Its commands return canned output, selected by the prefix of the command line. */
class FakeHost extends Host {
  readonly calls: string[] = [];
  readonly missing = new Set<string>();
  readonly files: Record<string, string> = {
    "/etc/os-release": 'ID=debian\nVERSION_ID="12"\n',
    "/run/systemd/system": "",
  };
  readonly answers: Record<string, string | Error> = {
    "ip -json -4 address": JSON.stringify([
      { ifname: "eth0", addr_info: [{ local: "127.0.0.1", dynamic: true }] },
    ]),
    "ip -json -4 route": JSON.stringify([{ dst: "default", dev: "eth0" }]),
    "sshd -T": "port 22\npermitrootlogin without-password\nauthenticationmethods any",
  };

  constructor(proxyVariables: string[] = [], isRoot = true) {
    super(new ProcessRunner({ cwd: ".", env: {} }), proxyVariables, isRoot);
    this.shell.output = (...args) => {
      const line = args.join(" ");
      this.calls.push(line);
      const [, answer = ""] =
        Object.entries(this.answers).find(([start]) => line.startsWith(start)) ?? [];
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    };
  }

  override hasCommand = (command: string) => !this.missing.has(command);
  override exists = (path: string) => path in this.files;
  override read = (path: string) => this.files[path] ?? "";
  override isListening = () => Promise.resolve(false);
}

const options = { stack: "quick", disk: undefined, image: "one:1", registry: undefined };

describe("the preflight checks of quickstart", () => {
  const { operation } = useCliWithFakeCluster();
  let host: FakeHost;
  beforeEach(() => {
    host = new FakeHost();
  });

  /** Plans on a host without a cluster, whose only SSH server is a stub on a free port. */
  const plan = async (env: NodeJS.ProcessEnv = {}, image: string | null = options.image) => {
    // The disk of the computer that runs the tests doesn't count for a stack that has hypervisors.
    operation.write("Pulumi.quick.yaml", "config:\n  opennebula-kubernetes:hypervisors: []\n");
    const place = {
      cwd: operation.directory,
      env: { ...operation.env, KUBECONFIG: "none", ...env },
    };
    host.answersSsh = (_, port) => Promise.resolve(port === 22);
    const tools = {
      execOptions: place,
      pulumi: operation.pulumi,
      log: () => undefined,
      evaluate: () => Promise.reject(new Error("unused")),
    };
    return createPlan({ ...options, image: image ?? undefined }, host, tools).then(
      ({ text }) => text,
      String,
    );
  };

  it("report all problems at once, before any change", async () => {
    delete host.files["/run/systemd/system"];
    host.files["/proc/sys/kernel/osrelease"] = "6.6.87.2-microsoft-standard-WSL2";
    host.answers["sshd -T"] = "permitrootlogin no";
    host.answers["curl"] = new Error("curl --fail fails: Could not resolve host");
    host.answers["docker"] = new Error("not found");
    const text = await plan({ PATH: "" }, null);
    expect(text).to.match(/^UsageError: Nothing was changed/);
    for (const part of [
      "systemd=true",
      "PermitRootLogin",
      "k3s installer",
      "Docker isn't installed",
    ]) {
      expect(text).to.contain(part);
    }
    const readOnly =
      /^(true|ip -json|sshd -T|systemctl show|curl .* \/dev\/null|docker version|getent)/;
    expect(host.calls.filter((call) => !readOnly.test(call))).to.deep.equal([]);
  });

  it("warn about DHCP, Docker's FORWARD policy, an unusable proxy and an unreachable marketplace", async () => {
    host.answers["iptables"] = "-P FORWARD DROP\n-A FORWARD -j DOCKER-USER";
    host.answers[
      "curl --fail --silent --show-error --location --max-time 20 --output /dev/null https://market"
    ] = new Error("timeout");
    const text = await plan({ HTTPS_PROXY: "http://me:secret@proxy:3128" });
    expect(text).to.match(
      /becomes a small cloud.*DHCP.*needs a password.*FORWARD.*marketplace doesn't answer/s,
    );
    expect(text).not.to.contain("secret");
  });

  it("reject a user who can't use sudo", async () => {
    host = new FakeHost([], false);
    host.answers["sudo"] = new Error("a password is required");
    expect(await plan()).to.match(
      /^UsageError: .*needs root privileges \(a password is required\)/,
    );
  });

  it("accept exactly the Debian and Ubuntu releases of the hypervisor's installation script", () => {
    const script = readFileSync(
      join(projectRoot, "docker/caretaker/enrolment/package-source"),
      "utf8",
    );
    const supported = new Set(script.match(/(debian|ubuntu)\/[\d.]+/g));
    expect([...supported]).to.include("ubuntu/26.04");
    for (const system of [...supported, "debian/11", "ubuntu/22.04", "ubuntu/25.10"]) {
      const [id = "", version = ""] = system.split("/");
      expect(
        parseSupportedDistribution(`ID=${id}\nVERSION_ID="${version}"\n`) !== undefined,
        system,
      ).to.equal(supported.has(system));
    }
  });

  it("find KVM on ARM, whose CPUs have no virtualization flag", () => {
    expect(hasKvm(host, "aarch64")).to.equal(false);
    Object.assign(host.files, { "/dev/kvm": "", "/proc/cpuinfo": "Features\t: fp asimd\n" });
    expect([hasKvm(host, "aarch64"), hasKvm(host, "x86_64")]).to.deep.equal([true, false]);
  });

  it("reject an invalid name, image reference or disk", () => {
    expect(checkOptions(options, "quick")).to.deep.equal([]);
    const problems = checkOptions(
      { ...options, image: "One Two", disk: createTempDir() },
      "My_Cloud",
    );
    expect(problems.join("\n")).to.match(/--stack.*\n--image.*\n--disk .* not a regular file/);
  });

  it("reject a LAN in the range of k3s, and a kernel without the memory cgroup", async () => {
    const check = async (route: object) => {
      host.answers["ip -json -4 route"] = JSON.stringify([{ dst: "default", dev: "eth0" }, route]);
      return (await checkK3sRequirements(host, await readHostNetwork(host))).join();
    };
    expect(await check({ dst: "10.42.0.0/24", dev: "wlan0" })).to.contain("overlaps");
    expect(await check({ dst: "10.42.0.0/24", dev: "cni0" })).to.equal("");
    host.files["/sys/fs/cgroup/cgroup.controllers"] = "cpuset cpu io pids";
    expect(await check({ dst: "10.0.0.0/8", dev: "tun0" })).to.match(/^The memory cgroup/);
  });

  it("distinguish a missing Docker from a missing permission and a stopped engine", async () => {
    host.answers["docker"] = new Error("it fails");
    const find = (codes: Record<string, string>) =>
      findDockerProblem(host.shell, { PATH: "/bin" }, (path) => codes[path]);
    expect(await find({ "/bin/docker": "ENOENT" })).to.contain("isn't installed");
    expect(await find({ "/var/run/docker.sock": "EACCES" })).to.contain("usermod -aG docker");
    expect(await find({ "/var/run/docker.sock": "ENOENT" })).to.contain("systemctl start docker");
  });

  it("detect that k3s has garbage-collected a locally built image", async () => {
    const reference = nameLocalBuild("7.4.0");
    const status = { nodeInfo: { kubeletVersion: "v1.34.1+k3s1" } };
    const cluster = { node: { status } };
    const inputs = { image: { reference } };
    expect(await needsImage(inputs, cluster, host)).to.equal(true);
    host.answers["k3s ctr"] = `sha256:1\ndocker.io/library/${reference}`;
    expect(await needsImage(inputs, cluster, host)).to.equal(false);
  });

  it("include a new local build after an upgrade of the package", async () => {
    const inputs = { image: { reference: "opennebula:7.4.0-0123456789ab" } };
    expect(await needsImage(inputs, { node: {} }, host)).to.equal(true);
  });

  describe("of the SSH server", () => {
    const inspect = (config: string, open = [22]) => {
      host.answers["sshd -T"] = config;
      host.answersSsh = (_, port) => Promise.resolve(open.includes(port));
      return inspectSshServer(host, {
        user: "root",
        address: "192.0.2.1",
        podRange: "10.42.0.0/24",
      });
    };

    it("find a port in sshd_config or in the socket unit", async () => {
      expect(await inspect("port 2222\nlistenaddress [::]:2222", [2222])).to.deep.equal({
        ports: [2222],
        problems: [],
      });
      host.answers["systemctl show"] = "[::]:2200 (Stream)";
      expect((await inspect("port 22", [2200])).ports).to.deep.equal([2200]);
      expect((await inspect("port 22", [])).problems.join()).to.contain(
        "No SSH server answers at 192.0.2.1",
      );
    });

    it("read the configuration of a socket-activated server that hasn't started yet", async () => {
      Object.assign(host.answers, {
        "sshd -T": new Error("Missing privilege separation directory"),
        "sshd -G -T -C": "port 2222",
      });
      host.answersSsh = (_, port) => Promise.resolve(port === 2222);
      const login = { user: "root", address: "192.0.2.1", podRange: "10.42.0.0/24" };
      expect((await inspectSshServer(host, login)).ports).to.deep.equal([2222]);
    });

    for (const [config, fix] of [
      ["permitrootlogin no", "PermitRootLogin prohibit-password"],
      ["permitrootlogin forced-commands-only", "PermitRootLogin prohibit-password"],
      ["allowusers me\nallowusers ro*", "AllowUsers oneadmin"],
      ["allowgroups sudo", "AllowGroups root"],
      ["authenticationmethods publickey,password", "AuthenticationMethods publickey"],
      ["authorizedkeysfile /etc/ssh/keys/%u", "AuthorizedKeysFile .ssh/authorized_keys"],
    ] as const) {
      it(`suggest "${fix}" for ${JSON.stringify(config)}`, async () => {
        expect((await inspect(config)).problems.join()).to.contain(
          `Address 10.42.0.0/24\n      ${fix}`,
        );
      });
    }

    it("accept only a port that sends an SSH banner", async () => {
      for (const banner of ["SSH-2.0-OpenSSH_9.2\r\n", "220 mail\r\n", ""]) {
        const server = createServer((socket) => socket.on("error", () => undefined).end(banner));
        await once(server.listen(0, "127.0.0.1"), "listening");
        const result = await host.answersSsh("127.0.0.1", (server.address() as AddressInfo).port);
        server.close();
        expect(result).to.equal(banner.startsWith("SSH"));
      }
    });
  });

  describe("of Docker's FORWARD policy", () => {
    it("add persistent rules only where libvirt's own rules don't override the policy", async () => {
      for (const rules of ["-P FORWARD ACCEPT", "-P FORWARD DROP\n-A FORWARD -j LIBVIRT_FWX"]) {
        host.answers["iptables"] = rules;
        await allowForwarding(host, "virbr0");
        expect(await findForwardingWarning(host)).to.equal(undefined);
      }
      expect(host.calls.join()).not.to.contain("systemctl");
      host.answers["iptables"] = "-P FORWARD DROP\n-A FORWARD -j DOCKER-USER";
      await allowForwarding(host, "virbr0");
      expect(host.calls.join()).to.match(/-I FORWARD -i virbr0 -j ACCEPT.*systemctl enable --now/s);
    });
  });

  describe("of a proxy", () => {
    useTools("bash");

    it("convert the shell's variables to a valid internetProxy", () => {
      const env = {
        HTTPS_PROXY: "proxy:80",
        NO_PROXY: "*.lan, 10.0.0.0/8,::1,fd00::/8,,localhost",
      };
      expect(readProxy(env)).to.deep.equal({
        setting: { url: "http://proxy:80", except: [".lan", "10.0.0.0/8", "localhost"] },
      });
      expect(readProxy({ ...env, NO_PROXY: "*" })).to.equal(undefined);
      for (const https_proxy of ["http://127.0.0.1:3128", "socks5://proxy:1080", "http://"]) {
        expect(readProxy({ https_proxy })).to.have.keys("problem");
      }
    });

    it("pass the variables through sudo by name, in both cases", async () => {
      const variables = normalizeProxyVariables({ HTTPS_PROXY: "http://me:secret@proxy" }, [
        "localhost",
      ]);
      expect(variables).to.include({
        https_proxy: "http://me:secret@proxy",
        NO_PROXY: "localhost",
      });
      host = new FakeHost(Object.keys(variables), false);
      await host.runAsRoot("apt-get");
      expect(host.calls).to.deep.equal([
        "sudo --preserve-env=https_proxy,HTTPS_PROXY,no_proxy,NO_PROXY apt-get",
      ]);
    });

    it("give apt the proxy for OpenNebula's repository, unless apt has one", async () => {
      const file = join(createTempDir(), "proxy");
      const env = { PATH: process.env["PATH"], https_proxy: "http://me:secret@proxy" };
      const configure = async (current: string) => {
        const asRoot = (command: string, ...args: readonly string[]) =>
          command === "bash"
            ? runForOutput(
                command,
                args.map((arg) => (arg.startsWith("/etc/") ? file : arg)),
                { env },
              )
            : Promise.resolve(current);
        await configureAptProxy(
          { runAsRoot: asRoot, usesProxy: true },
          { packages: { version: "7.4.0" } },
          () => true,
        );
        return runForOutput("sh", ["-c", '[ ! -e "$0" ] || { stat -c %a "$0"; cat "$0"; }', file]);
      };
      expect(await configure('Acquire::http::Proxy "http://other";')).to.equal("");
      expect(await configure('Acquire::https::Proxy "false";')).to.equal(
        '600\nAcquire::https::Proxy::downloads.opennebula.io "http://me:secret@proxy";\n',
      );
    });
  });
});
