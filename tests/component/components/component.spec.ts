import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { OpenNebula } from "../../../index";
import { listResourcesOfType, deploy, getOnlyResource, runWithMocks } from "../../support/mocks";
import { itDeploys, formatResourceTitle } from "../../support/pulumi/deploymentCases";
import { generatedValues } from "../../support/pulumi/mockProviders";
import { createUnknownOutput, resolveOutput } from "../../support/pulumi/sdkInternals";
import { minimal, scenarios } from "../../support/scenarios";
import { getStringAt } from "../../support/util/jsonPath";
import { withMinimalArgs } from "../../support/validation/looseArgs";

const type = "opennebula-kubernetes:index:OpenNebula";

describe("OpenNebula component", () => {
  it("can replace each ConfigMap and Secret with a fixed name under `retainOnDelete`", async () => {
    const args = {
      ...minimal,
      tls: { selfSigned: {} },
      metrics: {},
      packageLogin: { username: "user", password: "password" },
      restore: { repository: { volume: { existingClaim: "nas" } }, password: "a-long-password" },
      hypervisors: [],
    };
    const { resources } = await runWithMocks(
      () => new OpenNebula("one", args, { retainOnDelete: true }),
    );
    const replaced = resources.filter(
      ({ type: token, inputs }) =>
        /:(ConfigMap|Secret)$/.test(token) &&
        getStringAt(inputs, "metadata.name") !== "" &&
        ("data" in inputs || "stringData" in inputs),
    );
    expect(replaced).to.have.length.above(5);
    for (const { name, parent, lifecycle } of replaced) {
      expect(lifecycle, name).to.include({ isRetained: false, deletedWith: parent });
    }
  });

  it("deploys the base resources with only version and image, apart from backups", async () => {
    const { errors, resources, warnings } = await deploy({
      ...minimal,
      backup: { enabled: false },
    });
    expect(resources.map(formatResourceTitle)).to.have.members([
      ...["OpenNebula one", "NamespacePatch one-namespace-exists", "NamespacePatch one-namespace"],
      ...["PersistentVolumeClaimPatch one-data", "Pod one-trial"],
      ...[
        "PrivateKey one-ssh-key",
        "PrivateKey one-host-key",
        "RandomPassword one-backup-password",
        "RandomPassword one-password",
      ],
      ...["ConfigMap one-addresses-staged", "ConfigMap one-addresses"],
      ...["Secret one-credentials", "Secret one-host-key", "StatefulSet one"],
      ...["Service one", "Service one-headless"],
      ...["ServiceAccount one-start", "Role one-start", "RoleBinding one-start", "Job one-start"],
      "CronJob one-showback",
    ]);
    expect([...errors, ...warnings]).to.deep.equal([]);
  });

  for (const [name, args] of Object.entries(scenarios)) {
    it(`declares the same resources in a preview and an update of scenario "${name}"`, async () => {
      const { errors, resources } = await deploy(args);
      const preview = await deploy(args, { preview: true, balancer: "unknown" });
      expect([...errors, ...preview.errors]).to.deep.equal([]);
      expect(preview.resources.map(formatResourceTitle)).to.have.members(
        resources.map(formatResourceTitle),
      );
    });
  }

  it("declares all resources while every Output input is unknown", async () => {
    const unknown = createUnknownOutput();
    const args = {
      ...minimal,
      image: { reference: unknown },
      namespace: unknown,
      hostname: unknown,
      monitorAddress: unknown,
      onegateEndpoint: unknown,
      storage: { size: unknown, storageClass: unknown },
      credentials: { oneadminPassword: unknown, sshPrivateKey: unknown, sshHostKey: unknown },
      labels: { team: unknown },
      expose: { externalIPs: [unknown] },
      hypervisors: [{ name: "kvm1", address: unknown, sshHostKey: unknown }],
      encryptMonitoring: true,
    };
    const { errors, resources } = await deploy(args, { preview: true });
    expect(errors).to.deep.equal([]);
    const objects = resources.filter(({ type }) => type.startsWith("kubernetes:"));
    expect(objects).to.have.length(39);
  });

  it("coexists with a second instance in the same stack", async () => {
    const { errors, resources } = await runWithMocks(() => [
      new OpenNebula("one", minimal),
      new OpenNebula("two", minimal),
    ]);
    expect(errors).to.deep.equal([]);
    const names = resources.map((resource) => `${resource.type} ${resource.name}`);
    expect(new Set(names)).to.have.property("size", names.length);
    const objects = resources
      .filter((resource) => !resource.name.endsWith("-namespace-exists"))
      .map(
        ({ inputs }) =>
          [getStringAt(inputs, "kind"), getStringAt(inputs, "metadata.name")] as const,
      )
      .filter(([, name]) => name !== "")
      .map((key) => key.join(" "));
    expect(new Set(objects)).to.have.property("size", objects.length);
  });

  it("coexists with a second instance in the same namespace, with distinct Service selectors", async () => {
    const args = { ...minimal, namespace: "cloud", createNamespace: false };
    const deployment = await runWithMocks(() => [
      new OpenNebula("one", args),
      new OpenNebula("two", args),
    ]);
    const selectors = listResourcesOfType(deployment, "kubernetes:core/v1:Service").map(
      ({ inputs }) => JSON.stringify((inputs["spec"] as { selector?: unknown }).selector),
    );
    expect(selectors).to.have.length(4);
    expect(new Set(selectors)).to.have.property("size", 4);
  });

  it("passes an explicit Kubernetes provider to its children", async () => {
    const deployment = await runWithMocks(() => {
      const provider = new k8s.Provider("cluster");
      return new OpenNebula("one", minimal, { providers: { kubernetes: provider } });
    });
    for (const { provider, type: kind } of deployment.resources) {
      if (kind.startsWith("kubernetes:")) expect(provider).to.contain("cluster");
      else expect(provider).not.to.contain("cluster");
    }
  });

  it("registers no resources if the inputs are invalid", async () => {
    const { resources, result } = await runWithMocks(() => {
      try {
        new OpenNebula("one", withMinimalArgs({ version: "6.10", hostname: "a b" }));
        return undefined;
      } catch (error) {
        return error;
      }
    });
    expect(resources).to.deep.equal([]);
    expect(pulumi.InputPropertiesError.isInstance(result)).to.equal(true);
    expect(String(result)).to.match(/2 invalid inputs:\n {2}- version: .*\n {2}- host/);
  });

  it("logs warnings about suspicious inputs", async () => {
    const args = { ...minimal, hostname: "one.one.svc", expose: { type: "LoadBalancer" } } as const;
    const { warnings } = await deploy(args);
    expect(warnings.join()).to.match(/^hostname: "one\.one\.svc" /);
  });
});

describe("outputs of the component", () => {
  itDeploys({
    "include the namespace, the endpoints and the public keys": {
      outputs: {
        namespace: "one",
        sshPublicKey: generatedValues.publicKey("one-ssh-key"),
        sshHostKey: generatedValues.publicKey("one-host-key"),
        endpoints: /"http:\/\/one\.one\.svc\.cluster\.local:2633\/RPC2"/,
      },
    },
  });

  for (const [title, args, expected] of [
    ["by default", minimal, { serviceAccount: "default" }],
    [
      "with replicas and a Service for each protocol",
      {
        ...minimal,
        replicas: 3,
        storage: { datastores: { accessMode: "ReadWriteMany" } },
        expose: { type: "LoadBalancer", layout: "split" },
      },
      { udpService: "one-udp", serviceAccount: "one-raft" },
    ],
  ] as const) {
    it(`name the Kubernetes objects and select the pods ${title}`, async () => {
      const deployment = await deploy(args);
      const { resourceNames, podSelector } = deployment.result;
      const names = { service: "one", headlessService: "one-headless", statefulSet: "one" };
      expect(await resolveOutput(resourceNames)).to.deep.equal({ ...names, ...expected });
      const { inputs } = getOnlyResource(deployment, "kubernetes:apps/v1:StatefulSet");
      expect(inputs).to.have.deep.nested.property(
        "spec.selector.matchLabels",
        await resolveOutput(podSelector),
      );
    });
  }

  it("are secret only if they contain a secret", async () => {
    for (const args of [minimal, scenarios["everything"] ?? minimal]) {
      const { result } = await deploy({ ...args, backup: {} });
      expect(await pulumi.isSecret(result.oneadminPassword)).to.equal(true);
      expect(await pulumi.isSecret(result.backupPassword)).to.equal(true);
      const publicOutputs: readonly pulumi.Output<unknown>[] = [
        result.hostname,
        result.monitorAddress,
        result.sshPublicKey,
        result.sshHostKey,
        result.endpoints,
        result.imageReference,
        result.namespace,
        result.resourceNames,
        result.podSelector,
        result.enrolCommand,
        result.hypervisorStates,
      ];
      for (const output of publicOutputs) {
        expect(await pulumi.isSecret(output)).to.equal(false);
      }
    }
  });

  it("come with the inputs recorded on the component", async () => {
    const deployment = await deploy(minimal);
    const { inputs } = getOnlyResource(deployment, type);
    expect(inputs).to.deep.equal(minimal);
  });
});
