import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { RealClient } from "../../../support/cluster/strangers";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { Cleanup } from "../../../support/mocha/cleanup";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { LdapServer } from "../../../support/servers/ldapServer";
import { eventually } from "../../../support/util/eventually";
import { runForOutput } from "../../../support/util/runCommand";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import { requireRealHosts } from "../faults/realCloud";

const fixtures = join(projectRoot, "tests/fixtures/clients");
const password = "Password-of-tests";
const schemes = ["http", "https"] as const;
const listNames = (prefix: string) => Array.from({ length: 50 }, (_, index) => `${prefix}${index}`);
const repeatName = (name: string) => Array.from({ length: 50 }, () => name);

/** Each client has a dedicated user, so that it starts without an account or a cached session. */
const directoryUsers = [
  ...schemes.flatMap((scheme) =>
    ["xml-rpc", "grpc", "pyone", "ansible"].map((client) => `${client}-${scheme}`),
  ),
  ...listNames("user"),
  "müller",
  "jo doe",
];

const formatEntry = (name: string, base: string) =>
  `dn: cn=${name},${base}\nobjectClass: person\ncn: ${name}\nsn: x\nuserPassword: ${password}\n`;

describe("Real clients of LDAP users", function () {
  this.timeout(900_000);
  useTools("slapd", "ansible-playbook", "python-with-pyone");
  const remains = new Cleanup();
  const env = { ...process.env };
  let frontEnd: TestFrontEnd;
  let ca: string;

  before(async function () {
    await requireRealHosts(this);
    const directory = new TempDir(createTempDir());
    const host = getWorkstationAddress();
    const server = new LdapServer(directory, host);
    remains.add(() => server.stop());
    await server.start(directoryUsers.map((name) => formatEntry(name, server.base)).join("\n"));
    const { port, base, caFile } = server;
    frontEnd = await TestFrontEnd.deploy({
      services: coreServices,
      settings: [{ file: "/etc/one/oned.conf", path: "MAX_CONN", value: "240" }],
      login: { ldap: [{ hosts: [host], port, base, caCertificate: readFileSync(caFile, "utf8") }] },
    });
    remains.add(() => frontEnd.remove());
    ca = directory.write("one.crt", (await frontEnd.ca.issue(["localhost"]))["ca.crt"]);
    Object.assign(env, {
      ANSIBLE_HOME: directory.path,
      ANSIBLE_PIPELINING: "true",
      ANSIBLE_PYTHON_INTERPRETER: "python-with-pyone",
      LC_ALL: "C.UTF-8",
    });
    await waitForApi(false);
  });
  after(() => remains.run());

  const getUrl = (scheme: string) => `${scheme}://${frontEnd.address ?? ""}:2633/RPC2`;

  const waitForApi = (isTls: boolean) =>
    eventually("the API responds", () =>
      new RealClient(frontEnd, isTls).call("oned").then(
        () => true,
        () => false,
      ),
    );

  async function runClient(command: string, args: string[], variables = {}): Promise<string[]> {
    // Each client gets only the variable that the manual names for it.
    const trust = { [command === "goca-client" ? "SSL_CERT_FILE" : "REQUESTS_CA_BUNDLE"]: ca };
    const options = { env: { ...env, ...trust, ...variables }, seconds: 400 };
    return (await runForOutput(command, args, options)).trim().split("\n");
  }

  function logIn(scheme: string, users: readonly string[], secret = password): Promise<string[]> {
    const script = join(fixtures, "pyone_logins.py");
    return runClient("python-with-pyone", [script, getUrl(scheme), secret, ...users]);
  }

  it("get as many concurrent calls as MAX_CONN specifies", async () => {
    const gate = await frontEnd.run(`cat "$(pgrep -ax haproxy | grep -om1 '[^ ]*gate.cfg')"`);
    expect(gate).to.contain("127.0.0.1:2633 maxconn 240\n");
    expect(await frontEnd.run("grep ^MAX_CONN /etc/one/oned.conf")).to.contain("MAX_CONN = 540");
  });

  it("log in as 50 different users at once", async () => {
    expect(await logIn("http", listNames("user"))).to.deep.equal(listNames("user"));
  });

  it("keep an account with an encoded name, and get one if the name has a space", async () => {
    await frontEnd.run("oneuser create m%c3%bcller --driver ldap");
    const names = ["m%c3%bcller", "jo%20doe", "jo%20doe"];
    expect(await logIn("http", names)).to.deep.equal(names);
  });

  for (const scheme of schemes) {
    describe(scheme === "https" ? "with `tls`" : "without `tls`", () => {
      before(async () => {
        if (scheme === "http") return;
        await frontEnd.update({ ...frontEnd.overrides, tls: { selfSigned: {} } });
        await waitForApi(true);
      });

      it("pyone logs in 50 times at once, and reports a wrong password", async () => {
        const user = `pyone-${scheme}`;
        expect(await logIn(scheme, repeatName(user))).to.deep.equal(repeatName(user));
        expect(await logIn(scheme, [user], "wrong")).to.deep.equal(["(rejected)"]);
      });

      it("Ansible creates templates with 50 forks", async () => {
        const [user, hosts] = [`ansible-${scheme}`, listNames("host")];
        await runClient(
          "ansible-playbook",
          ["--forks=50", `--inventory=${hosts.join(",")}`, join(fixtures, "playbook.yaml")],
          { ONE_URL: getUrl(scheme), ONE_USERNAME: user, ONE_PASSWORD: password },
        );
        const templates = await frontEnd.run(`onetemplate list ${user} --csv --no-header -l NAME`);
        expect(templates.trim().split("\n")).to.have.members(hosts);
      });

      describe("the Go client", () => {
        useTools("goca-client");

        it("makes 50 calls at once over XML-RPC", async () => {
          const user = `xml-rpc-${scheme}`;
          const args = ["xml-rpc", getUrl(scheme), user, password];
          expect(await runClient("goca-client", args)).to.deep.equal(repeatName(user));
        });

        it("makes 50 calls at once over gRPC", async () => {
          const [user, protocol] = [`grpc-${scheme}`, scheme === "https" ? "grpc-tls" : "grpc"];
          const args = [protocol, `${frontEnd.address ?? ""}:2634`, user, password];
          expect(await runClient("goca-client", args)).to.deep.equal(repeatName(user));
        });
      });
    });
  }
});
