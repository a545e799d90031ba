import { expect } from "chai";
import { NativeProgress } from "../../../../../../cli/commands/up/progress/nativeOutput";

describe("NativeProgress", () => {
  it("shows Job logs in the window title, and restores the title afterwards", () => {
    let written = "";
    const progress = new NativeProgress({
      isTTY: true,
      write: (text) => Boolean((written += String(text))),
    });
    const job = {
      urn: "urn::dev::Job::one-hypervisors",
      parent: "urn:one",
      name: "a",
      namespace: "b",
    };
    progress.onJobLog(job, "preparing kvm1");
    progress.onJobLog(job, "preparing kvm2");
    const [first = "", second = ""] = ["kvm1", "kvm2"].map(
      (host) => `\u001B]2;one-hypervisors: preparing ${host}\u0007`,
    );
    expect(written).to.equal(`\u001B[22;2t${first}${second}`);
    progress.close();
    expect(written.endsWith("\u001B[23;2t")).to.equal(true);
  });
});
