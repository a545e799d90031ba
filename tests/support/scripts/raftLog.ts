import { deflateSync } from "node:zlib";

/** The columns of the table that stores OpenNebula's Raft log. */
export const raftLogColumns =
  "(log_index BIGINT UNSIGNED PRIMARY KEY, term INTEGER, sqlcmd MEDIUMTEXT, " +
  "timestamp INTEGER, fed_index BIGINT UNSIGNED, applied BOOLEAN)";

/** Encodes SQL as oned stores it in the Raft log. */
export const encodeRaftSql = (sql: string): string => deflateSync(sql).toString("base64");
