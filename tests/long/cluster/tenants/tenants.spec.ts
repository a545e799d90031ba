import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { forceDeletePod } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { buildConsoleScript } from "../../../support/servers/sunstone";
import { eventually } from "../../../support/util/eventually";
import { postXml } from "../../../support/util/httpClient";
import { requireRealHosts } from "../faults/realCloud";
import { ports, type Server, TenantCloud, type User, userIds } from "./cloud";
import { type LoggedCall, OnedLog } from "./onedLog";
import { callRoute, createObjects, listRoutes, small } from "./requests";
import { type Objects, type Route, routeTables } from "./routeTable";

/** What serveradmin may read during a request: Sunstone's settings, a OneGate token's VM and key, and OneFlow's background work. */
const serverAdminReads =
  /^one\.(system\.config|zonepool\.info|(vm|vn|user|document)\.info|documentpool\.info|vmpool\.(monitoring|infoextended))$/;

describe("A front-end with tenants", function () {
  this.timeout(1_200_000);
  const remains = new Cleanup();
  let cloud: TenantCloud;
  let log: OnedLog;
  let objects: Objects;

  before(async function () {
    await requireRealHosts(this);
    cloud = await TenantCloud.deploy();
    remains.add(() => cloud.frontEnd.remove());
    await cloud.populate();
    objects = await createObjects(cloud);
    log = new OnedLog(cloud.frontEnd);
    remains.add(() => log.stop());
  });
  after(() => remains.run());

  async function startVm(user: User, template = small): Promise<number> {
    const vm = await cloud.create(user, "vm.allocate", template, false);
    await cloud.waitFor("vm", vm, "LCM_STATE", /^3$/);
    return vm;
  }

  async function renewService(): Promise<void> {
    const { template, service, vm } = await cloud.startService();
    objects = { ...objects, service, serviceTemplate: template, serviceVm: vm };
  }

  /** Returns the method of oned to which FireEdge passes a route on, if there is one. */
  async function createMethodFinder(): Promise<(key: string) => string | undefined> {
    const call = "<methodCall><methodName>system.listMethods</methodName><params/></methodCall>";
    const methods = await postXml(
      `http://${cloud.address}:2633/RPC2`,
      call,
      AbortSignal.timeout(10_000),
    );
    return (key) => {
      const [, kind, action] = /^\w+ \/(\w+)\/(\w+)(\/:id\?)?$/.exec(key) ?? [];
      return methods.includes(`>one.${kind}.${action}<`) ? `one.${kind}.${action}` : undefined;
    };
  }

  /** Lists the calls that weren't made as one of the users. alice's service is updated in the background. */
  function listForeignCalls(
    calls: readonly LoggedCall[],
    ...users: (User | undefined)[]
  ): string[] {
    return calls
      .filter(
        ({ userId }) => !users.some((user) => userId === (user === undefined ? -1 : userIds[user])),
      )
      .filter(({ userId, method }) => !(userId === 1 && serverAdminReads.test(method)))
      .filter(
        ({ userId, method }) =>
          !(
            userId === userIds.alice &&
            /^one\.(document\.(info|update|delete)|vm\.info)$/.test(method)
          ),
      )
      .map(({ userId, method }) => `${method} as user ${userId}`);
  }

  async function listDifferences(server: Server, key: string, route: Route): Promise<string[]> {
    const differences = [];
    for (const user of route.isSkipped ? [undefined] : ([undefined, "bob", "alice"] as const)) {
      const isAllowed =
        user === undefined
          ? route.isPublic === true
          : route.needs === undefined || (await cloud.isAllowed(user, ...route.needs));
      const [{ status, text }, calls] = await log.record(async () => {
        const answer = await callRoute(cloud, user, server, key, route);
        if (route.outlastsAnswer) await sleep(5000);
        return answer;
      });
      const problems = listForeignCalls(calls, user).filter(
        (call) => call !== `one.${route.readsAsServer} as user 1`,
      );
      if (status < 300 !== (isAllowed && !route.fails)) {
        problems.push(`status ${status}, ${text.slice(0, 200)}`);
      }
      differences.push(
        ...problems.map((problem) => `${key} as ${user ?? "anonymous"}: ${problem}`),
      );
    }
    if (route.deletes) await renewService();
    else if (route.id === objects.service || key.includes("/role/")) {
      await cloud.waitForService(objects.service);
      // OneFlow changes the VMs' scheduled actions after it has answered.
      await sleep(1500);
    }
    return differences;
  }

  it("gives each container only the files that the catalog declares", async () => {
    const list = (container: string) =>
      cloud.runIn(
        container,
        "find $(findmnt -rno TARGET | grep -Ev '^/(proc|sys|dev|$)') -maxdepth 2 ! -type d | sort -u",
      );
    const listSecrets = async (container: string) =>
      (await list(container))
        .split("\n")
        .filter((file) =>
          /_auth$|key$|onegate\.pem|id_rsa|\.sock|oned\.conf|one\.db|datastores/.test(file),
        );
    expect(await listSecrets("oned")).to.include.members([
      "/var/lib/one/.one/one_auth",
      "/etc/one/oned.conf",
    ]);
    expect(await listSecrets("guacd")).to.deep.equal([]);
    expect(await listSecrets("oneflow")).to.deep.equal(["/var/lib/one/.one/oneflow_auth"]);
    expect(await listSecrets("onegate")).to.deep.equal([
      // Its own gate uses these.
      "/etc/one/onegate.pem",
      "/tmp/onegate/plain.sock",
      "/tmp/onegate/tls.sock",
      "/var/lib/one/.one/onegate_auth",
    ]);
    expect(await listSecrets("fireedge")).to.have.members([
      "/run/broker/key",
      "/var/lib/one/.one/fireedge_key",
      "/var/lib/one/.one/sunstone_auth",
    ]);
    for (const container of ["guacd", "oneflow", "onegate", "fireedge"]) {
      const search = `grep -rlsF ${cloud.frontEnd.password} /etc /run /tmp /var/lib/one /var/tmp /var/log /proc/[0-9]*/environ || true
        find / -xdev -type s 2>/dev/null || true; find /var/lib/one/datastores -mindepth 2 2>/dev/null || true`;
      expect(await cloud.runIn(container, "bash", search), container).to.equal("");
    }
  });

  it("lets FireEdge's SSH key run only the broker", async () => {
    const ssh =
      "ssh -F none -i /run/broker/key -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR";
    expect(
      await cloud.runIn("fireedge", `${ssh} -s oneadmin@127.0.0.1 sftp </dev/null || echo refused`),
    ).to.equal("refused");
    for (const request of ["'cat .one/one_auth'", "'log 0; id'", "'log ../0'"]) {
      expect(
        await cloud.runIn("fireedge", `${ssh} oneadmin@127.0.0.1 ${request} 2>&1 || true`),
      ).to.contain("unknown request");
    }
  });

  for (const server of Object.keys(ports) as Server[]) {
    it(`answers each route of ${server} as oned answers its caller`, async () => {
      await renewService();
      cloud.gateVms.set("alice", objects.serviceVm);
      cloud.gateVms.set("bob", await startVm("bob", `${small}SERVICE_ID=${objects.service}`));
      const findMethod = await createMethodFinder();
      const installed = await listRoutes(cloud, server);
      const known = Object.keys(routeTables[server](objects));
      expect(installed.length).to.be.above(8);
      expect(
        installed.filter((key) => !known.includes(key) && findMethod(key) === undefined),
        "unknown routes",
      ).to.deep.equal([]);
      const differences = [];
      for (const key of known.filter((each) => installed.includes(each))) {
        differences.push(
          ...(await listDifferences(server, key, routeTables[server](objects)[key] ?? {})),
        );
      }
      expect(differences).to.deep.equal([]);
    });
  }

  it("saves a VM as its owner, within the quota, and keeps the name from the shell", async () => {
    const save = (name: string) =>
      cloud.send("alice", "fireedge", "post", `/vm/save/${objects.vm}`, { name });
    const name = "a `touch HIT` b";
    const { status, text } = await save(name);
    expect(status, text).to.equal(200);
    const template = Number(/ID: (\d+)/.exec(text)?.[1]);
    expect([
      await cloud.read("template", template, "UNAME"),
      await cloud.read("template", template, "NAME"),
    ]).to.deep.equal(["alice", name]);
    await callAsOneadmin(cloud.frontEnd, "user.quota", userIds.alice, "DATASTORE=[ID=1,IMAGES=1]");
    expect((await save("over")).text).to.contain("quota");
  });

  it("answers more parallel actions than it runs at once", async () => {
    const readLog = async () =>
      (await cloud.send("alice", "fireedge", "get", `/vm/${objects.vm}/logs`)).status;
    expect(new Set(await Promise.all(Array.from({ length: 20 }, readLog)))).to.have.keys([200]);
  });

  it("doesn't let a session's token act as another user", async () => {
    const claims =
      /[\w-]+\.([\w-]+)\.[\w-]+/.exec(decodeURIComponent(cloud.getCookie("bob")))?.[1] ?? "";
    const { jti } = JSON.parse(Buffer.from(claims, "base64url").toString()) as { jti: string };
    const call = `<methodCall><methodName>one.user.info</methodName><params><param><value>serveradmin:oneadmin:${jti}</value></param>
      <param><value><i4>-1</i4></value></param></params></methodCall>`;
    expect(
      await postXml(`http://${cloud.address}:2633/RPC2`, call, AbortSignal.timeout(10_000)),
    ).to.contain("<boolean>0<");
  });

  it("doesn't scale a service for a user who may only use it", async () => {
    await cloud.create("alice", "document.chmod", objects.service, 1, 1, 0, 1, 0, 0, 0, 0, 0);
    const path = `/service/${objects.service}`;
    expect((await cloud.send("carol", "oneflow", "get", path)).status).to.equal(200);
    const scale = { role_name: "web", cardinality: 5, force: true };
    expect((await cloud.send("carol", "oneflow", "post", `${path}/scale`, scale)).status).to.equal(
      401,
    );
  });

  it("schedules actions for a user who may use a service and manage its VMs", async () => {
    const post = async (path: string, perform: string) => {
      const body = { action: { perform, params: {} } };
      return (
        await cloud.send("carol", "oneflow", "post", `/service/${objects.service}/${path}`, body)
      ).status;
    };
    const schedule = async () => [
      await post("action", "resume"),
      await post("role/web/action", "resume"),
    ];
    await renewService();
    await cloud.create("alice", "document.chmod", objects.service, 1, 1, 0, 1, 0, 0, 0, 0, 0);
    expect(await schedule()).to.deep.equal([401, 401]);
    await cloud.create("alice", "vm.chmod", objects.serviceVm, 1, 1, 0, 1, 1, 0, 0, 0, 0);
    expect(await schedule()).to.deep.equal([204, 204]);
    expect(await cloud.read("vm", objects.serviceVm, "ACTION")).to.equal("resume");
    expect([
      await post("action", "recover"),
      await post("action", "release"),
      await post("scale", "resume"),
    ]).to.deep.equal([401, 401, 401]);
  });

  it("doesn't terminate another tenant's VM that an owner has written into a service", async () => {
    await renewService();
    const victim = await startVm("bob");
    const body = await cloud.waitForService(objects.service);
    const forged = {
      ...body.roles[0],
      min_vms: 0,
      max_vms: 1,
      nodes: [{ deploy_id: victim }],
      scheduled_policies: [
        { type: "CARDINALITY", adjust: 0, start_time: "2020-01-02 00:00", last_eval: 1 },
      ],
    };
    const template = `<TEMPLATE><BODY><![CDATA[${JSON.stringify({ ...body, roles: [forged] })}]]></BODY></TEMPLATE>`;
    const [, calls] = await log.record(async () => {
      await cloud.create("alice", "document.update", objects.service, template, 1);
      const hasTried = async () =>
        (await cloud.frontEnd.readLog("oneflow")).includes(
          `Applying scalinig policies to service: ${objects.service}`,
        );
      await eventually("the autoscaler has applied the policy", hasTried, 60, 1000);
      await cloud.waitFor("document", objects.service, "BODY", /"state":(?!2\b)/);
    });
    expect(
      calls.filter(({ method, ok }) => ok && /^one\.vm\.(action|recover)$/.test(method)),
    ).to.deep.equal([]);
    expect(await cloud.read("vm", victim, "LCM_STATE")).to.equal("3");
  });

  it("checks a console token again when it is redeemed", async () => {
    // A simulated host can't be asked for a generated password.
    const vm = await startVm("alice", small.replace("TYPE=VNC", "TYPE=VNC,PASSWD=canary"));
    const issue = async (user: User) =>
      (
        JSON.parse((await cloud.send(user, "fireedge", "get", `/vm/${vm}/guacamole/vnc`)).text) as {
          data: string;
        }
      ).data;
    const redeem = (token: string) =>
      cloud.runIn("fireedge", buildConsoleScript(`guacamole?token=${token}`));
    await cloud.create("alice", "vm.chmod", vm, 1, 1, 0, 1, 0, 0, 0, 0, 0);
    const [own, shared] = [await issue("alice"), await issue("carol")];
    expect(await redeem(shared)).to.match(/^5\.ready/);
    expect(await redeem(own.replace(/.$/, (digit) => (digit === "0" ? "1" : "0")))).to.contain(
      "is invalid",
    );
    await cloud.create("alice", "vm.chmod", vm, 1, 1, 0, 0, 0, 0, 0, 0, 0);
    expect(await redeem(shared)).to.contain("Not authorized");
    await eventually(
      "the token expires",
      async () => (await redeem(own)).includes("has expired"),
      90,
      10_000,
    );
  });

  it("passes each of oned's own methods on as the caller", async () => {
    const findMethod = await createMethodFinder();
    const known = Object.keys(routeTables.fireedge(objects));
    const users = [undefined, "bob", "alice"] as const;
    const vm = await startVm("alice");
    // OneFlow's background work would pass for alice's own calls.
    await cloud.frontEnd.run(
      `oneflow list -l ID --no-header | xargs -n 1 oneflow recover --delete
      timeout 120 sh -c 'while oneflow list | grep -q alice; do sleep 1; done'`,
    );
    const differences = [];
    for (const key of (await listRoutes(cloud, "fireedge")).filter(
      (each) => !known.includes(each),
    )) {
      const id = key.includes(" /vm/") ? vm : 0;
      const [answers, calls] = await log.recordLegibly(() =>
        Promise.all(users.map((user) => callRoute(cloud, user, "fireedge", key, { id }))),
      );
      const problems = listForeignCalls(calls, ...users);
      for (const [index, { status }] of answers.entries()) {
        const user = users[index];
        const isAllowed = calls.some(
          ({ method, userId, ok }) =>
            ok && method === findMethod(key) && user !== undefined && userId === userIds[user],
        );
        if (status < 300 !== isAllowed) problems.push(`${user ?? "anonymous"} got ${status}`);
      }
      differences.push(...problems.map((problem) => `${key}: ${problem}`));
    }
    expect(differences).to.deep.equal([]);
  });

  it("shows a VM's log after a restart, and ends sessions when FireEdge's key is rotated", async () => {
    const vm = await startVm("alice");
    const readLog = () => cloud.send("alice", "fireedge", "get", `/vm/${vm}/logs`);
    expect((await readLog()).text).to.contain("New LCM state is RUNNING");
    expect(await cloud.frontEnd.readLog("oned")).to.match(
      new RegExp(`\\[VM ${vm}\\].*New LCM state is RUNNING`),
    );
    const readKey = () => cloud.runIn("fireedge", "cat /var/lib/one/.one/fireedge_key");
    const key = await readKey();
    const { uid } = (await cloud.frontEnd.getPod()).metadata;
    await forceDeletePod(cloud.frontEnd.getContainerRef("oned"));
    await cloud.frontEnd.waitForPod("the pod is replaced", ({ metadata }) => metadata.uid !== uid);
    await cloud.frontEnd.waitUntilReady();
    expect(await readKey()).to.equal(key);
    await cloud.frontEnd.update({
      ...cloud.frontEnd.overrides,
      keyRotation: { fireedgeKeyGeneration: 2 },
    });
    expect(await readKey()).not.to.equal(key);
    await eventually("the old session is refused", () =>
      readLog().then(
        ({ status }) => status === 401,
        () => false,
      ),
    );
    await cloud.logIn("alice");
    expect((await readLog()).text).to.contain("New LCM state is RUNNING");
  });
});
