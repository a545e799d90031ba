import { expect } from "chai";
import { BackupScripts } from "../../../../support/backups/backupScripts";

const previous = "a-former-password";
const next = "the-next-password";

describe("Repository password rotation", function () {
  this.timeout(100_000);
  const scripts = new BackupScripts();

  /**
   * Opens the repository as every backup does, and returns stderr. The Job is killed right after the restic command
   * `killAfter`.
   */
  async function open(killAfter?: string): Promise<string> {
    const killer = `"$(type -ap restic | sed -n 2p)" "$@"; code=$?; [[ " $* " != *" ${killAfter ?? "nothing"} "* ]] || kill -KILL $PPID; exit $code`;
    const { code, stdout, stderr } = await scripts.run(`mkdir /tmp/bin
      printf '#!/bin/bash\n%s\n' '${killer}' >/tmp/bin/restic && chmod +x /tmp/bin/restic
      PATH=/tmp/bin:$PATH ruby "$LIBRARY/backup/main.rb" open`);
    expect(code === 0, stdout + stderr).to.equal(killAfter === undefined);
    return stderr;
  }

  const opens = async (password: string): Promise<boolean> =>
    (await scripts.restic("cat config --no-lock || true", password)) !== "";

  it("adds the new password and keeps the previous password valid until it is unset, even if a Job is killed", async () => {
    scripts.writeSecret("password", previous);
    await open();
    scripts.writeSecret("password", next);
    scripts.writeSecret("former-password", previous);
    await open("key add");
    expect(await open()).to.equal("");
    expect([await opens(next), await opens(previous)]).to.deep.equal([true, true]);
    scripts.writeSecret("former-password");
    await open("key remove");
    expect(await open()).to.equal("");
    expect([await opens(next), await opens(previous)]).to.deep.equal([true, false]);
  });

  const [short, long] = ["0a1b2c3d", "0a1b2c3d".padEnd(64, "0")];
  for (const [format, replaced, listed, removed] of [
    ["of 8 digits (restic 0.16 and earlier)", short, long, `key remove ${long}\n`],
    ["of 64 digits (restic 0.17 and later)", long, short, `key remove ${short}\n`],
    ["and ignores the key of another front-end", short, "4d5e6f70", ""],
  ] as const) {
    it(`looks up the previous password's key by an ID ${format}`, async () => {
      const current = { current: true, id: "99999999", userName: `replaces-${replaced}` };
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
