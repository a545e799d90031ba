import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { RemotesFile } from "../../../../index";
import { deploy } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { getEnrollmentEnv } from "../../../support/pulumi/enrollmentJob";
import { minimal } from "../../../support/scenarios";

const fence = { path: "hooks/ft/fence_host.sh", content: "#!/bin/bash\nexit 0\n" };
const sources = "pod.volumes.own-remotes.projected.sources";

describe("custom files in the remotes directory", () => {
  itDeploys({
    "create no object and no mount by default": {
      objects: {
        "ConfigMap one-remotes": undefined,
        "StatefulSet one": { "pod.volumes.own-remotes": undefined },
      },
    },
    "are stored in an auto-named ConfigMap, and mounted at their paths in `prepare`": {
      args: { remotes: [fence, { path: "tm/mine/clone", content: "x" }] },
      objects: {
        "ConfigMap one-remotes": {
          "metadata.name": undefined,
          data: { "hooks..ft..fence_host.sh": fence.content, "tm..mine..clone": "x" },
        },
        "StatefulSet one": {
          [`${sources}.0.configMap`]: {
            name: "one-remotes-1a2b3c",
            items: [
              { key: "hooks..ft..fence_host.sh", path: fence.path },
              { key: "tm..mine..clone", path: "tm/mine/clone" },
            ],
          },
          "containers.prepare.volumeMounts.own-remotes.readOnly": true,
          "containers.oned.volumeMounts.own-remotes": undefined,
        },
      },
    },
    "are stored in a Secret if they are secret": {
      args: { remotes: [{ ...fence, content: pulumi.secret("canary"), secret: true }] },
      objects: {
        "ConfigMap one-remotes": undefined,
        "Secret one-secret-remotes": { stringData: /canary/ },
        "StatefulSet one": { [`${sources}.0.secret.name`]: "one-secret-remotes-1a2b3c" },
      },
    },
    "can come from an existing ConfigMap or Secret, and be executable": {
      args: {
        remotes: [
          { path: "vmm/kvm/own", existingConfigMap: "binaries", executable: true },
          { path: "hooks/login", existingSecret: "logins", key: "fencing" },
        ],
      },
      objects: {
        "StatefulSet one": {
          [sources]: [
            {
              configMap: {
                name: "binaries",
                items: [{ key: "own", path: "vmm/kvm/own", mode: 0o550 }],
              },
            },
            { secret: { name: "logins", items: [{ key: "fencing", path: "hooks/login" }] } },
          ],
        },
      },
    },
  });

  it("trigger a new enrollment Job when they change", async () => {
    const getDigest = async (existingConfigMap: string): Promise<string | undefined> => {
      const remotes: RemotesFile[] = [{ path: "hooks/a", existingConfigMap }];
      return getEnrollmentEnv(await deploy({ ...minimal, remotes }))["OPENNEBULA_SETTINGS_DIGEST"];
    };
    expect(await getDigest("a")).not.to.equal(await getDigest("b"));
  });
});
