import { expect } from "chai";
import {
  daemons,
  enabledDaemons,
  resolveDaemons,
  type Services,
} from "../../../../components/daemons";
import { Problems } from "../../../../components/validation/problems";
import { itJudges } from "../../../support/ruleTable";

const resolved = (services?: Services): Services => resolveDaemons(new Problems(), services);
const tls = { names: [], publicNames: false, timeoutSeconds: 60 };
const running = (services: Services, hasTls = false): string[] =>
  enabledDaemons({ services, ...(hasTls ? { tls } : {}) }).map(({ name }) => name);

const roleNames = daemons.filter(({ optIn }) => optIn !== true).map(({ name }) => name);
const without = (role: string): string[] => roleNames.filter((name) => name !== role);

describe("switches of the roles", () => {
  it("let all run by default but OneForm and OneKS, TLS only where it is asked for, and none that is off", () => {
    expect(running(resolved(), true)).to.deep.equal(roleNames);
    expect(running(resolved())).to.deep.equal(without("tls"));
    for (const role of ["hem", "fireedge", "guacd", "oneflow", "onegate"] as const) {
      expect(running(resolved({ [role]: { enabled: false } }), true)).to.deep.equal(without(role));
    }
    expect(resolved({ hem: { enabled: true } }).hem?.enabled).to.equal(true);
    expect(running({ oneform: { enabled: true }, oneks: {} })).to.include("oneform");
    expect(running({ oneform: { enabled: true }, oneks: {} })).not.to.include("oneks");
  });
});

itJudges("failure of a role", (services) => ({ services }), {
  refused: [
    ...["oned", "tls", "sshd", "sshAgent"].map(
      (role) =>
        [{ [role]: { onFailure: "warn" } }, "onFailure: isn't a property; leave it out"] as const,
    ),
    ...["Warn", "ignore", true, 1].map(
      (onFailure) => [{ hem: { onFailure } }, 'is not one of "fail", "warn"; '] as const,
    ),
  ],
});

const [oneform, oneks] = [{ oneform: { enabled: true } }, { oneks: { enabled: true } }];
const tproxy = { enabled: true, onegateRemoteAddr: "192.0.2.9" };
const entry = { servicePort: 2633, remoteAddr: "192.0.2.8", remotePort: 2633 };
itJudges("a role that runs on demand", (args) => args, {
  allowed: [
    { version: "7.2", services: oneform },
    { version: "7.4", services: { ...oneform, ...oneks }, tproxy },
    { services: oneks, tls: { selfSigned: {} }, tproxy: { ...tproxy, entries: [entry] } },
    { version: "7.0", services: { oneform: { enabled: false } } },
  ],
  refused: [
    [{ version: "7.0", services: oneform }, "oneform.enabled: true needs OpenNebula 7.2 or later"],
    [{ version: "7.2", services: oneks, tproxy }, "true needs OpenNebula 7.4 or later"],
    [{ services: oneks }, "need port 5030 and 2633 of the transparent proxy; set `tproxy.enabled"],
    [{ services: oneks, tproxy: { ...tproxy, onegate: false } }, "that need port 5030 of the tr"],
    [{ services: oneks, tproxy, tls: { selfSigned: {} } }, "only TLS with `tls`; give `tproxy.e"],
  ],
});
