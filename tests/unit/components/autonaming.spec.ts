import * as pulumi from "@pulumi/pulumi";
import { requireRandomNames } from "../../../components/autonaming";
import { expectError } from "../../support/mocha/errors";

describe("the stack's `pulumi:autonaming`", () => {
  const check = (setting: object) => {
    pulumi.runtime.setAllConfig({ "pulumi:autonaming": JSON.stringify(setting) });
    requireRandomNames("one");
  };
  const verbatim = { mode: "verbatim" };

  after(() => {
    pulumi.runtime.setAllConfig({});
  });

  for (const setting of [
    { pattern: "${name}-${hex(4)}" },
    { providers: { aws: verbatim } },
    { ...verbatim, providers: { kubernetes: { mode: "default" } } },
    { providers: { kubernetes: { resources: { "kubernetes:core/v1:Service": verbatim } } } },
  ]) {
    it(`may be ${JSON.stringify(setting)}`, () => {
      check(setting);
    });
  }

  for (const setting of [
    verbatim,
    { mode: "disabled" },
    { pattern: "${stack}-${name}" },
    { providers: { kubernetes: { resources: { "kubernetes:core/v1:Secret": verbatim } } } },
  ]) {
    it(`is rejected as ${JSON.stringify(setting)}`, () => {
      expectError(() => {
        check(setting);
      }, "AutonamingNotSupported");
    });
  }
});
