import { expect } from "chai";
import { BackupScripts } from "../../support/backupScripts";

const former = "a-former-password";
const next = "the-next-password";

describe("Another password of a repository", function () {
  this.timeout(100_000);
  const scripts = new BackupScripts();

  /** Opens the repository as each backup does, and returns what is said of it. With WORDS, the Job is killed right after this command of restic. */
  async function open(words?: string): Promise<string> {
    const killer = `"$(type -ap restic | sed -n 2p)" "$@"; code=$?; [[ " $* " != *" ${words ?? "nothing"} "* ]] || kill -KILL $PPID; exit $code`;
    const { code, stdout, stderr } = await scripts.run(`mkdir /tmp/bin
      printf '#!/bin/bash\n%s\n' '${killer}' >/tmp/bin/restic && chmod +x /tmp/bin/restic
      PATH=/tmp/bin:$PATH ruby "$LIBRARY/backup/main.rb" open`);
    expect(code === 0, stdout + stderr).to.equal(words === undefined);
    return stderr;
  }

  const opens = async (password: string): Promise<boolean> =>
    (await scripts.restic("cat config --no-lock || true", password)) !== "";

  it("is added by the former one, which stays valid until it isn't given any more, wherever a Job is killed", async () => {
    scripts.write("password", former);
    await open();
    scripts.write("password", next);
    scripts.write("former-password", former);
    await open("key add");
    expect(await open()).to.equal("");
    expect([await opens(next), await opens(former)]).to.deep.equal([true, true]);
    scripts.write("former-password");
    await open("key remove");
    expect(await open()).to.equal("");
    expect([await opens(next), await opens(former)]).to.deep.equal([true, false]);
  });

  const [short, long] = ["0a1b2c3d", "0a1b2c3d".padEnd(64, "0")];
  for (const [what, followed, listed, removed] of [
    ["of 8 digits, as restic wrote it up to 0.16", short, long, `key remove ${long}\n`],
    ["of 64 digits, as restic writes it since 0.17", long, short, `key remove ${short}\n`],
    ["that is another front-end's", short, "4d5e6f70", ""],
  ] as const) {
    it(`finds the former one's key by an identity ${what}`, async () => {
      const current = { current: true, id: "99999999", userName: `replaces-${followed}` };
      const keys = JSON.stringify([current, { current: false, id: listed, userName: "one" }]);
      const { stdout, stderr } = await scripts.run(`mkdir /tmp/bin
        echo '[[ " $* " == *" list "* ]] && echo "$KEYS" || echo "\${@: -3}" >>/tmp/asked' >/tmp/bin/restic
        sed -i '1i #!/bin/bash' /tmp/bin/restic && chmod +x /tmp/bin/restic && touch /tmp/asked
        KEYS='${keys}' PATH=/tmp/bin:$PATH ruby "$LIBRARY/backup/main.rb" open
        cat /tmp/asked`);
      expect(stdout, stderr).to.equal(removed);
    });
  }
});
