import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { formatProgressLine, progressVariable, showProgress } from "../../../components/progress";
import { runWithMocks } from "../../support/mocks";
import { resolveOutput } from "../../support/pulumi/sdkInternals";
import { createTempDir } from "../../support/util/tempDir";

describe("Job progress during an update", () => {
  const { info } = pulumi.log;
  let file: string;
  let shown: string[];

  beforeEach(() => {
    file = join(createTempDir(), "lines");
    writeFileSync(file, "");
    process.env[progressVariable] = file;
    shown = [];
    const record: typeof info = async (text, resource, _, ephemeral) => {
      const urn = resource && (await resolveOutput(resource.urn));
      shown.push(`${urn ?? ""} ${text} ${String(ephemeral)}`);
    };
    Object.assign(pulumi.log, { info: record });
  });

  afterEach(() => {
    rmSync(file);
    Reflect.deleteProperty(process.env, progressVariable);
    Object.assign(pulumi.log, { info });
  });

  /** Creates two components that display progress, and returns their URNs. */
  async function createComponents(preview: boolean): Promise<string[]> {
    const { result } = await runWithMocks(
      () =>
        ["one", "two"].map((name) => {
          const component = new pulumi.ComponentResource("sample:index:Part", name);
          showProgress(component);
          return component.urn;
        }),
      { preview },
    );
    return Promise.all(result.map((urn) => resolveOutput(urn)));
  }

  it("is logged once, on the Job's row, by the component that owns the Job", async () => {
    // A preview doesn't wait for Jobs, so these components log nothing.
    await createComponents(true);
    const [one = "", two = ""] = await createComponents(false);
    const first = formatProgressLine({ urn: "urn:a", parent: one, text: "preparing kvm1" });
    const second = formatProgressLine({ urn: "urn:b", parent: two, text: "restoring" });
    appendFileSync(file, first + second.slice(0, 10));
    while (shown.length < 1) await setTimeout(10);
    appendFileSync(file, second.slice(10));
    while (shown.length < 2) await setTimeout(10);
    expect(shown).to.deep.equal(["urn:a preparing kvm1 true", "urn:b restoring true"]);
  });
});
