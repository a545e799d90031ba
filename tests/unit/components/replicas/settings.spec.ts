import { describeValidation } from "../../../support/validation/problems";

const storage = { datastores: { accessMode: "ReadWriteMany" } };
const server = { host: "db.example.net", existingSecret: "login" };

describeValidation("the number of replicas", (replicas) => ({ storage, ...replicas }), {
  valid: [{}, { replicas: 3 }, { replicas: 5 }],
  invalid: [2, 4, 0, 7, -1, 1.5].map((replicas) => [{ replicas }, "Invalid", "replicas"] as const),
});

describeValidation("settings with three replicas", (args) => ({ replicas: 3, storage, ...args }), {
  valid: [
    { database: server },
    { database: { ...server, name: "n".repeat(62) } },
    { database: { bundled: {} } },
  ],
  invalid: [
    [{ storage: { ...storage, existingClaim: "mine" } }, "Conflict", "storage.existingClaim"],
    [{ storage: {} }, "Required", "storage.datastores"],
    [{ storage: { datastores: {} } }, "Conflict", "storage.datastores.accessMode"],
    [{ database: { ...server, name: "n".repeat(63) } }, "Conflict", "database.name"],
    [{ hostname: "node1", expose: { hostNetwork: true } }, "Conflict", "expose.hostNetwork"],
    [{ hostname: "auto" }, "Conflict", "hostname"],
    [{ monitorAddress: "auto" }, "Conflict", "monitorAddress"],
  ],
});

describeValidation("Raft elections", (raft) => ({ raft }), {
  invalid: [
    [{ electionTimeoutMilliseconds: 500 }, "Invalid", "raft.electionTimeoutMilliseconds"],
    [{ electionStaggerMilliseconds: -1 }, "Invalid", "raft.electionStaggerMilliseconds"],
  ],
});
