import { expect } from "chai";
import { marked, settingPlaceholder } from "../../../../../cli/lib/evaluate/resources/secrets";
import { providerOf } from "../../../../../cli/lib/pulumi/desiredState";

describe("the cluster of a stack that Pulumi doesn't know yet", () => {
  for (const [title, defaultProvider, hasEnvironment, expected] of [
    ["is that of its file", { context: "one" }, false, { context: "one" }],
    ["may be a secret in the clear", { context: marked("one") }, false, { context: "one" }],
    [
      "isn't known if it is encrypted",
      { kubeconfig: marked(settingPlaceholder("k")) },
      false,
      { isEncrypted: true },
    ],
    ["isn't known if an environment may have it", { context: "one" }, true, { isEncrypted: true }],
  ] as const) {
    it(title, () => {
      expect(providerOf({ defaultProvider, hasEnvironment })).to.include(expected);
    });
  }
});
