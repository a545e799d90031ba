import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * One of three replicas. Upper-case variables describe its situation, and each step that would change
 * a database only prints its name and arguments.
 */
const prelude = `
  export OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless OPENNEBULA_POD=one-0
  . <(sed '/^trap /,$d' $LIBRARY/raft/join-zone)
  mkdir -p $RAFT_RUN $HOME/.opennebula-kubernetes
  for step in catch_up truncate_raft_log write_marker copy_longest_log install_copy apply_log \\
    create_next_epoch create_zone record_epoch; do
    eval "$step() { echo $step \\"\\$@\\"; }"
  done
  HAS_LEADER=true PEERS_RUN=true HAS_DATABASE=true RESTORES=false SCALES=false DOWNLOADS=true
  LOG_TAIL='7 2 1' PEER_MARKERS=(none none) PEER_POSITIONS=('' '')
  sleep() { :; }
  find_leader() { $HAS_LEADER && echo 1 9 3 8; }
  get_raft_status() { $PEERS_RUN; }
  has_database() { $HAS_DATABASE; }
  is_restore_requested() { $RESTORES; }
  has_other_servers() { $SCALES; }
  download_database() { $DOWNLOADS && echo download_database $1; }
  count_unapplied() { $HAS_DATABASE; }
  has_skipped_record() { false; }
  run_in_replica() { :; }
  list_log_tail() { echo -e "$LOG_TAIL"; }
  get_last_record() { echo 2 7; }
  compare_log() { [[ -n $VERDICT ]] && echo $VERDICT; }
  read_peer_marker() { echo \${PEER_MARKERS[$1 - 1]}; }
  get_standby_position() { echo \${PEER_POSITIONS[$1 - 1]}; }
`;

type Case = readonly [title: string, situation: string, steps: string];

describe("A replica that joins its zone", () => {
  const scripts = ScriptSandbox.forSuite();

  function testCases(command: string, cases: readonly Case[]): void {
    for (const [title, situation, steps] of cases) {
      it(title, async () => {
        const { stdout, stderr } = await scripts.script(`${prelude}${situation}\n${command}`);
        expect(stdout.trim().split("\n").join(", "), stderr).to.equal(steps);
      });
    }
  }

  describe("with a log to compare", () => {
    const unapplied = String.raw`LOG_TAIL='7 2 1\n8 2 0'`;
    testCases("if is_consistent 12ab; then echo starts; else echo waits; fi", [
      ["catches up with a matching log", "VERDICT=same", "catch_up 1 8, starts"],
      [
        "truncates uncommitted records",
        "VERDICT='cut 8'",
        "truncate_raft_log 8, catch_up 1 8, starts",
      ],
      ["waits if the truncation fails", "VERDICT='cut 8'; truncate_raft_log() { false; }", "waits"],
      ["gives up a conflicting log", "VERDICT=other", "write_marker diverged 12ab, waits"],
      ["gives up a log with a gap", "VERDICT=purged", "write_marker diverged 12ab, waits"],
      ["keeps its log if the comparison fails", "VERDICT=", "starts"],
      ["keeps unapplied records from an outdated leader", `VERDICT=later ${unapplied}`, "waits"],
      ["awaits an election with unapplied records", `HAS_LEADER=false ${unapplied}`, "waits"],
      [
        "copies the longest log without a leader",
        "HAS_LEADER=false",
        "copy_longest_log 7 2 1, starts",
      ],
    ]);
  });

  describe("without an epoch in the ConfigMap", () => {
    const joined = "echo joined 12ab >$MARKER";
    const onePeer = "PEER_MARKERS=('joined 12ab' none)";
    const bothPeers = "PEER_MARKERS=('joined 12ab' 'joined 12ab')";
    testCases("initialize_epoch || echo waits", [
      ["creates a zone on new volumes", "HAS_DATABASE=false", "create_zone"],
      ["waits for an unreachable pod", "read_peer_marker() { false; }", "waits"],
      ["resumes an interrupted creation", "echo seed 12ab >$MARKER", "record_epoch 12ab"],
      ["continues its zone with a quorum", `${joined}; ${onePeer}`, "record_epoch 12ab"],
      ["doesn't continue its zone alone", joined, "waits"],
      ["seeds a zone from a standalone database", bothPeers, "create_zone"],
      [
        "follows the quorum after a partial copy",
        `echo copying - >$MARKER; ${bothPeers}`,
        "record_epoch 12ab",
      ],
      ["doesn't follow a minority", `HAS_DATABASE=false ${onePeer}`, "waits"],
    ]);
  });

  describe("during a rebuild", () => {
    const rebuilds = "apply_log, create_next_epoch 12ab, waits";
    const older = "PEER_POSITIONS=('12ab 1 9' '')";
    const newer = "PEER_POSITIONS=('12ab 2 9' '12ab 3 1')";
    const command = `
      echo joined 12ab >$MARKER
      check_database() { usable=no; }
      if try_keep_database 12ab 12ab; then echo starts; else echo waits; fi`;
    testCases(command, [
      ["keeps a usable database while the zone runs", "usable=yes", "starts"],
      ["rebuilds once the zone has stopped", `usable=yes PEERS_RUN=false ${older}`, rebuilds],
      ["leaves the rebuild to the first pod", `OPENNEBULA_POD=one-2 ${older}`, "waits"],
      ["ignores replicas of another epoch", "PEER_POSITIONS=('34cd 5 5' '')", "waits"],
      ["needs all replicas for scaling", `SCALES=true ${older}`, "waits"],
      ["first copies the newest database", newer, "download_database 2, install_copy 12ab, waits"],
      ["keeps its database if the download fails", `DOWNLOADS=false ${newer}`, "waits"],
      ["resumes with its own database", `echo 12ab >$REBUILDING; ${newer}`, rebuilds],
      [
        "restores a backup without a log",
        "RESTORES=true HAS_DATABASE=false",
        "create_next_epoch 12ab, waits",
      ],
    ]);
  });
});
