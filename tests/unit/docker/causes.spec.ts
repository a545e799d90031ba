import { expect } from "chai";
import { Library } from "../../support/library";

/** How a role tells a failure in one line, in Bash and in Ruby; the texts are on stdin, as a list of JSON. */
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

/** What a command wrote, and what is to be told of it. */
const texts: readonly (readonly [what: string, written: string, told: string])[] = [
  ["a trace", `${at}${boom}${from}`, boom],
  ["a trace of one line", `${at}${boom}`, boom],
  [
    "a trace of Ruby 3.4",
    `/x.rb:9:in 'Integer#+': ${coerced}\n\tfrom /x.rb:9:in '<main>'`,
    coerced,
  ],
  ["a name in quotes", `${at}${noMethod}${from}`, noMethod],
  ["a gem that is missing", `${requiring}${noGem}${from}`, noGem],
  ["a colon in the cause", `${at}a: b: c (ArgumentError)${from}`, "a: b: c (ArgumentError)"],
  ["a cause of several lines", `${at}${boom}\nsecond${from}`, boom],
  [
    "a cause that has a cause",
    `${at}${boom}${from}\n/x.rb:1:in \`x': inner (IOError)${from}`,
    boom,
  ],
  ["a warning before a trace", `/x.rb:7: warning: obsolete\n${at}${boom}${from}`, boom],
  ["words before a trace", `connecting\n${at}${boom}${from}`, boom],
  ["words alone", "Error getting host [9].", "Error getting host [9]."],
  ["several lines of words", "connecting\nPermission denied.\n\n", "Permission denied."],
  [
    "an error of Node",
    "/x.js:3\n  throw e;\n\nError: Cannot find module 'x'\n    at x (x.js:3:1)\n\nNode.js v18.20.4",
    "Error: Cannot find module 'x'",
  ],
  ["a question of restic", "Fatal: wrong password\nIs there a repository?", "wrong password"],
  [
    "an error above a trace in Go",
    "read tcp: i/o timeout\ngithub.com/restic/restic/internal/backend/s3.Open\n\tgithub.com/restic/s3.go:100\nruntime.goexit\n\truntime/asm_amd64.s:1594\n",
    "read tcp: i/o timeout",
  ],
  [
    "a full volume, for which restic has a trace",
    "write /r/locks/1: no space left on device\nmain.main\nunable to create lock in backend",
    "write /r/locks/1: no space left on device",
  ],
  [
    "a restic that was ended while it tried again",
    "Save(<lock/1>) returned error, retrying after 1s: Access Denied.\nsignal interrupt received, cleaning up",
    "the store refuses this key; correct it, or allow it to list, read, write and delete objects of the bucket",
  ],
  ["words with a place", "cannot open /x.rb:9 in `mode': no", "cannot open /x.rb:9 in `mode': no"],
];

const changed = `@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @
The fingerprint for the ED25519 key sent by the remote host is
SHA256:a+b/c.
Host key verification failed.`;
const pair = "+ apt-get install one\nE: Sub-process /usr/bin/dpkg returned an error code (1)\n";

/** What SSH and package managers answer on a hypervisor, and what to do about it. */
const answers: readonly (readonly [written: string, told: string])[] = [
  [
    changed,
    "SSH host key has changed to SHA256:a+b/c; if it was reinstalled, set its `sshHostKey`",
  ],
  ["Host key verification failed.", "set its `sshHostKey`"],
  ["WARNING: it has expired.\nPassword change required but no TTY available.", "run `chage -d $("],
  ['Please login as the user "ubuntu" rather than the user "root".', "login.user` to ubuntu"],
  ["sudo: a password is required", "may not use sudo there without a password"],
  ["sudo: interactive authentication is required", "may not use sudo there without a password"],
  ["zstd: error 70 : No space left on device\nmore\nfailed 1", "No space left on device"],
  [`${pair}+ apt-get update\nE: first\nE: second\nN: more`, "first"],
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

describe("The reason of a failure", () => {
  const scripts = Library.forChapter("ruby", "jq");

  it("is told with what to do, where a hypervisor only says what is wrong", async () => {
    const input = JSON.stringify(answers.map(([written]) => written));
    const { stdout, stderr } = await scripts.script(readers.Ruby, input);
    const lines = stdout.split("\n");
    for (const [index, [written, told]] of answers.entries()) {
      expect(lines[index], written + stderr).to.contain(told);
    }
  });

  for (const [reader, script] of Object.entries(readers)) {
    it(`is told in one line, in ${reader}`, async () => {
      const input = JSON.stringify(texts.map(([, written]) => written));
      const { stdout, stderr } = await scripts.script(script, input);
      const lines = stdout.split("\n");
      const found = texts.map(([what], index) => `${what}: ${lines[index] ?? stderr}`);
      expect(found).to.deep.equal(texts.map(([what, , told]) => `${what}: ${told}`));
    });
  }

  const refusals = [
    [
      "a line that can't be applied",
      "INFO  : Patched\nERROR : Modifications not saved due to 1 unapplied changes!\n",
      "Modifications not saved due to 1 unapplied changes",
    ],
    [
      "a crash, whose last line tells nothing",
      "ANY   : Backup stored\nFATAL : FAILED - undefined method `create'\n\n  aug = x.create(\n       ^^^^^^\n",
      "undefined method `create'",
    ],
    [
      "another command's words",
      "bash: onecfg: command not found\n",
      "bash: onecfg: command not found",
    ],
  ] as const;

  for (const [what, written, told] of refusals) {
    it(`is told of onecfg in one line: ${what}`, async () => {
      const script = ". $LIBRARY/load configuration/onecfg; cat >onecfg.log; refusal";
      const { stdout } = await scripts.script(script, written);
      expect(stdout).to.equal(`${told}\n`);
    });
  }
});
