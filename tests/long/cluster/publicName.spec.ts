import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { callAsOneadmin } from "../../image/support/xmlRpc";
import { HeldDrain } from "../../support/cluster/heldDrain";
import { requestHttps, type HttpsEndpoint } from "../../support/cluster/httpsClient";
import {
  exposedServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { pushDatabaseImage } from "../../support/image/auxiliaryImages";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import {
  applyManifests,
  kubectl,
  useNamespace,
  readJsonPath,
} from "../../support/kubernetes/kubectl";
import { skipAfterFailure, skipBecause } from "../../support/mocha/skip";
import { Browser, getBrowserSkipReason } from "../../support/servers/browser";
import { eventually } from "../../support/util/eventually";

const issuer = { name: "authority" };

/** Returns the name of the first object of a kind, or "" if there is none or the kind is unknown. */
const findFirstName = (kind: string): Promise<string> =>
  readJsonPath("{.items[0].metadata.name}", kind).catch(() => "");

/** Builds a cert-manager CA in a namespace, as an Issuer named "authority". */
function buildCaObjects(namespace: string): object[] {
  const kind = { apiVersion: "cert-manager.io/v1", kind: "Issuer" };
  return [
    { ...kind, metadata: { name: "self", namespace }, spec: { selfSigned: {} } },
    buildCertificate(namespace, "authority", { commonName: "authority", isCA: true }),
    {
      ...kind,
      metadata: { name: "authority", namespace },
      spec: { ca: { secretName: "authority" } },
    },
  ];
}

/** Builds a Certificate with a Secret of the same name. The CA signs it, except for the CA's certificate itself. */
function buildCertificate(namespace: string, name: string, spec: object): object {
  const issuer = name === "authority" ? "self" : "authority";
  return {
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: { name, namespace },
    spec: {
      secretName: name,
      issuerRef: { name: issuer },
      privateKey: { algorithm: "ECDSA" },
      ...spec,
    },
  };
}

/** Throws unless a TCP connection emits this event. */
async function probePort(host: string, port: number, event: "connect" | "data"): Promise<void> {
  const socket = connect(port, host);
  await once(socket, event, { signal: AbortSignal.timeout(10_000) }).finally(() =>
    socket.destroy(),
  );
}

describe("Sunstone at a public URL, with cert-manager and real ingress controllers,", function () {
  this.timeout(420_000);
  // The stub starts a database client for each Raft call, which is too slow for an election.
  if (getConfiguredRepository() !== undefined) {
    describe("with three replicas,", () => {
      describeRoutes(3);
    });
  }
  describe("with one replica,", () => {
    describeRoutes(1);
  });
});

function describeRoutes(replicas: number): void {
  const namespace = useNamespace("front-end");
  // The routes of an earlier front-end last until its namespace is gone.
  const name = `${namespace}.example.net`;
  let databaseImage: string;
  let gatewayClassName: string;
  let frontEnd: TestFrontEnd;
  let authority: string;
  let endpoint: HttpsEndpoint;

  before(async function () {
    const gap = getBrowserSkipReason();
    if (gap !== undefined) skipBecause(this, gap);
    const className = await findFirstName("ingressclasses.networking.k8s.io");
    gatewayClassName = await findFirstName("gatewayclasses.gateway.networking.k8s.io");
    const issuers = await readJsonPath("{.metadata.name}", "crd", "issuers.cert-manager.io").catch(
      () => "",
    );
    if ([className, gatewayClassName, issuers].includes("")) {
      skipBecause(this, "the cluster lacks cert-manager, an IngressClass or a GatewayClass");
    }
    await applyManifests(buildCaObjects(namespace));
    databaseImage = await pushDatabaseImage();
    frontEnd = await TestFrontEnd.deploy(buildArgs({ ingress: { className, issuer } }), namespace);
    const file = String.raw`{.data.tls\.crt}`;
    const encoded = await readJsonPath(file, "secret", "authority", "-n", namespace);
    authority = Buffer.from(encoded, "base64").toString();
  });

  const buildArgs = (route: Partial<OpenNebulaArgs>): Partial<OpenNebulaArgs> => ({
    ...replicaTestArgs,
    replicas,
    services: exposedServices,
    database: { bundled: { reference: databaseImage, size: "1Gi" } },
    publicUrl: `https://${name}`,
    tls: { issuer },
    ...route,
  });

  /** Waits until a controller has assigned an address to an object, and returns the address. */
  async function waitForAddress(kind: string, object: string): Promise<string> {
    const template = "{.status.addresses[*].value}{..ingress[*]['ip','hostname']}";
    let address = "";
    await eventually(`${kind} ${object} has an address`, async () => {
      [address = ""] = (await readJsonPath(template, kind, object, "-n", namespace)).split(" ");
      return address !== "";
    });
    return address;
  }

  async function switchToGateway(): Promise<string> {
    const tls = { mode: "Terminate", certificateRefs: [{ name: "public" }] };
    const listener = { name: "https", port: 443, protocol: "HTTPS", hostname: name, tls };
    const spec = { gatewayClassName, listeners: [listener] };
    const kind = { apiVersion: "gateway.networking.k8s.io/v1", kind: "Gateway" };
    const gateway = { ...kind, metadata: { name: "public", namespace }, spec };
    const certificate = buildCertificate(namespace, "public", { dnsNames: [name] });
    await kubectl(["delete", "ingress", "one", "-n", namespace]);
    await applyManifests([certificate, gateway]);
    await frontEnd.update(buildArgs({ gateway: { name: "public", sectionName: "https" } }));
    return waitForAddress("gateway", "public");
  }

  describe("through an Ingress,", () => {
    before(async () => waitForSunstone(await waitForAddress("ingress", "one")));
    if (replicas === 1) describe("while it runs,", describeRequests);
    describeDrain({ forcesElection: replicas > 1 });
  });

  describe("through a Gateway,", () => {
    before(async () => waitForSunstone(await switchToGateway()));
    if (replicas === 1) describe("while it runs,", describeRequests);
    // Here, the leader hands over when its drain ends.
    describeDrain({ forcesElection: false });
  });

  async function waitForSunstone(address: string): Promise<void> {
    endpoint = { name, address, authority };
    const responds = async () =>
      (await requestHttps(endpoint, "/fireedge/sunstone")).status === 200;
    await eventually("the name routes to Sunstone", () => responds().catch(() => false));
  }

  function describeDrain({ forcesElection }: { forcesElection: boolean }): void {
    describe("while its pod and database drain,", function () {
      skipAfterFailure(this);
      let drain: HeldDrain;

      before(async () => {
        drain = new HeldDrain(
          frontEnd,
          replicas > 1 ? await waitForLeaderPod(frontEnd) : frontEnd.pod,
        );
        await waitUntilServing(drain);
        await drain.start();
      });

      it("keeps serving, like the load balancer's ports and the database", async () => {
        await expectServing(drain);
        expect(await drain.countTerminatingPods()).to.equal(2);
      });

      if (forcesElection) {
        it("follows a leader change", async () => {
          await drain.forceElection();
          await waitUntilServing(drain);
          await expectServing(drain);
          expect(await drain.countTerminatingPods()).to.equal(2);
        });
      }

      it("serves again after the pods are replaced", async () => {
        await drain.finish();
        await waitUntilServing(drain);
      });
    });
  }

  /** Tries each service that the manual promises during a drain, and returns the errors. */
  async function listOutages(drain: HeldDrain): Promise<string[]> {
    const { address = "", password } = frontEnd;
    const requestStatus = async (target: HttpsEndpoint, path: string) =>
      (await requestHttps(target, path)).status;
    const probes = {
      Sunstone: async () =>
        expect(await requestStatus(endpoint, "/fireedge/sunstone")).to.equal(200),
      OneGate: async () =>
        expect(await requestStatus({ ...endpoint, address, port: 15030 }, "/vm")).to.be.below(500),
      API: () =>
        callAsOneadmin(
          { address, password, caCertificate: authority, seconds: 10 },
          "system.version",
        ),
      SSH: () => probePort(address, 22, "data"),
      monitoring: () => probePort(address, 4124, "connect"),
      database: () => drain.query("SELECT 1"),
    };
    const errors = Object.entries(probes).map(([service, probe]) =>
      probe().then(
        () => [],
        (error: unknown) => [`${service}: ${String(error)}`],
      ),
    );
    return (await Promise.all(errors)).flat();
  }

  async function waitUntilServing(drain: HeldDrain): Promise<void> {
    let outages: string[] = [];
    const isServing = async () => (outages = await listOutages(drain)).length === 0;
    await eventually("all services respond", isServing).catch((error: unknown) => {
      throw new Error(outages.join("\n"), { cause: error });
    });
  }

  /** Probes for 10 s, which is longer than controllers take to drop an endpoint. */
  async function expectServing(drain: HeldDrain): Promise<void> {
    const deadline = Date.now() + 10_000;
    while (Date.now() < deadline) {
      await sleep(1000);
      expect(await listOutages(drain)).to.deep.equal([]);
    }
  }

  function describeRequests(): void {
    let browser: Browser;
    before(async () => {
      browser = await Browser.create(authority, { [name]: endpoint.address });
    });
    after(async () => {
      await browser.close();
    });

    it("shows Sunstone to a browser", async () => {
      const page = await browser.open(`https://${name}/fireedge/sunstone`);
      expect(await page.title()).to.match(/OpenNebula|Sunstone|FireEdge/i);
    });

    it("redirects from the root path to Sunstone", async () => {
      expect((await requestHttps(endpoint, "/")).status).to.equal(302);
    });

    it("passes the WebSocket connections that consoles use", async function () {
      if (!frontEnd.image.isStub) {
        skipBecause(this, "FireEdge accepts WebSockets only after a login");
      }
      const url = `wss://${name}/fireedge/websockets/hooks`;
      expect(await browser.probeWebSocket(url)).to.equal("opened");
    });

    it("accepts an upload of more than 10 MB", async function () {
      if (!frontEnd.image.isStub) {
        skipBecause(this, "FireEdge accepts uploads only after a login");
      }
      const image = Buffer.alloc(24 * 2 ** 20);
      const { status, text } = await requestHttps(endpoint, "/fireedge/sunstone", image);
      expect(status).to.equal(200);
      expect(text).to.contain(`${image.length} bytes`);
    });

    it("waits for a response that takes more than a minute", async function () {
      if (!frontEnd.image.isStub) {
        skipBecause(this, "FireEdge has no slow response without a login");
      }
      expect((await requestHttps(endpoint, "/fireedge/sunstone?seconds=65")).status).to.equal(200);
    });
  }
}
