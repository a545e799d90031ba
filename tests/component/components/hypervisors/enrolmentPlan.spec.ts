import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { getIfKnown } from "../../../../components/validation";
import type { OpenNebulaArgs } from "../../../../index";
import { deploy, getOnlyResource } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import {
  getEnrollmentEnv,
  getEnrollmentPlan,
  tproxyOnlyArgs,
} from "../../../support/pulumi/enrollmentJob";
import { isKnown, resolveOutput } from "../../../support/pulumi/sdkInternals";
import { minimal, scenarios } from "../../../support/scenarios";
import { getAt, type JsonObject, withRevealedSecrets } from "../../../support/util/jsonPath";
import { sampleKeys } from "../../../support/util/sampleKeys";

const withHypervisors = scenarios["declared-hosts"] ?? minimal;

async function getPlan(args: OpenNebulaArgs): Promise<JsonObject> {
  return getEnrollmentPlan(await deploy(args));
}

describe("the enrollment plan", () => {
  it("manages hosts only if `hypervisors` is set, even to an empty list, and includes all defaults", async () => {
    expect(await getPlan(tproxyOnlyArgs)).to.deep.include({ manage: false, hosts: [] });
    const empty = { ...minimal, hypervisors: [] };
    expect(await getPlan(empty)).to.deep.include({ manage: true, hosts: [] });
    expect(await getPlan({ ...minimal, hypervisors: [{ name: "kvm1" }] })).to.deep.equal({
      manage: true,
      hosts: [
        {
          name: "kvm1",
          imDriver: "kvm",
          vmDriver: "kvm",
          cluster: "default",
          address: null,
          sshHostKey: null,
        },
      ],
      timeoutSeconds: 300,
      preflight: false,
      paths: { test: true },
      recovery: false,
      hostname: "10.43.0.9",
      addresses: { monitorAddress: "10.43.0.9", tproxy: [] },
      furtherKeys: { ssh: [], host: [] },
      monitor: { address: "10.43.0.9", port: 4124 },
      serviceAddress: "one.one.svc.cluster.local",
    });
  });

  it("changes with `recovery`, so that removing the input runs the Job", async () => {
    expect(await getPlan({ ...tproxyOnlyArgs, recovery: {} })).to.include({ recovery: true });
    expect(await getPlan(tproxyOnlyArgs)).to.include({ recovery: false });
  });

  it("includes the configured addresses, host keys, drivers, clusters and policies", async () => {
    const plan = await getPlan(withHypervisors);
    expect(plan["hosts"]).to.have.length(2);
    expect(getAt(plan, "hosts.1")).to.deep.equal(getIfKnown(withHypervisors.hypervisors)?.[1]);
    expect(plan).to.include({ onFailure: "warn", timeoutSeconds: 600, preflight: true });
  });

  it("has the path test hide the addresses if one is a secret", async () => {
    const remoteAddr = pulumi.secret("mirror.example.net");
    const entries = [{ servicePort: 80, remoteAddr, remotePort: 80 }];
    for (const args of [
      { hostname: pulumi.secret("one.example.net") },
      { tproxy: { ...tproxyOnlyArgs.tproxy, entries } },
    ]) {
      expect(await getPlan({ ...tproxyOnlyArgs, ...args })).to.have.nested.property("paths.secret");
    }
  });

  it("includes the host login settings, but not the private key", async () => {
    const { privateKey } = sampleKeys.openssh;
    const enrolment = { login: { privateKey, user: "admin" }, updatesAtOnce: 5 };
    const deployment = await deploy({ ...withHypervisors, enrolment });
    const plan = getEnrollmentPlan(deployment);
    const { script, packageSource, ...login } = getAt(plan, "login") as JsonObject;
    expect(packageSource).to.have.all.keys("variables");
    expect(login).to.deep.equal({ user: "admin", updatesAtOnce: 5, version: "7.4.0" });
    expect(script).to.equal(await resolveOutput(deployment.result.hostScript));
    const { revealedInputs } = getOnlyResource(
      deployment,
      "kubernetes:core/v1:Secret",
      "one-hypervisors-login",
    );
    expect(getAt(withRevealedSecrets(revealedInputs), "stringData.private-key")).to.equal(
      privateKey,
    );
    const others = deployment.resources.filter(({ name }) => name !== "one-hypervisors-login");
    expect(JSON.stringify(others.map((resource) => resource.inputs))).not.to.contain(
      privateKey.slice(50, 90),
    );
  });

  it("includes the addresses that hypervisors use and the preflight check tests", async () => {
    const expose = { type: "LoadBalancer" } as const;
    const args = { ...minimal, expose, hypervisors: [{ name: "kvm1" }], hostname: "one.example" };
    const addresses = {
      monitor: { address: "192.0.2.1", port: 4124 },
    };
    expect(await getPlan(args)).to.deep.include({ hostname: "one.example", ...addresses });
    expect(await getPlan({ ...args, hostname: "auto" })).to.deep.include({ hostname: "" });
  });
});

describe("the settings digest that triggers a new enrollment Job", () => {
  async function getDigest(args: Partial<OpenNebulaArgs>): Promise<string> {
    const deployment = await deploy({ ...tproxyOnlyArgs, ...args });
    return getEnrollmentEnv(deployment)["OPENNEBULA_SETTINGS_DIGEST"] ?? "";
  }
  const entry = { servicePort: 80, remoteAddr: "192.0.2.7", remotePort: 80 };
  const withEntry = { tproxy: { ...tproxyOnlyArgs.tproxy, enabled: true, entries: [entry] } };

  it("is short and deterministic", async () => {
    expect(await getDigest({})).to.match(/^[0-9a-f]{16}$/);
    expect(await getDigest({})).to.equal(await getDigest({}));
  });

  for (const [change, args] of Object.entries<Partial<OpenNebulaArgs>>({
    "a transparent proxy entry": withEntry,
    "OneGate's address": { tproxy: { enabled: true, onegateRemoteAddr: "192.0.2.8" } },
    "OneGate being disabled in the proxy": {
      tproxy: { enabled: true, onegate: false, entries: [entry] },
    },
    "the monitoring encryption key": { encryptMonitoring: true },
    "the hosts' monitoring keys": { keyRotation: { monitorKeyGeneration: 2 } },
  })) {
    it(`changes with ${change}`, async () => {
      expect(await getDigest(args)).not.to.equal(await getDigest({}));
    });
  }

  it("changes after each `up` that left hosts waiting", async () => {
    const written = JSON.stringify([{ name: "kvm1", waiting: true, attempt: 2 }]);
    const { OPENNEBULA_SETTINGS_DIGEST: digest } = getEnrollmentEnv(
      await deploy(withHypervisors, { written }),
    );
    expect(digest).to.match(/^[0-9a-f]{16}-2$/);
  });

  it("ignores inputs that don't affect hypervisors", async () => {
    const others: Partial<OpenNebulaArgs>[] = [
      { version: "7.2" },
      { labels: { team: "cloud" }, annotations: { owner: "cloud" } },
      { services: { fireedge: { enabled: false } } },
      { credentials: sampleKeys.credentials },
      { settings: [{ file: "/etc/one/oned.conf", path: "LOG/DEBUG_LEVEL", value: "4" }] },
    ];
    const digests = [await getDigest({})];
    for (const args of others) digests.push(await getDigest(args));
    expect(new Set(digests)).to.have.property("size", 1);
  });
});

describe("the hypervisorStates output", () => {
  const hosts = [{ name: "kvm1", id: 0, state: "on" }];
  const where = { written: JSON.stringify(hosts) };
  itDeploys({
    "contains the states that the Job recorded": {
      args: withHypervisors,
      where,
      outputs: { hypervisorStates: hosts },
    },
    "is empty if hosts aren't managed": {
      args: tproxyOnlyArgs,
      where,
      outputs: { hypervisorStates: [] },
    },
  });

  it("is unknown until the Job has run", async () => {
    const { errors, result } = await deploy(withHypervisors, { preview: true });
    expect(errors).to.deep.equal([]);
    expect(await isKnown(result.hypervisorStates)).to.equal(false);
  });
});
