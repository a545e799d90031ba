import { expect } from "chai";
import { packageKeyViolation } from "../../../../components/configuration/packageKeys";

const [oned, monitord] = ["/etc/one/oned.conf", "/etc/one/monitord.conf"];
const [flow, gate] = ["/etc/one/oneflow-server.conf", "/etc/one/onegate-server.conf"];
const [fireedge, hem] = ["/etc/one/fireedge-server.conf", "/etc/one/onehem-server.conf"];
const network = "/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf";
const ldap = "/etc/one/auth/ldap_auth.conf";

/** Keys that are refused by the same words. */
const refused: readonly (readonly [file: string, words: string, paths: readonly string[]])[] = [
  [oned, "use `hostname`.", ["HOSTNAME", "hostname", "/HOSTNAME", '"HOSTNAME"']],
  [oned, "use `onegateEndpoint`.", ["ONEGATE_ENDPOINT"]],
  [oned, "use `database`.", ["DB", "DB/BACKEND", "db/Passwd", "/DB//NAME"]],
  [monitord, "use `monitorAddress`.", ["NETWORK/MONITOR_ADDRESS", "network/monitor_address"]],
  [monitord, "use `monitorPort`.", ["NETWORK/PORT", "/NETWORK/PORT/"]],
  [monitord, "use `encryptMonitoring`.", ["NETWORK/PUBKEY", "NETWORK/PRIKEY"]],
  [network, "use `tproxy`.", [":tproxy", "tproxy", ":tproxy/0/:remote_addr"]],
  [oned, "is fixed: ", ["PORT", "port", '"PORT"', "GRPC_PORT", "LISTEN_ADDRESS"]],
  [oned, "is fixed: ", ["GRPC_LISTEN_ADDRESS", "LOG/SYSTEM", "log/system", "DATASTORE_LOCATION"]],
  [oned, "is fixed: ", ["FEDERATION/SERVER_ID", "HM_MAD", "HM_MAD/ARGUMENTS"]],
  [oned, "is fixed: ", ['IM_MAD/"monitord"/EXECUTABLE', "IM_MAD/ARGUMENTS"]],
  [monitord, "is fixed: ", ["NETWORK/ADDRESS", "LOG/SYSTEM", "log/system"]],
  [flow, "is fixed: ", [":host", ":port", "port", ":PORT", ":one_xmlrpc", ":log/:system"]],
  [gate, "is fixed: ", [":server/:port", ":server/:bind", ":host", ":port", ":oneflow_server"]],
  [fireedge, "is fixed: ", ["port", ":port", "host", "guacd/port", "guacd/host", "one_xmlrpc"]],
  [hem, "is fixed: ", [":subscriber_endpoint", ":replier_endpoint"]],
  ["/etc/one/guacd", "is fixed: ", ["OPTS"]],
  [monitord, "whole block, and NETWORK/MONITOR_ADDRESS in it has", ["NETWORK", "/network/"]],
  [oned, "whole block, and LOG/SYSTEM in it is fixed", ["LOG"]],
  [oned, "whole block, and FEDERATION/SERVER_ID in it is fixed", ["FEDERATION"]],
  [oned, "whole block, and IM_MAD/monitord/NAME in it is", ["IM_MAD", 'IM_MAD/"monitord"']],
  [flow, "whole block, and :log/:system in it is fixed", [":log"]],
  [gate, "whole block, and :server/:bind in it is fixed", [":server"]],
  [fireedge, "whole block, and guacd/host in it is fixed", ["guacd", ":guacd"]],
];

const allowed: Readonly<Record<string, readonly string[]>> = {
  [oned]: [
    ...["LOG/DEBUG_LEVEL", "DB_X", "HOSTNAMES", "DEFAULT/HOSTNAME", "VNC_PORTS", ":tproxy_debug"],
    ...['IM_MAD/"monitord"/THREADS', "AUTH_MAD/AUTHN", "RAFT/ELECTION_TIMEOUT_MS"],
  ],
  [monitord]: ["NETWORK/THREADS", "LOG/DEBUG_LEVEL", "PROBES_PERIOD"],
  [flow]: [":log/:level", "HOSTNAME"],
  [gate]: [":ssl_server"],
  [fireedge]: ["session_expiration"],
  [network]: [":tproxy_debug"],
  [ldap]: ["server 1/:host", "server 1/:port"],
};

describe("keys that are the package's own", () => {
  for (const [file, words, paths] of refused) {
    it(`of ${file} are refused, ${words} ${paths.join(" ")}`, () => {
      for (const path of paths) {
        expect(packageKeyViolation(file, path), path)
          .to.contain(`of ${file} `)
          .and.to.contain(words)
          .and.to.match(/; (use `\w+`|leave it out)\.( Name single keys of the block instead\.)?$/);
      }
    });
  }

  it("are no others, even if they resemble one", () => {
    for (const [file, paths] of Object.entries(allowed)) {
      for (const path of paths) expect(packageKeyViolation(file, path), path).to.equal(undefined);
    }
  });

  it("are with several replicas those by which each pod waits for another time", () => {
    for (const path of ["RAFT/ELECTION_TIMEOUT_MS", "raft/XMLRPC_TIMEOUT_MS", "RAFT"]) {
      expect(packageKeyViolation(oned, path, true)).to.match(/use `raft\.election\w+Milliseconds`/);
    }
    expect(packageKeyViolation(oned, "RAFT/LOG_RETENTION", true)).to.equal(undefined);
  });
});
