import { rootCertificates } from "node:tls";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { deploy, getOnlyResource } from "../../support/mocks";
import { expectObjects, formatResourceTitle } from "../../support/pulumi/deploymentCases";
import { createUnknownOutput } from "../../support/pulumi/sdkInternals";
import { minimal } from "../../support/scenarios";

type Wrap = <T>(value: T) => pulumi.Input<T>;

const plain: Wrap = (value) => value;
const output: Wrap = (value) => pulumi.output(Promise.resolve(value)) as never;
const unknown: Wrap = () => createUnknownOutput() as never;

const powerControl = { ipmi: "192.0.2.91", user: "admin", password: "canary" };
const proxied = { servicePort: 80, remoteAddr: "192.0.2.80", remotePort: 8080 };
const identityProvider = {
  issuer: "https://idp.example.net",
  certificate: rootCertificates[0] ?? "",
};
const login = { host: "db.example.net", username: "one", password: "canary" };

/** Arguments in which `wrap` turns every value that may be an Output into one. */
const programs: Record<string, (wrap: Wrap) => Partial<OpenNebulaArgs>> = {
  "single values": (wrap) => ({
    image: { build: { registry: wrap("registry.example.net/cloud") } },
    database: { host: "db", port: wrap(25_060), name: wrap("one"), existingSecret: "login" },
    publicUrl: wrap("https://cloud.example.net"),
    ingress: { className: wrap("nginx"), issuer: { name: wrap("letsencrypt") } },
    tls: { issuer: { name: wrap("vault") } },
    expose: { type: "LoadBalancer", loadBalancerClass: wrap("example.net/balancer") },
    access: { proxies: [{ namespace: wrap("ingress") }], destinations: [] },
    hypervisors: [{ name: wrap("kvm1"), sshPort: wrap(2222), cluster: wrap("gpu") }],
  }),
  "whole lists": (wrap) => ({
    image: { reference: "registry.example.net/one:7.4.0", pullSecrets: wrap(["registry"]) },
    publicUrl: wrap("https://cloud.example.net"),
    gateway: { name: wrap("public"), namespace: wrap("gateways"), sectionName: wrap("https") },
    tls: { selfSigned: {}, names: wrap(["one.example.net"]) },
    expose: { type: "LoadBalancer", externalTrafficPolicy: "Local" },
    internetProxy: { url: "http://proxy.example.net:3128", except: wrap([".example.net"]) },
    metrics: {},
    recovery: {},
    hypervisors: wrap([{ name: "kvm1", address: "192.0.2.11", powerControl }]),
    access: {
      hypervisorRanges: wrap(["192.0.2.0/24"]),
      clientRanges: wrap(["198.51.100.0/24"]),
      destinations: wrap([{ range: "203.0.113.0/24", ports: [443] }]),
      proxies: wrap([{ namespace: "gateways" }]),
      collectors: wrap([{ namespace: "monitoring" }]),
    },
  }),
  "nested lists": (wrap) => ({
    scheduling: { tolerations: wrap([{ key: "dedicated", operator: "Exists" }]) },
    recovery: {},
    hypervisors: [{ name: "kvm1", powerControl }],
    expose: { externalIPs: wrap(["192.0.2.1", "192.0.2.2"]) },
    tls: { selfSigned: {} },
    access: { destinations: [{ range: "203.0.113.0/24", ports: wrap([443]) }] },
    tproxy: { enabled: true, entries: [{ ...proxied, networks: wrap(["private"]) }] },
  }),
};

describe("arguments that are Outputs", () => {
  for (const [title, program] of Object.entries(programs)) {
    it(`deploy what plain values deploy: ${title}`, async () => {
      const getChildInputs = async (wrap: Wrap) => {
        const { errors, resources } = await deploy({ ...minimal, ...program(wrap) });
        expect(errors).to.deep.equal([]);
        // The component's own inputs are in the state as they were given.
        const children = resources.filter(({ type }) => !type.endsWith(":OpenNebula"));
        // The Job's deadline assumes many hosts if their list is an Output.
        const text = (value: object) =>
          JSON.stringify(value).replace(/(DeadlineSeconds|timeoutSeconds)":"?\d+/g, "");
        return new Map(
          children.map((resource) => [
            formatResourceTitle(resource),
            text(resource.revealedInputs),
          ]),
        );
      };
      const [expected, actual] = [await getChildInputs(plain), await getChildInputs(output)];
      expect(actual).to.have.all.keys([...expected.keys()]);
      for (const [name, inputs] of expected) expect(actual.get(name), name).to.equal(inputs);
    });

    it(`preview the same resources while they are unknown: ${title}`, async () => {
      const preview = async (wrap: Wrap) => {
        const result = await deploy({ ...minimal, ...program(wrap) }, { preview: true });
        expect(result.errors).to.deep.equal([]);
        return result.resources.map(formatResourceTitle);
      };
      expect(await preview(unknown)).to.have.members(await preview(plain));
    });
  }

  it("go into the Secret if they are part of `login`, because they may be secret", async () => {
    const saml = {
      entityId: "one",
      acsUrl: "https://one.example.net/acs",
      identityProviders: output([identityProvider]),
    };
    expectObjects(await deploy({ ...minimal, login: { saml } }), {
      "Secret one-secret-settings": {
        "stringData.settings": /:identity_providers \{.*idp.example.net/,
      },
      "ConfigMap one-settings": {
        "data.secret-settings": /@json:saml_auth.conf.identity_providers/,
      },
    });
  });

  it("keep passwords secret", async () => {
    const hypervisors = output([{ name: "kvm1", powerControl }]);
    const { resources } = await deploy({ ...minimal, hypervisors, recovery: {}, database: login });
    expect(JSON.stringify(resources.map(({ revealedInputs }) => revealedInputs))).to.contain(
      "canary",
    );
    expect(JSON.stringify(resources.map(({ inputs }) => inputs))).not.to.contain("canary");
  });

  it("get the warnings about hosts without fencing", async () => {
    const { warnings } = await deploy({
      ...minimal,
      hypervisors: output([{ name: "kvm1" }]),
      recovery: {},
    });
    expect(warnings.join()).to.match(/kvm1: Without `powerControl`/);
  });

  const rejected: [Partial<OpenNebulaArgs>, property: string, blocked: string][] = [
    [
      { hypervisors: [{ name: "kvm1" }, { name: output("KVM1") }] },
      "hypervisors[1].name",
      "Job one-hypervisors",
    ],
    [
      { hypervisors: output([{ name: "kvm1", adress: "a" }]) },
      "hypervisors[0].adress",
      "Job one-hypervisors",
    ],
    [
      { hypervisors: [{ name: output(undefined) as never }] },
      "hypervisors[0].name: is an Output without",
      "Job one-hypervisors",
    ],
    // An Output without a value must not remove every host.
    [
      { hypervisors: output(undefined) as never },
      "hypervisors: is an Output without",
      "Job one-hypervisors",
    ],
    [
      { access: { clientRanges: output([]) } },
      "access.clientRanges: resolved to an empty",
      "NetworkPolicy one",
    ],
    [
      { access: { clientRanges: pulumi.secret(["canary"]) } },
      "access.clientRanges[0]",
      "NetworkPolicy one",
    ],
    [
      { expose: { externalIPs: output([]) } },
      "expose.externalIPs: resolved to an empty",
      "Service one",
    ],
    [
      { scheduling: { tolerations: output([{ value: "a" }]) } },
      "scheduling.tolerations[0].key",
      "StatefulSet one",
    ],
    [{ database: { ...login, port: output(70_000) } }, "database.port", "StatefulSet one"],
    [{ database: { ...login, port: output("3306") as never } }, "database.port", "StatefulSet one"],
    [
      { database: { ...login, password: output("canary's") } },
      "database.password",
      "StatefulSet one",
    ],
  ];
  for (const [args, property, blocked] of rejected) {
    it(`are validated before ${blocked} changes: ${property}`, async () => {
      const { errors, resources } = await deploy({ ...minimal, ...args });
      expect(errors.join("\n")).to.contain(property).and.not.to.contain("canary");
      expect(resources.map(formatResourceTitle)).not.to.include(blocked);
    });
  }
});

describe("a database login in the arguments", () => {
  it("is stored in a Secret that the check and the front-end mount", async () => {
    const deployment = await deploy({ ...minimal, database: login });
    const secret = getOnlyResource(deployment, "kubernetes:core/v1:Secret", "one-database-login");
    expect(secret.revealedInputs["stringData"]).to.deep.equal({
      username: "one",
      password: "canary",
    });
    const check = getOnlyResource(deployment, "kubernetes:batch/v1:Job", "one-database-check");
    for (const { inputs } of [
      check,
      getOnlyResource(deployment, "kubernetes:apps/v1:StatefulSet"),
    ]) {
      expect(JSON.stringify(inputs)).to.contain('"secretName":"one-database-login-');
    }
  });

  for (const [database, property] of [
    [{ host: "db", username: "one" }, "database.password"],
    [{ ...login, existingSecret: "login" }, "database.existingSecret"],
    [{ bundled: {}, password: "canary" }, "database.password"],
  ] as const) {
    it(`is rejected if it is incomplete or ambiguous: ${Object.keys(database).join(", ")}`, async () => {
      const outcome = await deploy({ ...minimal, database }).then(() => "", String);
      expect(outcome).to.contain(property).and.not.to.contain("canary");
    });
  }
});
