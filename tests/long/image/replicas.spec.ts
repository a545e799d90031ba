import { expect } from "chai";
import { buildReplicaEnvironment, usePod } from "../../image/support/suiteHooks";
import { eventually } from "../../support/util/eventually";

const [first, second] = [buildReplicaEnvironment(0), buildReplicaEnvironment(1)];

describe("replica of a highly available front-end", () => {
  const pod = usePod();

  before(() => pod.complete("prepare", second));

  it("derives its Raft server ID and timeouts from its ordinal", async () => {
    const configuration = await pod.read("etc/oned.conf");
    expect(configuration).to.match(/SERVER_ID\s*=\s*"?1"?,?$/m);
    expect(configuration).to.match(/ELECTION_TIMEOUT_MS\s*=\s*"?3100"?\b/);
    expect(configuration).to.match(/XMLRPC_TIMEOUT_MS\s*=\s*"?300"?\b/);
    expect(
      configuration,
      "blocked client calls can't use up the connections that replicas need",
    ).to.match(/^MAX_CONN\s*=\s*"?400"?$/m);
    await pod.complete("prepare", buildReplicaEnvironment(2));
    const thirdConfiguration = await pod.read("etc/oned.conf");
    expect(
      thirdConfiguration,
      "the third replica allows for the second replica's election",
    ).to.match(/ELECTION_TIMEOUT_MS\s*=\s*"?4000"?\b/);
    expect(
      thirdConfiguration,
      "candidates with equal timeouts keep invalidating each other's terms",
    ).to.match(/XMLRPC_TIMEOUT_MS\s*=\s*"?600"?\b/);
    await pod.complete("prepare");
    expect(await pod.read("etc/oned.conf")).not.to.match(/SERVER_ID\s*=\s*"?1"?,?$/m);
    await pod.complete("prepare", second);
  });

  it("waits for the other replicas instead of initializing a separate zone", async () => {
    const oned = await pod.start("oned", second, "no");
    await eventually("oned waits for the ConfigMap", async () =>
      (await oned.log()).includes("waiting for the raft container to read the ConfigMap"),
    );
    await pod.asRoot("install -d -o 9869 /pod/run/one/raft && : >/pod/run/one/raft/epoch");
    await eventually("oned waits for the first pod", async () =>
      (await oned.log()).includes("standing by until one-0 has started"),
    );
    expect(await pod.asRoot("ls /pod/data/home/one.db 2>&1 || true")).to.contain("No such file");
    await oned.kill();
  });

  it("runs an auxiliary service only while it is the leader", async () => {
    const isHealthy = async (): Promise<boolean> => guacd.isHealthy("guacd");
    const guacd = await pod.start("guacd", second, "no");
    expect(await isHealthy(), "an idle service on a follower is healthy").to.equal(true);
    expect((await guacd.run("nc", "-z", "127.0.0.1", "4823")).code).not.to.equal(0);
    await pod.asRoot(": >/pod/run/one/public/leader");
    await eventually("guacd listens", async () => {
      return (await guacd.run("nc", "-z", "127.0.0.1", "4823")).code === 0;
    });
    await pod.asRoot("rm /pod/run/one/public/leader");
    await eventually("guacd has stopped", async () => {
      return (await guacd.run("nc", "-z", "127.0.0.1", "4823")).code !== 0;
    });
    expect(await guacd.stop()).to.equal(0);
  });
});

describe("front-end that was scaled down to one replica", () => {
  const pod = usePod();

  before(async () => {
    await (await pod.boot()).stop();
    const table = "logdb (log_index INTEGER, timestamp INTEGER, applied TEXT, sqlcmd TEXT)";
    await pod.asRoot(`sqlite3 /pod/data/home/one.db "CREATE TABLE IF NOT EXISTS ${table}"`);
    await pod.asRoot("echo 'joined 12ab' >/pod/data/home/.opennebula-kubernetes/raft");
  });

  it("doesn't start unless its database is marked as complete", async () => {
    await pod.complete("prepare");
    expect(await pod.expectFailure("oned")).to.match(
      /this database is one of several replicas .* Set replicas back/,
    );
  });

  it("starts if its database is marked as complete, and removes the Raft marker files", async () => {
    const stateDirectory = "/pod/data/home/.opennebula-kubernetes";
    await pod.asRoot(
      `echo 12ab >${stateDirectory}/raft-complete && chown 9869 ${stateDirectory}/raft*`,
    );
    const oned = await pod.boot();
    expect(await pod.asRoot(`ls ${stateDirectory}`)).not.to.match(/^raft(-complete)?$/m);
    await oned.stop();
  });
});

describe("database upgrade with several replicas", () => {
  const pod = usePod();
  const runDirectory = "/pod/run/one/raft";
  const stateDirectory = "/pod/data/home/.opennebula-kubernetes";

  before(async () => {
    await (await pod.boot()).stop();
    await pod.asRoot(
      `echo 'joined 12ab' >${stateDirectory}/raft && chown 9869 ${stateDirectory}/raft`,
    );
    await pod.complete("prepare", second);
    const downgrade = "UPDATE local_db_versioning SET version = '7.2.0'";
    await pod.asRoot(`sqlite3 /pod/data/home/one.db "${downgrade}"`);
    await pod.asRoot(`install -d -o 9869 ${runDirectory} && echo 12ab >${runDirectory}/epoch`);
  });

  const queryVersion =
    "sqlite3 /pod/data/home/one.db 'SELECT MAX(version) FROM local_db_versioning'";

  it("keeps other replicas ready and on standby until the first pod has upgraded", async () => {
    const oned = await pod.start("oned", second, "no");
    await eventually("oned stands by", async () =>
      (await oned.log()).includes("standing by: one-0 will update the database of all replicas"),
    );
    for (const check of ["member-started", "member", "member-lives"]) {
      expect(await oned.isHealthy(check), check).to.equal(true);
    }
    expect(await pod.asRoot(`cat ${runDirectory}/anew-wanted`)).to.equal("12ab\n");
    expect(await pod.asRoot(queryVersion)).to.equal("7.2.0\n");
    await oned.kill();
  });

  it("doesn't start in the first pod until enough replicas stand by", async () => {
    const oned = await pod.start("oned", first, "no");
    await eventually("oned waits for the other pods", async () =>
      (await oned.log()).includes("waiting until enough pods are on standby"),
    );
    expect(await oned.isHealthy("member")).to.equal(false);
    expect(await pod.asRoot(queryVersion)).to.equal("7.2.0\n");
    await oned.kill();
  });

  it("resumes in the first pod after an interrupted start", async () => {
    await pod.asRoot(
      `echo 12ab >${stateDirectory}/raft-anew && chown 9869 ${stateDirectory}/raft-anew`,
    );
    const oned = await pod.start("oned", first, "no");
    const hasRequested = async (): Promise<boolean> =>
      / 12ab$/m.test(await pod.asRoot(`cat ${runDirectory}/record 2>/dev/null || true`));
    // This includes the schema upgrade and a start of oned.
    await eventually("oned requests a new epoch", hasRequested, 180);
    expect(await pod.asRoot(queryVersion)).to.equal("7.4.0\n");
    const [epoch = ""] = (await pod.asRoot(`cat ${runDirectory}/record`)).split(" ");
    expect(await pod.asRoot(`cat ${stateDirectory}/raft`)).to.equal(`seed ${epoch}\n`);
    await oned.kill();
  });
});
