import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import { deploy, getOnlyResource } from "../../../support/mocks";
import { itDeploys, formatResourceTitle } from "../../../support/pulumi/deploymentCases";
import { tproxyOnlyArgs } from "../../../support/pulumi/enrollmentJob";
import { minimal, scenarios } from "../../../support/scenarios";
import { getAt } from "../../../support/util/jsonPath";
import { sampleKeys } from "../../../support/util/sampleKeys";

const withHypervisors = scenarios["declared-hosts"] ?? minimal;
const { scheduling = {} } = scenarios["everything"] ?? {};

describe("the hypervisor enrollment Job", () => {
  it("isn't created if there is nothing to send to hypervisors", async () => {
    for (const name of ["minimal", "everything", "throw-away"]) {
      const { resources } = await deploy(scenarios[name] ?? minimal);
      const titles = resources
        .map(formatResourceTitle)
        .filter((title) => title.includes("hypervisors"));
      expect(titles, name).to.deep.equal([]);
    }
  });

  for (const [reason, args] of Object.entries<Partial<OpenNebulaArgs>>({
    "hypervisors are listed": { hypervisors: [{ name: "kvm1" }] },
    "the hypervisor list is empty": { hypervisors: [] },
    "the transparent proxy is enabled": tproxyOnlyArgs,
    "monitoring is encrypted": { encryptMonitoring: true },
    "an SSH key is being rotated": { keyRotation: { sshKeyGenerations: [1, 2] } },
    "a monitoring address is set": { monitorAddress: "192.0.2.1" },
    "the Service has an external IP": { expose: { externalIPs: ["192.0.2.1"] } },
    "the front-end uses the host network": { hostname: "node1", expose: { hostNetwork: true } },
  })) {
    it(`is created if ${reason}`, async () => {
      const { errors, resources } = await deploy({ ...minimal, ...args });
      expect(errors).to.deep.equal([]);
      const titles = resources
        .map(formatResourceTitle)
        .filter((title) => title.includes("one-hypervisors"));
      expect(titles).to.have.members([
        ...["ConfigMap one-hypervisors", "ConfigMap one-hypervisors-result", "Job one-hypervisors"],
        ...["ServiceAccount one-hypervisors", "Role one-hypervisors"],
        "RoleBinding one-hypervisors",
      ]);
    });
  }

  it("has a suspended CronJob for patching hosts, if a host login is configured", async () => {
    const login = { user: "admin", privateKey: sampleKeys.openssh.privateKey };
    const deployment = await deploy({ ...withHypervisors, enrolment: { login } });
    const { inputs } = getOnlyResource(deployment, "kubernetes:batch/v1:CronJob", "one-patch");
    expect(getAt(inputs, "metadata.name")).to.equal("one-patch");
    expect(getAt(inputs, "spec.suspend")).to.equal(true);
    const pod = "spec.jobTemplate.spec.template.spec";
    expect(getAt(inputs, `${pod}.containers.patch.env.OPENNEBULA_LOGIN_USER.value`)).to.equal(
      "admin",
    );
    const secret = "one-hypervisors-login-1a2b3c";
    expect(getAt(inputs, `${pod}.volumes.login.secret.secretName`)).to.equal(secret);
    const { resources } = await deploy(withHypervisors);
    expect(resources.map(formatResourceTitle)).not.to.include("CronJob one-patch");
  });

  itDeploys({
    "receives the front-end's address and object names, and mounts only the keys that it needs": {
      args: { ...withHypervisors, scheduling, namespace: "cloud", clusterDomain: "k8s.net" },
      objects: {
        "Job one-hypervisors": {
          "containers.hypervisors.args": ["hypervisors"],
          "containers.hypervisors.env.OPENNEBULA_FRONT_END": "one-0.one-headless.cloud.svc.k8s.net",
          "containers.hypervisors.env.OPENNEBULA_NAMESPACE": "cloud",
          "containers.hypervisors.env.OPENNEBULA_RESULT_CONFIGMAP": "one-hypervisors-result-1a2b3c",
          "containers.hypervisors.env.OPENNEBULA_STATEFULSET": "one",
          "pod.serviceAccountName": "one-hypervisors-1a2b3c",
          "pod.volumes.credentials.secret.items": [
            { key: "ssh-private-key", path: "ssh-private-key" },
          ],
          "pod.volumes.host-key.secret.items": [
            { key: "ssh_host_key.pub", path: "ssh_host_key.pub" },
          ],
          "pod.nodeSelector": scheduling.nodeSelector,
          "pod.tolerations": scheduling.tolerations,
        },
      },
    },
    "has a deadline longer than the enrollment timeout": {
      args: { ...withHypervisors, annotations: { owner: "cloud" } },
      objects: {
        "Job one-hypervisors": {
          "spec.activeDeadlineSeconds": 920,
          "metadata.annotations": {
            owner: "cloud",
            "pulumi.com/replaceUnready": "true",
            "pulumi.com/timeoutSeconds": "950",
          },
        },
      },
    },
  });
});
