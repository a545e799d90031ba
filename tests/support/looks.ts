import { expect } from "chai";
import type { PreflightContext } from "../../cli/lib/preflight/context";
import {
  addSubject,
  type PreflightFinding,
  formatPreflightFindings,
} from "../../cli/lib/preflight/result";
import type { JsonObject } from "../../cli/lib/util/json";
import { type ApiStub, clusterForEach, type Refused } from "./apiStub";
import { stackOf } from "./declaredStack";

type Given = JsonObject | readonly JsonObject[];

/** What else is special about a cluster. */
export interface Special {
  /** What it answers to requests that contain a text. */
  readonly refuses?: readonly [request: string, ...answer: [code: number, message: string]];
  readonly denies?: ApiStub["denies"];
}

/** What a stack declares, what is in the cluster already, and what the doctor says of it: nothing, if it is "". */
export type Look = readonly [
  declared: Given,
  there: Given | (() => Promise<JsonObject>),
  said: RegExp | "",
  special?: Special,
];

/** Tests one of the doctor's looks at a cluster. */
export function doctorSays(
  subject: string,
  find: (
    subject: PreflightContext,
  ) => readonly PreflightFinding[] | Promise<readonly PreflightFinding[]>,
  looks: readonly Look[],
): void {
  describe(`doctor, ${subject}`, () => {
    const stub = clusterForEach();
    for (const [index, [declared, there, said, special = {}]] of looks.entries()) {
      it(`${String(index + 1)}: ${said === "" ? "has nothing to say" : said.source}`, async () => {
        const { refuses = [], denies } = special;
        const [part, code = 0, message = ""] = refuses;
        stub.refuses = (request): Refused | undefined =>
          part !== undefined && request.includes(part) ? { code, message } : undefined;
        if (denies !== undefined) stub.denies = denies;
        stub.objects.push(...[typeof there === "function" ? await there() : there].flat());
        const stack = stackOf(...[declared].flat());
        const text = formatPreflightFindings(
          addSubject(subject, ...(await find({ api: await stub.api(), stack }))),
        );
        if (said === "") expect(text).to.equal("");
        else expect(text).to.match(said);
        const idle = said === "" && [there].flat().length === 0;
        if (idle) expect(stub.requests).to.deep.equal([]);
        const changing = stub.requests.filter((one) => !/^GET |accessreviews|dryRun=All/.test(one));
        expect(changing).to.deep.equal([]);
      });
    }
  });
}
