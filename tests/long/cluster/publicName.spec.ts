import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { requestHttps, type HttpsEndpoint } from "../../support/cluster/httpsClient";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { eventually } from "../../support/image/docker";
import {
  applyManifests,
  kubectl,
  useNamespace,
  readJsonPath,
} from "../../support/kubernetes/kubectl";
import { skipBecause } from "../../support/mocha/skip";
import { Browser, getBrowserSkipReason } from "../../support/servers/browser";

const name = "cloud.example.net";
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

describe("Sunstone at a public URL, with cert-manager and real ingress controllers", function () {
  this.timeout(420_000);
  const namespace = useNamespace("front-end");
  let gatewayClassName: string;
  let frontEnd: TestFrontEnd;
  let authority: string;
  let endpoint: HttpsEndpoint;
  let browser: Browser;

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
    frontEnd = await TestFrontEnd.deploy(buildArgs({ ingress: { className, issuer } }), namespace);
    const file = String.raw`{.data.tls\.crt}`;
    const encoded = await readJsonPath(file, "secret", "authority", "-n", namespace);
    authority = Buffer.from(encoded, "base64").toString();
  });

  const buildArgs = (route: Partial<OpenNebulaArgs>): Partial<OpenNebulaArgs> => ({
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

  const routes: readonly (readonly [what: string, before: () => Promise<string>])[] = [
    ["an Ingress", () => waitForAddress("ingress", "one")],
    ["a Gateway", switchToGateway],
  ];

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

  for (const [route, setUp] of routes) {
    describe(`through ${route}`, () => {
      before(async () => {
        endpoint = { name, address: await setUp(), authority };
        browser = await Browser.create(authority, { [name]: endpoint.address });
        const responds = async () =>
          (await requestHttps(endpoint, "/fireedge/sunstone")).status === 200;
        await eventually("the name routes to Sunstone", () => responds().catch(() => false));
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
        expect((await requestHttps(endpoint, "/fireedge/sunstone?seconds=65")).status).to.equal(
          200,
        );
      });
    });
  }
});
