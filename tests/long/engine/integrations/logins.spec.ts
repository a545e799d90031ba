import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import type { Page } from "playwright-core";
import { callOned, unescapeXml } from "../../../image/support/xmlRpc";
import {
  findFreeLoadBalancerIp,
  loadBalancerIpAnnotation,
} from "../../../support/cluster/loadBalancer";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { useEngineProject } from "../../../support/engine/engineProject";
import { Runbook } from "../../../support/engine/runbook";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { useTools } from "../../../support/mocha/tools";
import { Browser } from "../../../support/servers/browser";
import { startDomainController } from "../../../support/servers/domainController";
import { IdentityProvider } from "../../../support/servers/identityProvider";
import { LdapServer } from "../../../support/servers/ldapServer";
import { logIn, submitPassword } from "../../../support/servers/sunstone";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands, translateForClone } from "../../../support/util/manualCommands";
import { runForOutput } from "../../../support/util/runCommand";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import { requireRealHosts } from "../../cluster/faults/realCloud";

const base = "dc=example,dc=net";
const adminPassword = "A-password-of-the-local-administrator";
const ldapPassword = "secret: in the directory";

const formatUser = (name: string): string =>
  `dn: uid=${name},${base}\nobjectClass: account\nobjectClass: simpleSecurityObject\nuid: ${name}\nuserPassword: ${ldapPassword}\n`;
const formatGroup = (name: string, ...users: string[]): string =>
  `dn: cn=${name},ou=groups,${base}\nobjectClass: groupOfNames\ncn: ${name}\n${users.map((user) => `member: uid=${user},${base}\n`).join("")}`;

const entries = [
  `dn: ou=groups,${base}\nobjectClass: organizationalUnit\nou: groups\n`,
  ...["marie", "max", "otto", "outsider"].map(formatUser),
  formatGroup("cloud", "marie", "max", "otto"),
  formatGroup("physics", "marie", "max"),
  formatGroup("leads", "marie"),
].join("\n");

const domain = "DC=corp,DC=example,DC=net";
const domainPassword = "Secret-of-the-domain";
const domainSetUp = `for user in reader Anna nils dora olga; do samba-tool user create $user ${domainPassword}; done
for group in cloud team biology; do samba-tool group add $group; done
samba-tool group addmembers cloud Anna,dora,team
samba-tool group addmembers team nils
samba-tool group addmembers biology Anna
samba-tool user disable dora`;

// The tests share one deployment and run in order.
describe("Logins", function () {
  this.timeout(900_000);
  useTools("slapd", "php", "oathtool", "zbarimg");
  before(async function () {
    await requireRealHosts(this);
  });
  const cloud = useEngineProject("logins", { "credentials.oneadminPassword": adminPassword });
  const cleanup = new Cleanup();
  const scratch = new TempDir(createTempDir());
  const provider = new IdentityProvider();
  let directory: LdapServer;
  let shell: Runbook;
  let browser: Browser;
  let address: string;
  let origin: string;
  let saml: object;

  before(async () => {
    address = requireInitialized(await findFreeLoadBalancerIp());
    origin = `http://${address}:2616`;
    directory = new LdapServer(scratch, getWorkstationAddress());
    cleanup.add(() => directory.stop());
    await directory.start(entries);
    const silentServer = await cleanup.addExternalHost(false);
    await silentServer.block("INPUT");
    cleanup.add(() => provider.stop());
    const groups = { sam: ["staff"], sara: ["staff", "chemistry"], stranger: ["guests"] };
    const acsUrl = `${origin}/fireedge/api/auth/acs`;
    await provider.start("opennebula", acsUrl, groups);

    const { issuer, certificate, signInUrl } = provider;
    const identityProviders = [{ issuer, certificate, group: "staff", adminGroup: "leads" }];
    saml = { entityId: "opennebula", acsUrl, signInUrl, identityProviders };
    const ldap = {
      hosts: [silentServer.address, getWorkstationAddress()],
      port: directory.port,
      timeoutSeconds: 2,
      base,
      userField: "uid",
      groupField: "member",
      group: `cn=cloud,ou=groups,${base}`,
      adminGroup: `cn=leads,ou=groups,${base}`,
    };
    const controller = await startDomainController(cleanup, domainSetUp);
    const activeDirectory = {
      hosts: [controller.address],
      caCertificate: controller.caCertificate,
      user: "reader@corp.example.net",
      password: domainPassword,
      base: domain,
      userField: "sAMAccountName",
      group: `CN=cloud,CN=Users,${domain}`,
    };
    // The default group shows which of the two entries has accepted a user.
    const nested = {
      ...activeDirectory,
      encryption: "start_tls",
      groupField: "member:1.2.840.113556.1.4.1941",
      defaultGroup: 100,
    };
    const { project } = cloud;
    project.setInput("expose", {
      type: "LoadBalancer",
      annotations: { [loadBalancerIpAnnotation]: address },
    });
    project.setInput("services", { ...coreServices, fireedge: {} });
    project.setInput("login", { ldap: [ldap, activeDirectory, nested], saml, defaultAuth: "ldap" });
    shell = await Runbook.create(project.directory);
    const secrets = readManualCommands("security/authentication.md", "LDAP and Active Directory")
      .replace("cn=reader", "cn=admin")
      .replace("--secret", `--secret <<<${directory.password}`);
    await shell.run(
      `cat >ca.crt <<<'${readFileSync(directory.caFile, "utf8")}'\n${translateForClone(secrets)}`,
    );
    await project.stack.up();
    await one(`onegroup create nested && onegroup create biology
      echo GROUP_DN=\\"CN=biology,CN=Users,${domain}\\" | onegroup update biology --append`);
    await shell.run(readManualCommands("security/authentication.md", "Map LDAP groups"));
    await one(
      "onegroup create chemistry && echo SAML_GROUP=chemistry | onegroup update chemistry --append",
    );
    browser = await Browser.create();
    cleanup.add(() => browser.close());
  });
  after(() => cleanup.run());

  afterEach(async function () {
    if (this.currentTest?.isFailed() !== true) return;
    process.stdout.write(
      await shell.run(
        "kubectl -n logins logs logins-0 -c oned | grep AuM | tail -n 20 | cut -c -300 || true",
      ),
    );
  });

  function one(script: string): Promise<string> {
    return shell.run(`npx opennebula-kubernetes one bash -c '${script}'`);
  }

  /** Logs in to the API, and returns the user's name and primary group, or "rejected". */
  async function identify(user: string, password: string): Promise<string> {
    const { ok, value } = await callOned(
      address,
      "one.user.info",
      [`${user}:${password}`, -1],
      100,
    );
    const read = (tag: string) => new RegExp(`<${tag}>(.*?)<`).exec(unescapeXml(value))?.[1];
    return ok ? `${read("NAME")} in ${read("GNAME")}` : "rejected";
  }

  /** Returns the name of the user whose Sunstone session a page has, or undefined. */
  async function findSessionUser(page: Page): Promise<string | undefined> {
    const response = await page.request.get(`${origin}/fireedge/api/user/info`);
    const { data } = (await response.json()) as { data?: { USER?: { NAME: string } } };
    return data?.USER?.NAME;
  }

  /** Returns the minutes until a page's Sunstone session expires, and ends the browser's sessions. */
  async function endSession(page: Page): Promise<number> {
    const cookies = await page.context().cookies(origin);
    await page.context().clearCookies();
    await page.close();
    return (Math.max(...cookies.map(({ expires }) => expires)) - Date.now() / 1000) / 60;
  }

  /** Follows Sunstone's link to the identity provider, and returns the page and the assertion that it posts. */
  async function signIn(user: string): Promise<{ page: Page; assertion: string }> {
    const page = await browser.open(`${origin}/fireedge/sunstone`);
    await page.click("[data-cy=link-saml]");
    await page.fill("input[name=username]", user);
    await page.fill("input[name=password]", provider.password);
    const posted = page.waitForResponse(/\/auth\/acs$/);
    await page.keyboard.press("Enter");
    const form = new URLSearchParams((await posted).request().postData() ?? "");
    await page.waitForURL(/\/fireedge\/sunstone/);
    return { page, assertion: form.get("SAMLResponse") ?? "" };
  }

  async function expectSingleSignOn(
    user: string,
    sessionUser: string | undefined,
  ): Promise<string> {
    const { page, assertion } = await signIn(user);
    const found = await findSessionUser(page);
    await endSession(page);
    expect(found).to.equal(sessionUser);
    return assertion;
  }

  describe("with Active Directory as a further directory", () => {
    it("creates a user in the group that `memberOf` maps to", async () => {
      expect(await identify("Anna", domainPassword)).to.equal("anna in biology");
    });

    it("admits the member of a nested group, over StartTLS", async () => {
      expect(await identify("nils", domainPassword)).to.equal("nils in nested");
    });

    it("rejects a wrong or empty password, a disabled user, and a user outside `group`", async () => {
      expect(await identify("anna", "wrong")).to.equal("rejected");
      expect(await identify("anna", "")).to.equal("rejected");
      expect(await identify("dora", domainPassword)).to.equal("rejected");
      expect(await identify("olga", domainPassword)).to.equal("rejected");
    });
  });

  describe("with LDAP, whose first server is down", () => {
    it("creates users in their mapped group or the default one, whatever case they type", async () => {
      expect(await identify("Max", ldapPassword)).to.equal("max in physics");
      expect(await identify("MAX", ldapPassword)).to.equal("max in physics");
      expect(await identify("otto", ldapPassword)).to.equal("otto in users");
    });

    it("rejects a wrong or empty password, a wildcard, and a user outside `group`", async () => {
      expect(await identify("max", "wrong")).to.equal("rejected");
      expect(await identify("max", "")).to.equal("rejected");
      expect(await identify("ma*", ldapPassword)).to.equal("rejected");
      expect(await identify("outsider", ldapPassword)).to.equal("rejected");
    });

    it("logs a member of `adminGroup` in to Sunstone for 3 hours, as the administrator of their group", async () => {
      const page = await logIn(browser, origin, "marie", ldapPassword);
      expect(await findSessionUser(page)).to.equal("marie");
      expect(await endSession(page)).to.be.closeTo(180, 5);
      const admins = await one(
        "oneuser show $(onegroup show physics -x | xmllint --xpath //ADMINS/ID/text\\(\\) -)",
      );
      expect(admins).to.match(/^NAME +: marie\b/m);
    });

    it("lets `doctor` name the server that is down", async () => {
      const { stdout, stderr } = await shell.try(
        readManualCommands("security/authentication.md", "Test and troubleshoot LDAP"),
      );
      expect(stdout + stderr)
        .to.contain("can't reach server 1")
        .and.contain(`can search ${base} on server 2`);
    });

    it("keeps local users and recent logins working while all servers are down", async () => {
      await directory.stop();
      expect(await identify("oneadmin", adminPassword)).to.equal("oneadmin in oneadmin");
      expect(await identify("max", ldapPassword)).to.equal("max in physics");
      expect(await identify("max", "wrong")).to.equal("rejected");
    });
  });

  describe("with SAML beside LDAP", () => {
    let assertion: string;

    it("logs in only the users that an administrator has created", async () => {
      await one("oneuser create sam --driver saml");
      assertion = await expectSingleSignOn("sam", "sam");
      await expectSingleSignOn("sara", undefined);
      expect(await identify("sam", "unused")).to.equal("rejected");
    });

    it("accepts an assertion only for the user to whom it was issued", async () => {
      await one("oneuser create victim --driver saml");
      expect(await identify("sam", assertion)).to.equal("sam in users");
      expect(await identify("victim", assertion)).to.equal("rejected");
    });

    it("ignores groups that the identity provider hasn't signed", async () => {
      const attribute = `<saml:Attribute Name="member"><saml:AttributeValue>chemistry</saml:AttributeValue></saml:Attribute>`;
      // An enveloped signature doesn't cover its own element.
      const forged = atob(assertion).replace(
        "</ds:Signature>",
        `<ds:Object>${attribute}</ds:Object>$&`,
      );
      expect(await identify("sam", btoa(forged))).to.equal("sam in users");
    });
  });

  describe("with SAML as the default, a second factor and a session timeout", () => {
    let secret: string;

    before(async () => {
      const timeout = {
        file: "/etc/one/fireedge-server.conf",
        path: "session_expiration",
        value: "480",
      };
      cloud.project.setInput("settings", [timeout]);
      cloud.project.setInput("login", { saml, enforceSecondFactor: true });
      await cloud.project.stack.up();
      await eventually("Sunstone answers", () =>
        fetch(origin).then(
          () => true,
          () => false,
        ),
      );
    });

    /** Types the code of an authenticator app, and returns the status of the login. */
    async function enterCode(page: Page, button: string, time = "now"): Promise<number> {
      const input = page.locator(".otpinput input").first();
      await input.waitFor();
      // Sunstone accepts only the code of the current 30 seconds.
      const remaining = 30_000 - (Date.now() % 30_000);
      if (remaining < 10_000) await sleep(remaining);
      await input.fill(
        (await runForOutput("oathtool", ["--totp", "-b", "--now", time, secret])).trim(),
      );
      const answered = page.waitForResponse(/\/api\/auth\/?(\?|$)/);
      await page.click(`[data-cy=${button}]`);
      return (await answered).status();
    }

    it("creates a SAML user in their mapped group, without a second factor", async () => {
      expect(await identify("sara", await expectSingleSignOn("sara", "sara"))).to.equal(
        "sara in chemistry",
      );
    });

    it("rejects a SAML user outside `group`, and a new name with another user's assertion", async () => {
      await expectSingleSignOn("stranger", undefined);
      const assertion = await expectSingleSignOn("sam", "sam");
      expect(await identify("newcomer", assertion)).to.equal("rejected");
      expect(await identify("sam%20x%200", assertion)).to.equal("rejected");
    });

    it("makes oneadmin set up an authenticator app, and applies the session timeout", async () => {
      const page = await submitPassword(browser, origin, "oneadmin", adminPassword);
      const image = requireInitialized(
        (await page.getAttribute("[data-cy=qrTfa]", "src")) ?? undefined,
      );
      const file = scratch.write("code.png", Buffer.from(image.replace(/^.*,/, ""), "base64"));
      const uri = await runForOutput("zbarimg", ["--quiet", "--raw", "--nodbus", file]);
      secret = new URL(uri).searchParams.get("secret") ?? "";
      expect(await findSessionUser(page)).to.equal(undefined);
      expect(await enterCode(page, "addTfa")).to.equal(200);
      expect(await findSessionUser(page)).to.equal("oneadmin");
      expect(await endSession(page)).to.be.closeTo(480, 5);
    });

    it("requires the current code in Sunstone, but not in the API", async () => {
      for (const [time, status, user] of [
        ["1 hour ago", 401, undefined],
        ["now", 200, "oneadmin"],
      ] as const) {
        const page = await submitPassword(browser, origin, "oneadmin", adminPassword);
        expect(await enterCode(page, "login-button", time)).to.equal(status);
        expect(await findSessionUser(page)).to.equal(user);
        await endSession(page);
      }
      expect(await identify("oneadmin", adminPassword)).to.equal("oneadmin in oneadmin");
    });
  });
});
