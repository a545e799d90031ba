import { expect } from "chai";
import { formatExports, mariaDbEnvironment, startMariaDb } from "../support/mariaDb";
import type { RunningContainer } from "../support/runningContainer";
import { usePod } from "../support/suiteHooks";

const library = "/usr/local/lib/opennebula-kubernetes/mysql/failures.so";

/**
 * Runs statements through the MySQL client library, as oned does, and prints the error code of each. Retries a
 * statement once after a lost connection.
 */
const clientScript = `
  NUMBER, POINTER = Fiddle::TYPE_INT, Fiddle::TYPE_VOIDP
  def mysql(name, takes, gives = NUMBER) = Fiddle::Function.new(Fiddle::Handle::DEFAULT["mysql_#{name}"], takes, gives)
  def login = %w[username password].map { |name| File.read("/etc/opennebula/database/#{name}") }
  def connect(to) = mysql('real_connect', [POINTER] * 5 + [NUMBER, POINTER, -Fiddle::TYPE_LONG], POINTER)
    .call(to, ENV['OPENNEBULA_DB_HOST'], *login, 'opennebula', 3306, nil, 0)
  connection = mysql('init', [POINTER], POINTER).call(nil)
  connect(connection)
  $stdout.sync = true
  ARGV.each do |statement|
    next sleep(2) if statement == "idle"
    2.times do
      mysql('query', [POINTER, POINTER]).call(connection, statement)
      puts error = mysql('errno', [POINTER]).call(connection)
      break unless error == 2013 || error == 2006
      connect(connection)
    end
  end`;

describe("oned's handling of MySQL server failures (failures.so)", () => {
  const pod = usePod();
  let server: RunningContainer;

  before(async () => {
    server = await startMariaDb(pod);
  });

  /** Returns the error codes that the client sees, followed by its exit code and log if it was killed. */
  async function runStatements(...statements: string[]): Promise<string> {
    const client = `$(ldconfig -p | grep -oE '/[^ ]*lib(mariadb|mysqlclient)\\.so\\.[0-9]+' | head -n 1)`;
    const { stdout, stderr } = await pod.runScript(
      `${formatExports(mariaDbEnvironment)}
      LD_PRELOAD="${library} ${client}" ruby -r fiddle - ${statements.map((statement) => `"${statement}"`).join(" ")} <<'RUBY' || echo "ended with $?"${clientScript}\nRUBY`,
    );
    return stdout.trim().replaceAll("\n", " ") + stderr.replace(/^(?!oned:).*\n/gm, "");
  }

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
