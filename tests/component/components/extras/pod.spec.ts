import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import {
  mountPathRule,
  reservedContainers,
  variableNameRule,
} from "../../../../components/extras/reserved";
import { deploy } from "../../../support/mocks";
import {
  getPodTemplate,
  itDeploys,
  listTemplateContainers,
} from "../../../support/pulumi/deploymentCases";
import { minimal } from "../../../support/scenarios";
import { getListAt, getStringAt } from "../../../support/util/jsonPath";

const datastore = (id: number) => ({
  name: `images-${id}`,
  mountPath: `/var/lib/one/datastores/${id}`,
  existingClaim: "images",
  subPath: String(id),
});

describe("the input `pod`", () => {
  it("checks the Outputs inside a Kubernetes type, and the type of a value", async () => {
    const run = async (name: string, value: string) => {
      const valueFrom = { secretKeyRef: pulumi.output({ name, key: "token" }) };
      const env = [
        { name: "A", valueFrom },
        { name: "B", value: pulumi.jsonParse(value) },
      ];
      return (await deploy({ ...minimal, pod: { env } })).errors.map((text) => text.split(":")[0]);
    };
    expect(await run("array", '""')).to.deep.equal([]);
    expect(await run("Array", "7")).to.have.members([
      "pod.env[0].valueFrom.secretKeyRef.name",
      "pod.env[1].value",
    ]);
  });

  it("is recommended if the annotations of all objects ask for Vault Agent", async () => {
    const annotations = { "vault.hashicorp.com/agent-inject": "true" };
    const { warnings } = await deploy({ ...minimal, annotations });
    expect(warnings.join()).to.contain("`pod.annotations`");
  });

  itDeploys({
    "pulls third-party images although the front-end's is never pulled": {
      args: {
        image: { ...minimal.image, pullPolicy: "Never" },
        database: { bundled: {} },
        pod: { sidecars: [{ name: "shipper", image: "shipper:1" }] },
      },
      objects: {
        "StatefulSet one": {
          "containers.oned.imagePullPolicy": "Never",
          "containers.shipper.imagePullPolicy": "IfNotPresent",
        },
        "StatefulSet one-database": { "containers.server.imagePullPolicy": "IfNotPresent" },
      },
    },
    "gives Vault Agent a token that no other container mounts, and lets the preflight pod finish": {
      args: { pod: { annotations: { "vault.hashicorp.com/agent-inject": "true" } } },
      objects: {
        "StatefulSet one": {
          "spec.template.metadata.annotations":
            /^(?!.*populate).*token-volume-name":"vault-agent-token"/,
          "pod.volumes": /"vault-agent-token".*serviceAccountToken/,
          "pod.containers": /^(?!.*vault)/,
        },
        "Pod one-trial": {
          "metadata.annotations": /pre-populate-only":"true"/,
          "spec.volumes": /"vault-agent-token"/,
        },
      },
    },
    "mounts datastores in the services that use them, and checks them in a Job instead of the preflight pod":
      {
        args: { pod: { volumes: [datastore(100), { ...datastore(101), readOnly: true }] } },
        objects: {
          "StatefulSet one": {
            "containers.oned.volumeMounts":
              /datastores\/101","name":"extra-images-100","readOnly":true/,
            "containers.sshd.volumeMounts": /datastores\/100/,
            "containers.prepare.volumeMounts": /datastore-volumes\/100.*datastore-volumes\/101.ro/,
            "containers.fireedge.volumeMounts": /^(?!.*extra-)/,
            "pod.volumes": /^(?!.*extra-images-101).*extra-images-100/,
          },
          "Job one-datastore-check": {
            "containers.datastore-check.volumeMounts": /datastore-volumes\/100/,
          },
          "Pod one-trial": { "spec.volumes": [] },
        },
      },
    "reaches the preflight pod, which can't write to a persistent volume": {
      args: {
        pod: {
          annotations: { a: "b" },
          env: [{ name: "URL", value: "$(HOME)" }],
          volumes: [{ name: "iso", mountPath: "/mnt/iso", existingClaim: "iso" }],
          sidecars: [
            { name: "sync", image: "sync:1", volumeMounts: [{ name: "iso", mountPath: "/iso" }] },
          ],
        },
      },
      objects: {
        "StatefulSet one": {
          "spec.template.metadata.annotations": { a: "b" },
          "containers.hem.env.URL": "$$(HOME)",
          "containers.sync.restartPolicy": "Always",
          "containers.sync.volumeMounts": [{ name: "extra-iso", mountPath: "/iso" }],
        },
        "Pod one-trial": {
          "metadata.annotations.a": "b",
          "spec.containers.0.env": /"URL"/,
          "spec.containers.0.volumeMounts": /"\/mnt\/iso","name":"extra-iso","readOnly":true/,
          "spec.initContainers.0.volumeMounts": [{ name: "sidecars", mountPath: "/iso" }],
        },
      },
    },
    "rejects a secret value, which the pod's spec would show": {
      args: { pod: { env: [{ name: "TOKEN", value: pulumi.secret("canary") }] } },
      refusal: /pod.env\[0\].value: .*use `valueFrom`/,
    },
  });

  it("reserves every path, variable and container name that the front-end's pod has", async () => {
    const { resources } = await deploy({
      ...minimal,
      replicas: 3,
      timeZone: "Europe/Kyiv",
      storage: { datastores: { accessMode: "ReadWriteMany" } },
      database: { bundled: {} },
      internetProxy: { url: "http://proxy.example.net:3128" },
      tls: { selfSigned: {} },
      metrics: {},
      backup: {},
    });
    const statefulSet = resources.find(
      ({ type, name }) => type.endsWith(":StatefulSet") && name === "one",
    );
    const containers = listTemplateContainers(getPodTemplate(statefulSet?.revealedInputs ?? {}));
    const list = (field: string, key: string) =>
      containers.flatMap((container) =>
        getListAt(container, field).map((item) => getStringAt(item, key)),
      );
    expect(reservedContainers).to.include.members(
      containers.map((container) => getStringAt(container, "name")),
    );
    expect(
      list("env", "name").filter((name) => variableNameRule(name) === undefined),
    ).to.deep.equal([]);
    expect(
      list("volumeMounts", "mountPath").filter((path) => mountPathRule(path) === undefined),
    ).to.deep.equal([]);
  });
});
