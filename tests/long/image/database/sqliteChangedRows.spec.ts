import { expect } from "chai";
import { useTestImage } from "../../../image/support/suiteHooks";
import { docker } from "../../../support/image/docker";

const library = "/usr/local/lib/opennebula-kubernetes/sqlite/changes.so";

/** Runs statements on one SQLite connection, as oned does, and prints each result code and changed-row count. */
const clientScript = `
  def sqlite(name, takes) = Fiddle::Function.new(Fiddle::Handle::DEFAULT[name], takes, Fiddle::TYPE_INT)
  POINTER = Fiddle::TYPE_VOIDP
  handle = Fiddle::Pointer.malloc(Fiddle::SIZEOF_VOIDP, Fiddle::RUBY_FREE)
  sqlite('sqlite3_open', [POINTER, POINTER]).call(':memory:', handle)
  ARGV.each do |statement|
    code = sqlite('sqlite3_exec', [POINTER] * 5).call(handle.ptr, statement, nil, nil, nil)
    puts "#{code} #{sqlite('sqlite3_changes', [POINTER]).call(handle.ptr)}"
  end
  puts ENV['LD_PRELOAD'].inspect`;

describe("changed-row count of SQLite in oned (changes.so)", () => {
  const image = useTestImage();

  /**
   * Returns the result code and changed-row count of each statement, followed by the LD_PRELOAD that child processes
   * inherit.
   */
  async function runStatements(...statements: string[]): Promise<string[]> {
    const load = ["--env", `LD_PRELOAD=${library} libsqlite3.so.0`];
    const ruby = [
      "--entrypoint",
      "ruby",
      image.reference,
      "-r",
      "fiddle",
      "-e",
      clientScript,
      ...statements,
    ];
    return (await docker(["run", "--rm", ...load, ...ruby])).trim().split("\n");
  }

  it("counts only the rows of the last statement, and is 0 for a query", async () => {
    const results = await runStatements(
      "CREATE TABLE log (record)",
      "INSERT INTO log VALUES (1), (2), (3)",
      "SELECT * FROM log WHERE record = 4",
      "DELETE FROM log WHERE record > 1",
      "SELECT * FROM log",
      "DELETE FROM log WHERE record = 4",
      "SELECT * FROM nowhere",
    );
    expect(results.slice(0, -1)).to.deep.equal(["0 0", "0 3", "0 0", "0 2", "0 0", "0 0", "1 0"]);
  });

  it("isn't preloaded into oned's child processes", async () => {
    expect(await runStatements()).to.deep.equal(["nil"]);
  });
});
