import { expect } from "chai";
import { deploy } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { minimal } from "../../../support/scenarios";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { describeValidation } from "../../../support/validation/problems";

const packageLogin = { username: "canary-user", password: "canary: password" };
const login = "canary-user:canary: password";
const enterprise = "https://enterprise.opennebula.io/repo";
const mirror = "https://mirror.example.net/repo";
const build = { registry: "registry.example.net" };
const enrolment = { login: { privateKey: sampleKeys.pkcs1.privateKey } };
const hypervisors = [{ name: "kvm1" }];
const args = { packageLogin, image: { build }, enrolment, hypervisors };

describe("the packageLogin input", () => {
  itDeploys({
    "selects the Enterprise Edition for the image and the hosts": {
      args,
      objects: {
        "Image one-image": {
          "build.args.OPENNEBULA_REPOSITORY": enterprise,
          "build.args.FTP_PROXY": `package-login:${login}`,
        },
        "Secret one-package-login": { stringData: { login, repository: enterprise } },
        "Secret one-migrators-login": undefined,
        "Pod one-trial": { spec: /check-package-login.*one-package-login/ },
        "Job one-hypervisors": { "pod.volumes": /one-package-login/ },
        "ConfigMap one-hypervisors": {
          data: /enterprise\.opennebula\.io.*revision.{5}one-package-login/,
        },
        "StatefulSet one": { pod: /^(?!.*package-login)/ },
      },
    },
    "isn't passed to other repositories": {
      args: { ...args, image: { build: { ...build, packageRepository: mirror } } },
      objects: {
        "Image one-image": { "build.args.FTP_PROXY": undefined },
        "Job one-hypervisors": { "pod.volumes": /^(?!.*package-login)/ },
      },
    },
    "is mounted by a constant name for a custom image, so that a rotation restarts nothing": {
      args: {
        packageLogin: { ...packageLogin, repository: `${mirror}/` },
        image: { reference: "registry.example.net/one:7.4" },
        backup: {},
        restore: { password: "canary-backup-password" },
      },
      objects: {
        "Secret one-migrators-login": {
          "metadata.name": "one-migrators-login",
          "stringData.repository": mirror,
        },
        "StatefulSet one": {
          "pod.volumes": /"one-migrators-login"/,
          "containers.oned.volumeMounts": /package-login/,
          "containers.restore.volumeMounts": /package-login/,
        },
      },
    },
  });

  it("appears in no unencrypted input and not in prepareCommand", async () => {
    const { resources, result } = await deploy({ ...minimal, ...args });
    expect(JSON.stringify(resources.map(({ inputs }) => inputs))).not.to.contain("canary");
    const [, encoded = ""] = (await resolveOutput(result.prepareCommand)).split(" ");
    expect(Buffer.from(encoded, "base64").toString())
      .to.contain("needs_login='yes'")
      .and.not.to.contain("canary");
  });
});

describeValidation(
  "packageLogin",
  (changes) => ({ packageLogin: { ...packageLogin, ...changes } }),
  {
    valid: [{ password: ` '"\\$ü#%:@ ` }],
    invalid: [
      [{ username: "canary:token" }, "Invalid", "packageLogin.username"],
      [{ password: "canary\n" }, "Invalid", "packageLogin.password"],
      [{ password: "" }, "Required", "packageLogin.password"],
      [
        { repository: "https://me:canary@mirror.example.net" },
        "Invalid",
        "packageLogin.repository",
      ],
    ],
  },
);
