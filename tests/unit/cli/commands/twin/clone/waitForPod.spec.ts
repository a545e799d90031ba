import { expect } from "chai";
import { Patience } from "../../../../../../cli/commands/twin/clone/waitForPod";

const full = "no node takes the pod";

describe("the patience with a copy that can't start", () => {
  it("is silent at first, says each reason once, and ends", () => {
    const said: string[] = [];
    const patience = new Patience((text) => void said.push(text));
    const bear = (seconds: number, obstacle: string | undefined = full): void => {
      patience.bear(obstacle, seconds * 1000);
    };
    bear(0);
    bear(4);
    expect(said).to.deep.equal([]);
    for (const seconds of [6, 7, 299]) bear(seconds);
    expect(said).to.deep.equal([`The copy waits: ${full}`]);
    expect(() => {
      bear(300);
    }).to.throw(`The copy can't start: ${full}`);
  });

  it("begins anew once the obstacle is gone", () => {
    const patience = new Patience(() => undefined);
    patience.bear(full, 0);
    patience.bear(undefined, 200_000);
    patience.bear(full, 400_000);
    patience.bear(full, 690_000);
  });
});
