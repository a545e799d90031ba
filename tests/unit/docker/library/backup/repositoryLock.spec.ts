import { expect } from "chai";
import { BackupScripts } from "../../../../support/backups/backupScripts";

describe("A backup while another front-end locks the repository", function () {
  this.timeout(100_000);
  const scripts = new BackupScripts();

  before(async () => {
    const { code, stderr } = await scripts.runEntrypoint("backup");
    expect(code, stderr).to.equal(0);
  });

  /**
   * Runs a script while the restic process $pid holds an exclusive lock. The process blocks on an index file until
   * descriptor 9 is closed.
   */
  const runWhileLocked = (text: string, variables?: Readonly<Record<string, string>>) =>
    scripts.run(
      `await() { # CONDITION PROCESS LOG
        until eval "$1"; do
          kill -0 "$2" || { cat "$3" >&2; exit 9; }
          sleep 0.1
        done
      }
      index=$(printf '%s\n' "$OPENNEBULA_BACKUP_REPOSITORY"/index/* | head -n 1)
      mv "$index" /tmp/index && mkfifo "$index" && exec 9<>"$index"
      export RESTIC_PASSWORD=a-password-of-the-repository
      RESTIC_CACHE_DIR=/tmp/other restic -q -r "$OPENNEBULA_BACKUP_REPOSITORY" check 9<&- &>/tmp/checked &
      pid=$!
      # Until restic starts, its process is a fork of this shell and also has the file open.
      await 'compgen -G "$OPENNEBULA_BACKUP_REPOSITORY/locks/*" && readlink /proc/$pid/fd/* | grep -xF "$index"' $pid /tmp/checked >/dev/null
      mv -f /tmp/index "$index"
      code=0
      { ${text}
      } || code=$?
      exec 9<&-
      wait $pid || true
      exit $code`,
      variables,
      90,
    );

  it("reports the lock holder, still restores, and doesn't report the backup as corrupt", async () => {
    const { code, stdout, stderr } = await runWhileLocked(`
      ! ROLE=backup bash "$LIBRARY/roles/backup" || exit 9
      (. "$LIBRARY/load" backup/restoring; fetch_set /tmp/restored)
      ROLE=backup-verify bash "$LIBRARY/roles/backup-verify"`);
    expect(code, stderr).to.equal(75);
    expect(stderr).to.match(
      /^backup: .*: it is locked by PID \d+ on .+ by .+ since 20.+; if that process was killed, the lock expires/m,
    );
    expect(stderr).to.contain("is temporarily unreadable: it is locked by PID");
    expect(stdout).not.to.contain("verifyError");
  });

  for (const [title, release] of [
    ["waits until the lock is released", "exec 9<&-"],
    ["removes the lock of a killed process", "kill -KILL $pid"],
  ] as const) {
    it(title, async () => {
      const { code, stderr } = await runWhileLocked(
        `mkdir /tmp/job
        TMPDIR=/tmp/job ROLE=backup bash "$LIBRARY/roles/backup" 9<&- 2>/tmp/said &
        await 'grep -q waiting /tmp/said' $! /tmp/said
        ${release}
        wait $! || code=$?
        cat /tmp/said >&2
        (exit $code)`,
        { OPENNEBULA_LOCK_SECONDS: "60" },
      );
      expect(code, stderr).to.equal(0);
      expect(stderr).to.contain("the repository is locked: waiting");
    });
  }
});
