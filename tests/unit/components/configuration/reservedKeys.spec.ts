import { expect } from "chai";
import { checkReservedKey } from "../../../../components/configuration/reservedKeys";

const [oned, monitord] = ["/etc/one/oned.conf", "/etc/one/monitord.conf"];
const [flow, gate] = ["/etc/one/oneflow-server.conf", "/etc/one/onegate-server.conf"];
const [fireedge, hem] = ["/etc/one/fireedge-server.conf", "/etc/one/onehem-server.conf"];
const network = "/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf";
const ldap = "/etc/one/auth/ldap_auth.conf";

/** Reserved keys, grouped by a fragment of their violation. */
const reserved: readonly (readonly [file: string, words: string, paths: readonly string[]])[] = [
  [oned, "Use `hostname`.", ["HOSTNAME", "hostname", "/HOSTNAME", '"HOSTNAME"']],
  [oned, "Use `onegateEndpoint`.", ["ONEGATE_ENDPOINT"]],
  [oned, "Use `database`.", ["DB", "DB/BACKEND", "db/Passwd", "/DB//DB_NAME"]],
  [monitord, "Use `monitorAddress`.", ["NETWORK/MONITOR_ADDRESS", "network/monitor_address"]],
  [monitord, "Use `monitorPort`.", ["NETWORK/PORT", "/NETWORK/PORT/"]],
  [monitord, "Use `encryptMonitoring`.", ["NETWORK/PUBKEY", "NETWORK/PRIKEY"]],
  [network, "Use `tproxy`.", [":tproxy", "tproxy", ":tproxy/0/:remote_addr"]],
  [oned, "is reserved", ["PORT", "port", '"PORT"', "GRPC_PORT", "LISTEN_ADDRESS"]],
  [oned, "is reserved", ["GRPC_LISTEN_ADDRESS", "LOG/SYSTEM", "log/system", "DATASTORE_LOCATION"]],
  [oned, "is reserved", ["DB/ENCODING", "FEDERATION/SERVER_ID", "HM_MAD", "HM_MAD/ARGUMENTS"]],
  [oned, "is reserved", ['IM_MAD/"monitord"/EXECUTABLE', "IM_MAD/ARGUMENTS"]],
  [monitord, "is reserved", ["NETWORK/ADDRESS", "LOG/SYSTEM", "log/system"]],
  [flow, "is reserved", [":host", ":port", "port", ":PORT", ":one_xmlrpc", ":log/:system"]],
  [gate, "is reserved", [":server/:port", ":server/:bind", ":host", ":port", ":oneflow_server"]],
  [fireedge, "is reserved", ["port", ":port", "host", "guacd/port", "guacd/host", "one_xmlrpc"]],
  [hem, "is reserved", [":subscriber_endpoint", ":replier_endpoint"]],
  ["/etc/one/guacd", "is reserved", ["OPTS"]],
  [monitord, "Its key NETWORK/MONITOR_ADDRESS ", ["NETWORK", "/network/"]],
  [oned, "Its key LOG/SYSTEM ", ["LOG"]],
  [oned, "Its key FEDERATION/SERVER_ID ", ["FEDERATION"]],
  [oned, "Its key IM_MAD/monitord/NAME ", ["IM_MAD", 'IM_MAD/"monitord"']],
  [flow, "Its key :log/:system ", [":log"]],
  [gate, "Its key :server/:bind ", [":server"]],
  [fireedge, "Its key guacd/host ", ["guacd", ":guacd"]],
];

const allowed: Readonly<Record<string, readonly string[]>> = {
  [oned]: [
    "LOG/DEBUG_LEVEL",
    "DB_X",
    ...["CONNECTIONS", "COMPARE_BINARY", "ERRORS_LIMIT", "TIMEOUT"].map((key) => `DB/${key}`),
    "HM_MAD/THREADS",
    "HOSTNAMES",
    "DEFAULT/HOSTNAME",
    "VNC_PORTS",
    ":tproxy_debug",
    'IM_MAD/"monitord"/THREADS',
    "AUTH_MAD/AUTHN",
    "RAFT/ELECTION_TIMEOUT_MS",
  ],
  [monitord]: ["NETWORK/THREADS", "LOG/DEBUG_LEVEL", "PROBES_PERIOD"],
  [flow]: [":log/:level", "HOSTNAME"],
  [gate]: [":ssl_server"],
  [fireedge]: ["session_expiration"],
  [network]: [":tproxy_debug"],
  [ldap]: ["server 1/:host", "server 1/:port"],
};

describe("reserved configuration keys", () => {
  for (const [file, fragment, paths] of reserved) {
    it(`are rejected in ${file}: ${paths.join(" ")}`, () => {
      for (const path of paths) {
        expect(checkReservedKey(file, path), path)
          .to.contain(`in ${file} `)
          .and.to.contain(fragment)
          .and.to.match(/\. (Use `\w+`|Remove it)\.$/);
      }
    });
  }

  it("don't include keys that only resemble them", () => {
    for (const [file, paths] of Object.entries(allowed)) {
      for (const path of paths) expect(checkReservedKey(file, path), path).to.equal(undefined);
    }
  });

  it("include the Raft timeouts if there are multiple replicas", () => {
    for (const path of ["RAFT/ELECTION_TIMEOUT_MS", "raft/XMLRPC_TIMEOUT_MS", "RAFT"]) {
      expect(checkReservedKey(oned, path, true)).to.match(/Use `raft\.election\w+Milliseconds`/);
    }
    expect(checkReservedKey(oned, "RAFT/LOG_RETENTION", true)).to.equal(undefined);
  });
});
