import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { readStackConfig } from "../../cli/lib/evaluate/config/stackConfig";
import { readProject } from "../../cli/lib/yaml/projectFile";
import { resolveSettings } from "../../components/resolve";
import { readComponentConfig as readArguments } from "../../stack/config";
import { projectFolder } from "./projectFiles";
import { type Scratch, scratchForEach } from "./scratch";

/** A text that somebody writes into the file of a stack of this repository. Settings may stand there without their prefix. */
export function stackFile(text: string): string {
  const isWhole = /^\W*config|^---/im.test(text);
  return isWhole ? text : `config:\n${text.replace(/^(?=.)/gm, "  ")}\n`;
}

/** What the program of the repository's stacks answers to a file; "" if it takes it. */
export async function answerToFile(folder: Scratch, text: string): Promise<string> {
  await pulumi.runtime.setMocks(
    { newResource: ({ inputs }) => ({ id: "", state: inputs as object }), call: () => ({}) },
    "opennebula-kubernetes",
    "dev",
  );
  folder.write("Pulumi.dev.yaml", stackFile(text));
  try {
    const project = { ...readProject(projectFolder), stackConfigDir: folder.path };
    const { values, secretKeys } = readStackConfig(project, "dev");
    pulumi.runtime.setAllConfig(values, [...secretKeys]);
    const { name, args } = readArguments();
    resolveSettings(name, args);
    return "";
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    pulumi.runtime.setAllConfig({});
  }
}

/** What somebody writes, the words that the answer must have, and what it becomes when these are followed. */
export type Mistake = readonly [written: string, advice: string, corrected: string];

/** Tests that each mistake is refused, and that the advice works when somebody types it. */
export function itLeads(subject: string, mistakes: readonly Mistake[]): void {
  describe(subject, () => {
    const folder = scratchForEach();
    for (const [written, advice, corrected] of mistakes) {
      it(`leads from ${written.replace(/\s+/g, " ").slice(0, 60)} to: ${advice}`, async () => {
        const answer = await answerToFile(folder, written);
        expect(answer)
          .to.contain(advice)
          .and.not.to.match(/canary/i);
        expect(await answerToFile(folder, corrected), corrected).to.equal("");
        for (const [, line = ""] of advice.matchAll(/`([^`]+)`/g)) {
          expect(plain(corrected)).to.contain(plain(line));
        }
      });
    }
  });
}

/** A text without what may differ between a line and the file in which it stands. */
function plain(text: string): string {
  return text.replace(/[\s"']+/g, "").replace(/^\{|\}$/g, "");
}
