import { expect } from "chai";
import type { ScriptSandbox } from "./scriptSandbox";

/** A test title, Ruby code, and its expected output. */
export type RubyCase = readonly [title: string, code: string, printed: string | RegExp];

const raftDir = "/usr/local/lib/opennebula-kubernetes/raft";

/**
 * Defines a test for each case. Loads the files of docker/library/raft and `setup` once, and runs each case in a fork.
 */
export function itRunsRuby(
  scripts: ScriptSandbox,
  files: readonly string[],
  setup: string,
  cases: readonly RubyCase[],
): void {
  let printed: readonly string[] = [];
  before(async () => {
    const loads = files.map((file) => `-r ${raftDir}/${file}.rb`).join(" ");
    const { stdout, stderr } = await scripts.script(`
mkdir -p /run/one/{raft,public} /var/lib/one/.opennebula-kubernetes
HOME=/var/lib/one OPENNEBULA_POD_UID=an-identity ruby -r json -r fileutils ${loads} - <<'RUBY'
include Raft
${setup}
def capture_output(code)
  FileUtils.rm_f(Dir['/run/one/raft/*'])
  reader, writer = IO.pipe
  pid = fork do
    [$stdout, $stderr].each { |stream| stream.reopen(writer) }
    eval(code)
    (Thread.list - [Thread.current]).each(&:join)
  end
  writer.close
  reader.read.tap { Process.wait(pid) }
end
puts JSON.generate(JSON.parse(DATA.read).map { |code| capture_output(code) })
__END__
${JSON.stringify(cases.map(([, code]) => code))}
RUBY`);
    printed = stdout === "" ? [stderr] : (JSON.parse(stdout) as string[]);
  });

  for (const [index, [title, , expected]] of cases.entries()) {
    it(title, () => {
      const actual = printed[index]?.trim() ?? printed[0];
      if (typeof expected === "string") expect(actual).to.equal(expected);
      else expect(actual).to.match(expected);
    });
  }
}
