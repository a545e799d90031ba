import { expect } from "chai";
import {
  daemons,
  listEnabledDaemons,
  resolveDaemons,
  type Services,
} from "../../../../components/daemons";
import { Problems } from "../../../../components/validation/problems";
import { describeValidation } from "../../../support/validation/problems";

const resolve = (services?: Services): Services => resolveDaemons(new Problems(), services);
const tls = { names: [], publicNames: false, timeoutSeconds: 60 };
const listRunning = (services: Services, hasTls = false): string[] =>
  listEnabledDaemons({ services, ...(hasTls ? { tls } : {}) }).map(({ name }) => name);

const defaultDaemons = daemons.filter(({ optIn }) => optIn !== true).map(({ name }) => name);
const without = (daemon: string): string[] => defaultDaemons.filter((name) => name !== daemon);

describe("enabled daemons", () => {
  it("are all but OneForm and OneKS by default, and follow the enabled and tls inputs", () => {
    expect(listRunning(resolve(), true)).to.deep.equal(defaultDaemons);
    expect(listRunning(resolve())).to.deep.equal(without("tls"));
    for (const daemon of ["hem", "fireedge", "guacd", "oneflow", "onegate"] as const) {
      expect(listRunning(resolve({ [daemon]: { enabled: false } }), true)).to.deep.equal(
        without(daemon),
      );
    }
    expect(resolve({ hem: { enabled: true } }).hem?.enabled).to.equal(true);
    expect(listRunning({ oneform: { enabled: true }, oneks: {} })).to.include("oneform");
    expect(listRunning({ oneform: { enabled: true }, oneks: {} })).not.to.include("oneks");
  });
});

describeValidation("onFailure of a service", (services) => ({ services }), {
  invalid: [
    ...["oned", "tls", "sshd"].map(
      (daemon) =>
        [
          { [daemon]: { onFailure: "warn" } },
          "UnknownProperty",
          `services.${daemon}.onFailure`,
        ] as const,
    ),
    ...["Warn", "ignore", true, 1].map(
      (onFailure) => [{ hem: { onFailure } }, "NotSupported", "services.hem.onFailure"] as const,
    ),
  ],
});

const [oneform, oneks] = [{ oneform: { enabled: true } }, { oneks: { enabled: true } }];
const tproxy = { enabled: true, onegateRemoteAddr: "192.0.2.9" };
const entry = { servicePort: 2633, remoteAddr: "192.0.2.8", remotePort: 2633 };
describeValidation("opt-in services", (args) => args, {
  valid: [
    { version: "7.2", services: oneform },
    { version: "7.4", services: { ...oneform, ...oneks }, tproxy },
    { services: oneks, tls: { selfSigned: {} }, tproxy: { ...tproxy, entries: [entry] } },
    { version: "7.0", services: { oneform: { enabled: false } } },
  ],
  invalid: [
    [{ version: "7.0", services: oneform }, "NotSupported", "services.oneform.enabled"],
    [{ version: "7.2", services: oneks, tproxy }, "NotSupported", "services.oneks.enabled"],
    [{ services: oneks }, "Conflict", "services.oneks.enabled"],
    [
      { services: oneks, tproxy: { ...tproxy, onegate: false } },
      "Conflict",
      "services.oneks.enabled",
    ],
    [{ services: oneks, tproxy, tls: { selfSigned: {} } }, "Conflict", "services.oneks.enabled"],
  ],
});
