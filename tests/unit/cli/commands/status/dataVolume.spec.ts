import { expect } from "chai";
import { usedVolume } from "../../../../../cli/commands/status/pod";

const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "one" };

describe("status, data volume", () => {
  /** What is said of a pod in which these containers run. */
  const used = (...running: string[]): Promise<number | undefined> =>
    usedVolume(
      {
        exec: (_, container, [, , folder]) =>
          running.includes(container)
            ? Promise.resolve(`Use%\n ${folder === "/data" ? 100 : 7}%\n`)
            : Promise.reject(new Error("container not found")),
      },
      pod,
    );

  it("is measured in the pod, also while that waits for room", async () => {
    expect(await used("sshd")).to.equal(7);
    expect(await used("prepare")).to.equal(100);
    expect(await used()).to.equal(undefined);
  });
});
