import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { portTable } from "../../../components/daemons/ports";
import { ServiceType } from "../../../index";
import { deploy, getOnlyResource } from "../../support/mocks";
import { projectRoot } from "../../support/projectFiles";
import { listPodContainers, type PlainPod } from "../../support/pulumi/frontEndPod";
import { minimal } from "../../support/scenarios";
import { getAt, getListAt } from "../../support/util/jsonPath";

/** The inputs that the diagram shows: a front-end with TLS and metrics behind a load balancer. */
const diagramArgs = {
  ...minimal,
  expose: { type: ServiceType.LoadBalancer },
  tproxy: { enabled: true },
  tls: { certificateSecret: "certificate" },
  publicUrl: "https://cloud.example.net",
  metrics: {},
  backup: { enabled: false },
};

describe("the deployment diagram", () => {
  const svg = readFileSync(join(projectRoot, "docs", "deployment.svg"), "utf8");
  const texts = [...svg.matchAll(/<text[^>]*>([^<]*)<\/text>/g)].map(([, text = ""]) => text);
  const labels = texts.flatMap((text) => text.split(", "));
  let pod: PlainPod;
  let ports: readonly string[];

  before(async () => {
    const deployment = await deploy(diagramArgs, {}, "opennebula");
    const getInputs = (type: string, name: string) =>
      getOnlyResource(deployment, type, name).revealedInputs;
    const statefulSet = getInputs("kubernetes:apps/v1:StatefulSet", "opennebula");
    pod = getAt(statefulSet, "spec.template.spec") as PlainPod;
    // The diagram shows TLS listeners under the numbers of the plain ports.
    const tlsPorts = portTable
      .filter(({ secures }) => secures !== undefined)
      .map(({ name }) => name);
    ports = ["opennebula", "opennebula-headless"]
      .flatMap((name) => getListAt(getInputs("kubernetes:core/v1:Service", name), "spec.ports"))
      .filter(({ name }) => !tlsPorts.some((port) => port === name))
      .map(({ port, protocol }) =>
        `${JSON.stringify(port)}/${JSON.stringify(protocol)}`.replaceAll('"', ""),
      );
  });

  it("shows exactly the containers of the pod", () => {
    const names = listPodContainers(pod).map(({ name }) => name);
    expect(labels).to.include.members(names);
    expect(svg.match(/class="(main|sidecar|init)"/g)).to.have.length(names.length);
  });

  it("shows exactly the ports of both Services", () => {
    expect(texts.filter((text) => /^\d+\/(TCP|UDP)$/.test(text))).to.have.members(ports);
  });

  it("shows each volume by name or mount path", () => {
    const mounts = listPodContainers(pod).flatMap(({ volumeMounts = [] }) => volumeMounts);
    for (const { name, secret } of pod.volumes ?? []) {
      const volumeMounts = mounts.filter((mount) => mount.name === name);
      const expected =
        secret === undefined ? volumeMounts.map(({ mountPath }) => mountPath) : [name];
      // Confined daemons mount parts of the volumes, below the paths that are shown. So do the uploads.
      const shown = expected.filter(
        (text) =>
          !/^\/(data|datastores|var\/tmp\/sunstone)$/.test(text) &&
          !expected.some((parent) => text.startsWith(`${parent}/`)),
      );
      expect(labels, name).to.include.members(shown);
    }
  });
});
