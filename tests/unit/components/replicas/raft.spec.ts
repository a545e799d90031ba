import { itJudges } from "../../../support/ruleTable";

const storage = { datastores: { accessMode: "ReadWriteMany" } };
const server = { host: "db.example.net", existingSecret: "login" };
const ofOnePod = (property: string): string => `${property}: with replicas: 3, it `;
const isEven = "is an even number, and survives no more losses than";

itJudges("number of replicas", (replicas) => ({ storage, ...replicas }), {
  allowed: [{}, { replicas: 3 }, { replicas: 5 }],
  refused: [
    [{ replicas: 2 }, `replicas: 2 ${isEven} 1, since more than half must be there; give 1 or 3.`],
    [{ replicas: 4 }, "give 3 or 5."],
    ...[0, 7, -1, 1.5].map(
      (replicas) => [{ replicas }, "is not a number of replicas; give 1, 3 or 5."] as const,
    ),
  ],
});

itJudges("front-end of several replicas", (args) => ({ replicas: 3, storage, ...args }), {
  allowed: [
    { database: server },
    { database: { ...server, name: "n".repeat(62) } },
    { database: { bundled: {} } },
  ],
  refused: [
    [{ storage: { ...storage, existingClaim: "mine" } }, ofOnePod("storage.existingClaim")],
    [{ storage: {} }, ofOnePod("storage.datastores")],
    [{ storage: { datastores: {} } }, ofOnePod("storage.datastores.accessMode")],
    [{ database: { ...server, name: "n".repeat(63) } }, ofOnePod("database.name")],
    [{ hostname: "node1", expose: { hostNetwork: true } }, ofOnePod("expose.hostNetwork")],
    [{ hostname: "auto" }, ofOnePod("hostname")],
    [{ monitorAddress: "auto" }, ofOnePod("monitorAddress")],
  ],
});

itJudges("election of a leader", (raft) => ({ raft }), {
  refused: [
    [
      { electionTimeoutMilliseconds: 500 },
      "raft.electionTimeoutMilliseconds: 500 is not a time-out; give a whole number of milliseconds from 1000 to 60000.",
    ],
    [
      { electionStaggerMilliseconds: -1 },
      "raft.electionStaggerMilliseconds: -1 is not a time; give a whole number of milliseconds from 0 to 10000.",
    ],
  ],
});
