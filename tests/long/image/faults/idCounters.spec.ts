import { expect } from "chai";
import { BusyFrontEnd } from "../../../image/support/busyFrontEnd";
import { DatabaseRelay } from "../../../image/support/databaseRelay";
import { startMariaDb } from "../../../image/support/mariaDb";
import type { Pod } from "../../../image/support/pod";
import { callAsOneadmin, type RpcValue } from "../../../image/support/xmlRpc";
import { requireDocker } from "../../../support/image/docker";
import { getTestImage } from "../../../support/image/testImage";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";

describe("oned after the reply to a committed INSERT is lost", () => {
  const remains = new Cleanup();
  const relay = new DatabaseRelay();
  let frontEnd: BusyFrontEnd;

  before(async function () {
    await requireDocker(this);
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned has no ID counters");
    const environment = await relay.start();
    remains.add(() => {
      relay.stop();
    });
    const start = async (pod: Pod) => {
      relay.target = await pod.address();
      return startMariaDb(pod);
    };
    frontEnd = await BusyFrontEnd.start({ database: { start, environment }, write: false });
    remains.add(() => frontEnd.remove());
  });

  after(() => remains.run());

  /** Returns the ID of the new object, or NaN if oned rejects it. */
  async function create(method: string, params: readonly RpcValue[]): Promise<number> {
    const { pod } = frontEnd;
    const access = { address: await pod.address(), password: pod.password };
    return Number(await callAsOneadmin(access, method, ...params).catch(() => NaN));
  }

  // ACL rules have their own allocation code in oned. These rules let one user use all VMs.
  const kinds: Record<string, (number: number) => Promise<number>> = {
    vm_pool: () => create("vm.allocate", ["CPU=1\nMEMORY=64", true]),
    acl: (user) => create("acl.addrule", [(2 ** 32 + user).toString(16), "1400000000", "1"]),
  };

  for (const [table, createObject] of Object.entries(kinds)) {
    it(`creates objects in ${table} again`, async () => {
      const first = await createObject(1);
      expect(first).to.be.at.least(0);
      relay.loseReplyTo(`INSERT INTO ${table} `);
      expect(await createObject(2), "the interrupted call").to.be.NaN;
      const isCreated = async (): Promise<boolean> => (await createObject(3)) === first + 2;
      await eventually("oned creates an object with the next free ID", isCreated, 70, 2000);
      expect(await frontEnd.readLog()).to.contain(`the ID counter of ${table} is below`);
    });
  }
});
