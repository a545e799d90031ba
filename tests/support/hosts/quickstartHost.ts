import { realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { nameLocalBuild } from "../../../cli/commands/quickstart/image";
import { alpineAppliances } from "../cli/marketplaceCatalog";
import { buildImage, docker, tryDocker } from "../image/docker";
import { projectRoot } from "../projectFiles";
import { eventually } from "../util/eventually";
import { findExecutableOnPath } from "../util/findExecutable";
import type { CommandResult } from "../util/runCommand";
import { TempDir, createTempDir } from "../util/tempDir";

const hostImage = "quickstart-test-host";
const sites = ["get.k3s.io", "marketplace.opennebula.io", "downloads.opennebula.io"];
const capabilities = [
  "SYS_ADMIN",
  "NET_ADMIN",
  "SYS_PTRACE",
  "SYS_NICE",
  "IPC_LOCK",
  "DAC_READ_SEARCH",
];
const projectFiles =
  "package.json tsconfig.json schema.json Pulumi.yaml index.ts bin components stack docker";

/** The front-end's image on the test host. The name is that of a local build. */
export const frontEndImage = nameLocalBuild("7.4.0");

/** A disposable server for `quickstart`, in a container. See tests/quickstart-host/README.md. */
export class QuickstartHost {
  readonly name = `quickstart-test-${process.pid}`;
  private readonly engine = dirname(findExecutableOnPath("pulumi", process.env) ?? "");

  /** Builds and boots the host. `image` is a front-end image with real OpenNebula packages. */
  async start(image: string, repository: string, kubernetes: string): Promise<void> {
    await buildImage({
      context: join(projectRoot, "tests/quickstart-host"),
      tag: hostImage,
      args: {},
    });
    const tempDir = new TempDir(createTempDir());
    const catalog =
      process.env["OPENNEBULA_TEST_CATALOG"] ??
      tempDir.write("catalog.json", JSON.stringify(alpineAppliances));
    const shared = [this.engine, ...(process.env["OPENNEBULA_TEST_MOUNTS"]?.split(":") ?? [])];
    const mounts = [
      `${realpathSync(process.execPath)}:/usr/local/bin/node`,
      `${kubernetes}:/opt/kubernetes`,
      `${projectRoot}:/opt/project`,
      `${catalog}:/srv/catalog.json`,
      `${await saveImages(image, tempDir)}:/srv/images.tar`,
      ...shared.map((directory) => `${directory}:${directory}`),
    ];
    // A stand-in for the site of the configured repository would forward requests to itself.
    const simulatedSites = sites.filter((site) => site !== new URL(repository).hostname);
    await docker([
      ...["run", "--detach", "--name", this.name, "--hostname", "box", "--cgroupns", "private"],
      ...["--tmpfs", "/run:exec", "--tmpfs", "/run/lock", "--device", "/dev/net/tun"],
      ...["--security-opt", "seccomp=unconfined", "--security-opt", "apparmor=unconfined"],
      ...capabilities.flatMap((capability) => ["--cap-add", capability]),
      ...simulatedSites.flatMap((site) => ["--add-host", `${site}:192.0.2.1`]),
      ...mounts.flatMap((mount) => ["--volume", `${mount}:ro`]),
      ...["--env", `PACKAGE_REPOSITORY=${repository}`, hostImage],
    ]);
    await eventually(
      "the host has booted",
      () => this.succeeds("curl -fs https://get.k3s.io"),
      120,
    );
    await this.output(
      `cd /opt/project && cp -r --preserve=timestamps ${projectFiles} ~/cloud && ln -s "$PWD/node_modules" ~/cloud`,
    );
  }

  /** Runs a shell script as the unprivileged user, in the project's directory. */
  run(script: string): Promise<CommandResult> {
    const env = [
      `PATH=${this.engine}:/usr/local/bin:/usr/bin:/bin`,
      "PULUMI_SKIP_UPDATE_CHECK=true",
    ];
    const command = `mkdir -p ~/cloud && cd ~/cloud && cli() { node bin/cli/main.js "$@"; } && ${script}`;
    const options = ["--user", "user", ...env.flatMap((variable) => ["--env", variable])];
    return tryDocker(["exec", ...options, this.name, "bash", "-c", command], "", 1800);
  }

  /** Runs a script that must succeed, and returns what it prints. */
  async output(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(script);
    if (code !== 0) throw new Error(`${script}: exit code ${String(code)}\n${stderr}\n${stdout}`);
    return stdout;
  }

  async succeeds(script: string): Promise<boolean> {
    return (await this.run(script)).code === 0;
  }

  /** Kills the host and boots it again. */
  async powerCycle(): Promise<void> {
    await docker(["restart", "--time", "0", this.name]);
  }

  /** Gives the host another address in its subnet, as DHCP might, and returns that address. */
  async changeAddress(): Promise<string> {
    const [, current = "", prefix = "", length = ""] =
      /inet ((\d+\.\d+\.\d+)\.\d+\/(\d+))/.exec(await this.output("ip -4 address show dev eth0")) ??
      [];
    const address = `${prefix}.250`;
    const commands = [
      `address delete ${current} dev eth0`,
      `address add ${address}/${length} dev eth0`,
      `route add default via ${prefix}.1`,
    ];
    await this.output(commands.map((command) => `sudo ip ${command}`).join(" && "));
    return address;
  }

  async remove(): Promise<void> {
    await tryDocker(["rm", "--force", "--volumes", this.name]);
  }
}

/** Saves the pause image, and the front-end's image with the certificate of the test host's sites. Returns the archive's path. */
async function saveImages(image: string, tempDir: TempDir): Promise<string> {
  const dockerfiles = {
    "quickstart-pause": 'FROM debian:12-slim\nENTRYPOINT ["sleep", "infinity"]',
    [frontEndImage]: [
      `FROM ${image}`,
      `COPY --from=${hostImage} /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/`,
    ].join("\n"),
  };
  for (const [tag, dockerfile] of Object.entries(dockerfiles)) {
    await docker(["build", "--tag", tag, "-"], dockerfile);
  }
  await docker(["save", "--output", tempDir.resolve("images.tar"), ...Object.keys(dockerfiles)]);
  return tempDir.resolve("images.tar");
}
