import { expect } from "chai";
import { BusyFrontEnd } from "../../../image/support/busyFrontEnd";
import {
  mariaDbEnvironment,
  runSqlAsRoot,
  startPersistentMariaDb,
} from "../../../image/support/mariaDb";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { requireDocker } from "../../../support/image/docker";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";

const ballast = "/pod/data/ballast";
const setReadOnly = (value: number) => (frontEnd: BusyFrontEnd) =>
  runSqlAsRoot(requireInitialized(frontEnd.server), `SET GLOBAL read_only = ${value}`);

const faults = [
  {
    name: "a full volume",
    options: { megabytes: 512 },
    inject: ({ pod }: BusyFrontEnd) => pod.asRoot(`cat /dev/zero >${ballast} || true`),
    undo: ({ pod }: BusyFrontEnd) => pod.asRoot(`rm ${ballast}`),
    // Here the pod's memory is on that volume too, so only the log has the cause.
    cause: /oned ends: error 13: database or disk is full/,
  },
  {
    name: "a read-only server",
    options: { database: { start: startPersistentMariaDb, environment: mariaDbEnvironment } },
    inject: setReadOnly(1),
    undo: setReadOnly(0),
    cause: /its database failed \(error 1290: .*read-only/,
  },
];

describe("A change that the database of a single replica can't store", function () {
  this.timeout(600_000);
  const remains = new Cleanup();
  before(function () {
    return requireDocker(this);
  });
  afterEach(() => remains.run());

  for (const { name, options, inject, undo, cause } of faults) {
    it(`isn't acknowledged with ${name}`, async function () {
      const frontEnd = await BusyFrontEnd.start({ ...options, write: false });
      remains.add(() => frontEnd.remove());
      if (frontEnd.standin) skipBecause(this, "the stub oned uses no database client library");
      const access = { address: await frontEnd.pod.address(), password: frontEnd.pod.password };
      const update = (note: string) => callAsOneadmin(access, "user.update", 0, `NOTE=${note}`, 1);
      await update("stored");

      await inject(frontEnd);
      expect(await update("lost").catch(() => "no answer")).to.equal("no answer");
      await eventually("oned has stopped", async () => !(await frontEnd.isUp()));
      expect(await frontEnd.readLog()).to.match(cause);

      await undo(frontEnd);
      await frontEnd.up();
      expect(await callAsOneadmin(access, "user.info", 0)).to.contain("stored");
      await update("again");
    });
  }
});
