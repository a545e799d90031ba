import type { Setting } from "../../../../index";
import { itDeploys } from "../../../support/pulumi/deploymentCases";

const publicSetting: Setting = { file: "/etc/one/oned.conf", path: "LOG/DEBUG_LEVEL", value: "4" };
const secretSetting: Setting = {
  file: "/etc/one/oneflow-server.conf",
  path: ":core_auth",
  value: "canary",
  secret: true,
};
const inConfigMap = { "data.settings": "/etc/one/oned.conf set LOG/DEBUG_LEVEL 4\n" };
const inSecret = {
  "stringData.settings": '/etc/one/oneflow-server.conf set :core_auth "canary"\n',
};

/** New content gets a new name, which restarts the pod. */
const autoNamed = { "metadata.name": undefined };

const mountPath = (volume: string): string => `containers.prepare.volumeMounts.${volume}.mountPath`;

describe("the settings input", () => {
  itDeploys({
    "creates no object and no mount if it is empty": {
      objects: {
        "ConfigMap one-settings": undefined,
        "Secret one-secret-settings": undefined,
        "StatefulSet one": {
          [mountPath("settings")]: undefined,
          [mountPath("secret-settings")]: undefined,
        },
      },
    },
    "is mounted into `prepare` from a ConfigMap, and from a Secret for secret settings": {
      args: { settings: [publicSetting, secretSetting] },
      objects: {
        "ConfigMap one-settings": { ...inConfigMap, ...autoNamed },
        "Secret one-secret-settings": { ...inSecret, ...autoNamed },
        "StatefulSet one": {
          [mountPath("settings")]: "/etc/opennebula/settings",
          [mountPath("secret-settings")]: "/etc/opennebula/secret-settings",
        },
      },
    },
    "has only the key of a secret setting in the ConfigMap": {
      args: { settings: [secretSetting] },
      objects: {
        "ConfigMap one-settings": {
          data: {
            settings: "",
            "secret-settings":
              "/etc/one/oneflow-server.conf set :core_auth @yaml:oneflow-server.conf.core_auth\n",
          },
        },
        "Secret one-secret-settings": inSecret,
      },
    },
    "also carries the log levels": {
      args: { services: { oned: { logLevel: 3 } } },
      objects: { "StatefulSet one": { [mountPath("settings")]: "/etc/opennebula/settings" } },
    },
  });
});
