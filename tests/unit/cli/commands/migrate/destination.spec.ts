import { expect } from "chai";
import { Destination } from "../../../../../cli/commands/migrate/destination";
import type { KubeApi } from "../../../../../cli/lib/kubernetes/client";

describe("a migration's destination", () => {
  /** Each reply is an action's output, or undefined for a failure. The container exits after the last. */
  function open(replies: (string | undefined)[]): Destination {
    const state = () => (replies.length > 0 ? { running: {} } : { terminated: { exitCode: 0 } });
    const api = {
      find: () =>
        Promise.resolve({
          status: { initContainerStatuses: [{ name: "restore", state: state() }] },
        }),
      run: (...[, , , { stdout }]: Parameters<KubeApi["run"]>) => {
        const reply = replies.shift();
        stdout.write(reply ?? "");
        return Promise.resolve(reply === undefined ? 1 : 0);
      },
    };
    return new Destination(api as unknown as KubeApi, "one", "one", () => undefined);
  }

  it("tells a pod that doesn't wait from an action that fails", async () => {
    const replies = [['{"isWaiting":false}'], [undefined, '{"isWaiting":true}'], [undefined]];
    const results = await Promise.all(replies.map((each) => open(each).isWaiting()));
    expect(results).to.deep.equal([false, true, false]);
  });
});
