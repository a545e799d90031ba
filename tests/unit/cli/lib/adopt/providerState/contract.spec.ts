import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import {
  buildGeneratedState,
  importResources,
} from "../../../../../../cli/lib/adopt/providerState";
import { supportedProviderMajors } from "../../../../../../cli/lib/adopt/providerState/deployment";
import { type JsonObject, getString } from "../../../../../../cli/lib/util/json";
import { readYaml } from "../../../../../../cli/lib/yaml/project";
import { expectRejection } from "../../../../../support/mocha/errors";
import { projectRoot } from "../../../../../support/projectFiles";
import { sampleKeys } from "../../../../../support/util/sampleKeys";

// fieldManagers.spec.ts compares Kubernetes objects with states recorded from the real provider.
describe("the provider state adapter's contract with the providers", () => {
  it("supports the provider versions that the package depends on", () => {
    const manifest = readYaml(join(projectRoot, "package.json"));
    for (const [name, major] of Object.entries(supportedProviderMajors)) {
      expect(getString(manifest, "dependencies", `@pulumi/${name}`)).to.match(
        new RegExp(`^\\^${major}\\.`),
      );
    }
  });

  for (const [type, declarations, inputs, output, value, omitted] of [
    [
      "random:index/randomPassword:RandomPassword",
      "random/randomPassword",
      { length: 32 },
      "result",
      "hunter22",
      ["bcryptHash"],
    ],
    [
      "tls:index/privateKey:PrivateKey",
      "tls/privateKey",
      { algorithm: "RSA" },
      "privateKeyPem",
      sampleKeys.pkcs1.privateKey,
      [],
    ],
  ] as const) {
    it(`writes exactly the required outputs that the installed SDK declares for ${type}`, async () => {
      const source = readFileSync(
        join(projectRoot, `node_modules/@pulumi/${declarations}.d.ts`),
        "utf8",
      );
      const declared = [...source.matchAll(/readonly (\w+): pulumi\.Output<\w+>;/g)].map(
        ([, name]) => name,
      );
      const values = new Map([[`placeholder-for-a-${output}`, value]]);
      const state = await buildGeneratedState({ type, name: "a", inputs }, values);
      expect([...Object.keys(state?.outputs ?? {}), ...omitted]).to.have.members([
        ...declared,
        "id",
        "__meta",
      ]);
    });
  }

  /** Imports one Kubernetes provider into an empty state. */
  async function importProvider(
    stateVersion: number,
    version: string,
    imported: JsonObject[] = [],
  ): Promise<string[]> {
    const warnings: string[] = [];
    const backend = {
      importState: (_: JsonObject, resources: JsonObject[] = []) =>
        Promise.resolve(void imported.push(...resources)),
    };
    const provider = { urn: "default", type: "pulumi:providers:kubernetes", inputs: { version } };
    await importResources(
      backend,
      { version: stateVersion, deployment: { resources: [], pending_operations: [] } },
      [provider],
      (message) => void warnings.push(message),
    );
    expect(imported).to.deep.equal([provider]);
    return warnings;
  }

  it("imports into state versions 3 and 4 without a warning", async () => {
    expect(await importProvider(3, "4.20.0")).to.deep.equal([]);
    expect(await importProvider(4, "4.34.2")).to.deep.equal([]);
  });

  it("warns about another major version of a provider, and still imports", async () => {
    expect((await importProvider(3, "5.0.0")).join()).to.match(/kubernetes provider.*5\.0\.0/);
  });

  it("writes nothing into a newer state format", async () => {
    const imported: JsonObject[] = [];
    await expectRejection(importProvider(5, "4.34.2", imported), "UnsupportedStateVersion");
    expect(imported).to.deep.equal([]);
  });
});
