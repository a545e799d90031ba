import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { expect } from "chai";
import { buildPackageSourceVariables } from "../../../components/hypervisors";
import { shell } from "../../../components/util";
import { docker, requireDocker, tryDocker } from "../../support/image/docker";
import { startRepository } from "../../support/image/packageRepository";
import { Cleanup } from "../../support/mocha/cleanup";
import { projectRoot } from "../../support/projectFiles";
import { closeServer, FakeHttpServer, listen } from "../../support/servers/fakeHttpServer";
import {
  listCanaries,
  type Login,
  PrivateRepository,
  sampleLogins,
} from "../../support/servers/privateRepository";
import { createTempDir } from "../../support/util/tempDir";

const image = "opennebula-test-package-managers";
const dockerfile = `FROM debian:12-slim
RUN apt-get update -qq && apt-get install -qq -y --no-install-recommends ca-certificates createrepo-c curl dnf gpg gpg-agent rpm`;

// Builds a signed RPM repository in /out, with one empty package.
const buildRpmRepository = `set -e
printf '%s\\n' 'Name: opennebula-node-kvm' 'Version: 7.4.0' 'Release: 1' 'Summary: stub' 'License: MIT' 'BuildArch: noarch' '%description' '%files' >/tmp/spec
rpmbuild --quiet -bb /tmp/spec
cd /out && gpg --batch --passphrase '' --quick-generate-key stub rsa2048 sign && gpg --armor --export >repo2.key
mkdir -p "7.4.0/AlmaLinux/9/$(uname -m)" && cd 7.4.0/AlmaLinux/9/* && cp ~/rpmbuild/RPMS/noarch/* .
rpmsign --define '_gpg_name stub' --define '__gpg /usr/bin/gpg' --addsign ./*.rpm
createrepo_c --quiet . && gpg --batch --armor --detach-sign repodata/repomd.xml`;

const readScript = (path: string): string =>
  readFileSync(join(projectRoot, "docker/caretaker", path), "utf8");

const managers = {
  apt: {
    setup: "rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/*prox*",
    download:
      "cd /tmp && rm -f ./*.deb && apt-get update -o APT::Update::Error-Mode=any && apt-get download opennebula-migration",
    refresh: "apt-get update -o APT::Update::Error-Mode=any",
    patch: "patch_by_apt",
    proxyFile: "/etc/apt/apt.conf.d/90test",
    loginFile: "/etc/apt/auth.conf.d/opennebula-kubernetes.conf",
    fileForSpaces: "/etc/apt/opennebula-kubernetes.mirrors",
  },
  dnf: {
    setup: `printf '%s\\n' ID=almalinux VERSION_ID=9.6 >/etc/os-release && mkdir -p /etc/yum.repos.d /etc/dnf/vars && echo 9 >/etc/dnf/vars/releasever`,
    download: "dnf clean all && dnf -y --downloadonly install opennebula-node-kvm",
    refresh: "dnf clean all && dnf -y makecache",
    patch: "patch_by_dnf",
    proxyFile: "/etc/dnf/dnf.conf",
    loginFile: "/etc/yum.repos.d/opennebula-kubernetes.repo",
    fileForSpaces: "/etc/yum.repos.d/opennebula-kubernetes.repo",
  },
};

const proxyPassword = "p@ss/w:rd?#%41&";

/** An HTTP proxy that requires the login of alice. */
class AuthenticatingProxy extends FakeHttpServer {
  forwarded = 0;

  protected handle({ url = "", headers }: IncomingMessage, response: ServerResponse): void {
    if (headers["proxy-authorization"] !== `Basic ${btoa(`alice:${proxyPassword}`)}`) {
      response.writeHead(407, { "proxy-authenticate": 'Basic realm="proxy"' }).end();
      return;
    }
    this.forwarded++;
    get(url, { headers }, (upstream) => {
      upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
    });
  }
}

const withLogin = (url: string): string =>
  url.replace("//", `//alice:${encodeURIComponent(proxyPassword)}@`);

/** A title, the contents of the configuration file and of apt's login file, and whether the proxy applies. */
type ProxySetting = [string, (url: string) => [string, string?], boolean];

const proxySettings: Record<keyof typeof managers, ProxySetting[]> = {
  apt: [
    ["a login in the proxy's URL", (url) => [`Acquire::http::Proxy "${withLogin(url)}";`], true],
    [
      "a proxy login in auth.conf.d",
      (url) => [
        `Acquire::http::Proxy "${url}/";`,
        `machine other login a password b machine ${url} login alice password ${proxyPassword}`,
      ],
      true,
    ],
    ['Proxy "false"', () => ['Acquire::http::Proxy "false";'], false],
    [
      "an exception for the repository",
      (url) => [
        `Acquire::http { Proxy "${url}"; Proxy::127.0.0.1 "DIRECT"; Proxy::127.0.0.2 "DIRECT"; };`,
      ],
      false,
    ],
  ],
  dnf: [
    [
      "proxy_username",
      (url) => [
        `[main]\nproxy = ${url} \nproxy_username=alice\nproxy_password="${proxyPassword.replace("%", "%25")}"`,
      ],
      true,
    ],
    ["another repository's proxy", (url) => [`[main]\n[other]\nenabled=0\nproxy=${url}`], false],
  ],
};

// The tests of each package manager share one container and run in order.
for (const [manager, commands] of Object.entries(managers)) {
  describe(`the package login on a host with ${manager}`, () => {
    const remains = new Cleanup();
    let repository: PrivateRepository;
    let container: string;
    let version = "7.4.0";
    let output = "";

    before(async function () {
      await requireDocker(this);
      await docker(["build", "--network", "host", "--tag", image, "-"], dockerfile);
      const upstream = manager === "apt" ? await serveDebs() : await serveRpms();
      repository = await new PrivateRepository(upstream, sampleLogins.withoutSpaces).start();
      remains.add(() => {
        repository.stop();
      });
      container = (
        await docker(["run", "--detach", "--init", "--network", "host", image, "sleep", "1h"])
      ).trim();
      remains.add(() => docker(["rm", "--force", container]));
      await expectSuccess(commands.setup);
    });
    after(() => remains.run());

    async function serveDebs(): Promise<string> {
      const packages = await startRepository();
      remains.add(packages.stop);
      version = packages.version;
      return packages.url;
    }

    async function serveRpms(): Promise<string> {
      const directory = createTempDir();
      await docker([
        "run",
        "--rm",
        "--volume",
        `${directory}:/out`,
        image,
        "sh",
        "-c",
        buildRpmRepository,
      ]);
      const server = createServer(({ url = "" }, response) => {
        readFile(join(directory, url)).then(
          (content) => response.end(content),
          () => response.writeHead(404).end(),
        );
      });
      remains.add(() => {
        closeServer(server);
      });
      return `http://${await listen(server)}`;
    }

    async function run(script: string, user = "root") {
      const { code, stdout, stderr } = await tryDocker(
        ["exec", "-i", "--user", user, container, "sh", "-s"],
        script,
      );
      output += stdout + stderr;
      return { code, text: stdout + stderr };
    }

    async function expectSuccess(script: string): Promise<string> {
      const { code, text } = await run(script);
      expect(code, text).to.equal(0);
      return text;
    }

    /** Builds a script that calls a function of package-source, with the login in the environment. */
    function buildScript(call: string, login?: Login, key = repository.publicUrl): string {
      const packageRepository = login ? repository.url : repository.publicUrl;
      const source = {
        version,
        packageRepository,
        packageKey: `${key}/repo2.key`,
        needsPackageLogin: login !== undefined,
      };
      return [
        ...Object.entries(buildPackageSourceVariables(source)).map(
          ([name, value]) => name + shell`=${value}`,
        ),
        login
          ? shell`export OPENNEBULA_PACKAGE_LOGIN=${`${login.username}:${login.password}`}`
          : "",
        ...["host-packages", "package-login", "package-source"].map((file) =>
          readScript(`enrolment/${file}`),
        ),
        `set -eu; ${call}`,
      ].join("\n");
    }

    async function listFilesWithLogin(user: string): Promise<string[]> {
      const patterns = listCanaries()
        .map((canary) => shell`-e ${canary}`)
        .join(" ");
      // apt links to its mirror list. Only root skips links, so that each file is listed once.
      const { text } = await run(
        `grep ${user === "root" ? "-r" : "-R"} -lsaF ${patterns} /etc/apt /etc/dnf /etc/yum.repos.d /var /tmp /root`,
        user,
      );
      return text.split("\n").filter(Boolean);
    }

    it("downloads with the login, also a signing key in the repository", async () => {
      await expectSuccess(
        buildScript(`identify_system; write_${manager}_source`, repository.login, repository.url),
      );
      await expectSuccess(commands.download);
      expect(await listFilesWithLogin("root")).to.deep.equal([commands.loginFile]);
      expect(await listFilesWithLogin("nobody")).to.deep.equal([]);
    });

    for (const [title, configure, usesProxy] of proxySettings[manager as keyof typeof managers]) {
      it(`downloads the key on the same route as ${manager} with ${title}`, async () => {
        const proxy = new AuthenticatingProxy();
        const [file, loginFile] = [commands.proxyFile, "/etc/apt/auth.conf.d/proxy.conf"];
        const check = async (script: string): Promise<void> => {
          proxy.forwarded = 0;
          await expectSuccess(script);
          expect(proxy.forwarded > 0, script.slice(-60)).to.equal(usesProxy);
        };
        try {
          const [settings, login = ""] = configure(`http://${await proxy.start()}`);
          await expectSuccess(`echo '${settings}' >${file}; echo '${login}' >${loginFile}`);
          await check(commands.refresh);
          await check(buildScript("identify_system; download_key /tmp/key", repository.login));
          await check(
            buildScript("identify_system; download_key /tmp/key", repository.login, repository.url),
          );
        } finally {
          proxy.stop();
          await expectSuccess(shell`: >${file}; rm ${loginFile}`);
        }
      });
    }

    it("rejects a wrong login and keeps the working one", async () => {
      const { code, text } = await run(
        buildScript("carry_on update_package_source", sampleLogins.withSpaces),
      );
      expect(code).to.equal(1);
      expect(text).to.contain(`failed: ${repository.url} rejected packageLogin (HTTP 401)`);
      await expectSuccess(commands.download);
    });

    it("warns during patching if the repository no longer accepts the login", async () => {
      repository.login = sampleLogins.withSpaces;
      const functions = readScript("maintenance/patch-host").replace(
        /^reject_kubernetes_node\n[^]*/m,
        "",
      );
      const text = await expectSuccess(
        `action=count\n${readScript("enrolment/host-packages")}${functions}carry_on ${commands.patch}`,
      );
      expect(text, text).to.contain("warning: a package repository rejected its login");
    });

    it("rotates to a login with spaces", async () => {
      await expectSuccess(buildScript("carry_on update_package_source", repository.login));
      await expectSuccess(commands.download);
      expect(await listFilesWithLogin("root")).to.deep.equal([commands.fileForSpaces]);
      expect(await listFilesWithLogin("nobody")).to.deep.equal([]);
    });

    it("removes the login when the repository needs none", async () => {
      await expectSuccess(buildScript("carry_on update_package_source"));
      await expectSuccess(commands.download);
      expect(await listFilesWithLogin("root")).to.deep.equal([]);
    });

    it("removes the login from a host that leaves the cloud", async () => {
      await expectSuccess(buildScript("carry_on update_package_source", repository.login));
      await expectSuccess(buildScript("carry_on remove_package_login"));
      expect(await listFilesWithLogin("root")).to.deep.equal([]);
      await expectSuccess("test ! -e /etc/opennebula-kubernetes/package-login-revision");
    });

    it("has neither printed the login nor sent it to the public server", () => {
      expect(listCanaries().filter((canary) => output.includes(canary))).to.deep.equal([]);
      expect(repository.publicRequests.map(({ path }) => path).join())
        .to.match(/\.(deb|rpm)/)
        .and.to.contain("repo2.key");
      expect(repository.publicRequests.filter(({ hasLogin }) => hasLogin)).to.deep.equal([]);
    });
  });
}
