import { expect } from "chai";
import {
  readableRow,
  Rows,
  rowsFor,
} from "../../../../../../cli/commands/up/progress/nativeOutput";
import { waitForOutcome } from "../../../../../../components/preflight/podResult";

const condition = waitForOutcome["pulumi.com/waitFor"].replace("jsonpath=", "");
const pod = " +  kubernetes:core/v1:Pod one-trial creating (1s)";

describe("rows of `up` without a terminal", () => {
  for (const [title, row, shown] of [
    ["awaited", `${condition} selected nothing`, "Waiting until the pod has ended"],
    ["there", `Found ${condition}`, "The pod has ended"],
    ["short", "Found {.metadata.uid}", "Found {.metadata.uid}"],
  ] as const) {
    it(`are short where a condition is ${title}`, () => {
      expect(readableRow(`${pod} ${row}`)).to.equal(`${pod} ${shown}`);
    });
  }

  it("are whole where Pulumi is to say more", () => {
    for (const option of ["--debug", "-d", "-v=3", "-v3", "--verbose=9"]) {
      expect(rowsFor(["up", option]), option).to.equal(undefined);
    }
    expect(rowsFor(["up", "--diff", "--stack", "dev"])).to.equal(readableRow);
  });
});

describe("what a Job says beside Pulumi's rows", () => {
  it("is in the title of the terminal as well, which gets its former one back", () => {
    let written = "";
    const rows = new Rows({ isTTY: true, write: (text) => Boolean((written += String(text))) });
    const job = {
      urn: "urn::dev::Job::one-hypervisors",
      parent: "urn:one",
      name: "a",
      namespace: "b",
    };
    rows.tell(job, "preparing kvm1");
    rows.tell(job, "preparing kvm2");
    const [first = "", second = ""] = ["kvm1", "kvm2"].map(
      (host) => `\u001B]2;one-hypervisors: preparing ${host}\u0007`,
    );
    expect(written).to.equal(`\u001B[22;2t${first}${second}`);
    rows.end();
    expect(written.endsWith("\u001B[23;2t")).to.equal(true);
  });
});
