import { expect } from "chai";
import { startMariaDb } from "../../../image/support/mariaDb";
import { runWithClientLibrary } from "../../../image/support/mysqlClient";
import type { RunningContainer } from "../../../image/support/runningContainer";
import { usePod } from "../../../image/support/suiteHooks";

describe("oned's handling of MySQL server failures (failures.so)", () => {
  const pod = usePod();
  let server: RunningContainer;

  before(async () => {
    server = await startMariaDb(pod);
  });

  const runStatements = (...statements: string[]): Promise<string> =>
    runWithClientLibrary(pod, ...statements);

  // SIGNAL makes the server return any error code.
  const buildSignal = (errorCode: number): string =>
    `SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = ${errorCode}, MESSAGE_TEXT = 'injected'`;

  it("continues after an invalid statement", async () => {
    expect(await runStatements("DO 1", "DO nothing(", buildSignal(1062), "DO 1")).to.equal(
      "0 1064 1062 0",
    );
  });

  for (const errorCode of [1021, 1047, 1053, 1213, 1927, 3100, 3101, 9001]) {
    it(`kills oned after the transient server error ${errorCode}`, async () => {
      expect(await runStatements("DO 1", buildSignal(errorCode), "DO 1")).to.match(
        new RegExp(
          `^0 ended with 137oned: the database has failed, .* error ${errorCode}: injected\n$`,
        ),
      );
    });
  }

  it("reconnects after an idle timeout", async () => {
    expect(await runStatements("SET SESSION wait_timeout = 1", "idle", "DO 1")).to.match(
      /^0 20(06|13) 0$/,
    );
  });

  it("kills oned if the server is unreachable", async () => {
    await server.kill();
    expect(await runStatements("DO 1")).to.match(
      /^ended with 137oned: the database has failed, .* 2002/,
    );
  });
});
