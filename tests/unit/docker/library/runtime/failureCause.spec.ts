import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * The Bash and Ruby implementations that summarize a failure in one line. Both read a JSON array of outputs from stdin.
 */
const readers = {
  Bash: `. $LIBRARY/load
    jq -c '.[]' | while read -r text; do jq -j . <<<"$text" >/tmp/log; cause /tmp/log; done`,
  Ruby: `ruby -r json -r $LIBRARY/runtime/command.rb -e '
    JSON.parse($stdin.read).each { |text| puts Command.run("sh", "-c", "cat >&2; exit 1", input: text).reason }'`,
};

const at = "/usr/bin/onehost:9:in `block in <main>': ";
const from = "\n\tfrom /usr/bin/onehost:42:in `<main>'";
const boom = "boom (RuntimeError)";
const noMethod = "undefined method `y' for nil:NilClass (NoMethodError)";
const noGem = "cannot load such file -- nokogiri (LoadError)";
const requiring = "<internal:/usr/lib/ruby/core_ext/kernel_require.rb>:85:in `require': ";
const coerced = "nil can't be coerced (TypeError)";

/** Outputs of failed commands, with the expected cause. */
const outputs: readonly (readonly [what: string, written: string, told: string])[] = [
  ["a trace", `${at}${boom}${from}`, boom],
  ["a trace of one line", `${at}${boom}`, boom],
  [
    "a trace of Ruby 3.4",
    `/x.rb:9:in 'Integer#+': ${coerced}\n\tfrom /x.rb:9:in '<main>'`,
    coerced,
  ],
  ["a quoted name", `${at}${noMethod}${from}`, noMethod],
  ["a missing gem", `${requiring}${noGem}${from}`, noGem],
  ["a colon in the cause", `${at}a: b: c (ArgumentError)${from}`, "a: b: c (ArgumentError)"],
  ["a multiline cause", `${at}${boom}\nsecond${from}`, boom],
  ["a nested cause", `${at}${boom}${from}\n/x.rb:1:in \`x': inner (IOError)${from}`, boom],
  ["a warning before a trace", `/x.rb:7: warning: obsolete\n${at}${boom}${from}`, boom],
  ["output before a trace", `connecting\n${at}${boom}${from}`, boom],
  ["a plain message", "Error getting host [9].", "Error getting host [9]."],
  ["several plain lines", "connecting\nPermission denied.\n\n", "Permission denied."],
  [
    "a Node.js error",
    "/x.js:3\n  throw e;\n\nError: Cannot find module 'x'\n    at x (x.js:3:1)\n\nNode.js v18.20.4",
    "Error: Cannot find module 'x'",
  ],
  [
    "a restic error followed by a question",
    "Fatal: wrong password\nIs there a repository?",
    "wrong password",
  ],
  [
    "an error above a Go trace",
    "read tcp: i/o timeout\ngithub.com/restic/restic/internal/backend/s3.Open\n\tgithub.com/restic/s3.go:100\nruntime.goexit\n\truntime/asm_amd64.s:1594\n",
    "read tcp: i/o timeout",
  ],
  [
    "a full volume with a restic trace",
    "write /r/locks/1: no space left on device\nmain.main\nunable to create lock in backend",
    "write /r/locks/1: no space left on device",
  ],
  [
    "restic interrupted during a retry",
    "Save(<lock/1>) returned error, retrying after 1s: Access Denied.\nsignal interrupt received, cleaning up",
    "the object store denied access. Correct the access key, or allow it to list, read, write and delete objects in the bucket",
  ],
  [
    "a message that contains a file location",
    "cannot open /x.rb:9 in `mode': no",
    "cannot open /x.rb:9 in `mode': no",
  ],
];

const hostKeyChanged = `@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @
The fingerprint for the ED25519 key sent by the remote host is
SHA256:a+b/c.
Host key verification failed.`;
const aptFailure =
  "+ apt-get install one\nE: Sub-process /usr/bin/dpkg returned an error code (1)\n";

/** Errors of SSH and package managers on a host, with the expected cause or hint. */
const hostErrors: readonly (readonly [written: string, told: string])[] = [
  [
    hostKeyChanged,
    "SSH host key has changed to SHA256:a+b/c. If the host was reinstalled, set its `sshHostKey`",
  ],
  ["Host key verification failed.", "Set its `sshHostKey`"],
  ["WARNING: it has expired.\nPassword change required but no TTY available.", "Run `chage -d $("],
  ['Please login as the user "ubuntu" rather than the user "root".', "login.user` to ubuntu"],
  ["sudo: a password is required", "has no passwordless sudo on the host"],
  ["sudo: interactive authentication is required", "has no passwordless sudo on the host"],
  ["zstd: error 70 : No space left on device\nmore\nfailed 1", "No space left on device"],
  [`${aptFailure}+ apt-get update\nE: first\nE: second\nN: more`, "first"],
  [
    "+ dpkg --configure -a\nSetting up x (1) ...\nno such user\ndpkg: error processing package x (--configure):\n x\nE: Sub-process",
    "x: no such user",
  ],
  [
    "+ dnf install x\nError: \n Problem: conflicting requests\n  - nothing provides y\n",
    "Problem: co",
  ],
  [
    "bash: line 1: rsync: command not found\nrsync: connection unexpectedly closed\nrsync error: remote command not found (code 127)",
    "rsync: command not found",
  ],
  [
    "+ dnf install x\nError: Failed to download metadata for repo 'vendor'\nError: Unable to find a match: x\n",
    "Unable to find a match: x",
  ],
  ["+ apt-get install x\nE: no\nfailed: /boot has only 3 MB free\n", "/boot has only 3 MB free"],
];

describe("Failure cause extraction", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "jq");

  it("adds a hint to errors from a host", async () => {
    const input = JSON.stringify(hostErrors.map(([output]) => output));
    const { stdout, stderr } = await scripts.script(readers.Ruby, input);
    const lines = stdout.split("\n");
    for (const [index, [output, expected]] of hostErrors.entries()) {
      expect(lines[index], output + stderr).to.contain(expected);
    }
  });

  for (const [reader, script] of Object.entries(readers)) {
    it(`returns the cause in one line in ${reader}`, async () => {
      const input = JSON.stringify(outputs.map(([, output]) => output));
      const { stdout, stderr } = await scripts.script(script, input);
      const lines = stdout.split("\n");
      const found = outputs.map(([name], index) => `${name}: ${lines[index] ?? stderr}`);
      expect(found).to.deep.equal(outputs.map(([name, , expected]) => `${name}: ${expected}`));
    });
  }

  const onecfgFailures = [
    [
      "a line that can't be applied",
      "INFO  : Patched\nERROR : Modifications not saved due to 1 unapplied changes!\n",
      "Modifications not saved due to 1 unapplied changes",
    ],
    [
      "a crash with an uninformative last line",
      "ANY   : Backup stored\nFATAL : FAILED - undefined method `create'\n\n  aug = x.create(\n       ^^^^^^\n",
      "undefined method `create'",
    ],
    [
      "an error from another command",
      "bash: onecfg: command not found\n",
      "bash: onecfg: command not found",
    ],
  ] as const;

  for (const [name, output, expected] of onecfgFailures) {
    it(`returns the cause of an onecfg failure in one line: ${name}`, async () => {
      const script = ". $LIBRARY/load configuration/onecfg; cat >onecfg.log; get_onecfg_error";
      const { stdout } = await scripts.script(script, output);
      expect(stdout).to.equal(`${expected}\n`);
    });
  }
});
