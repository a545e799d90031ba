import { expect } from "chai";
import { ExternalAccessFixture } from "../../support/hosts/externalAccess";
import { generateHostKey, generateUserKey } from "../../support/util/sampleKeys";

describe("The keys of a host and its front-end", () => {
  const view = ExternalAccessFixture.forSuite();

  const readLines = async (file: string): Promise<string[]> =>
    (await view.host.run(`cat ${file}`)).stdout.split("\n");

  /** Connects back from the host as an image transfer does: with the forwarded agent and strict host key checking. */
  async function expectFrontEndKnown(): Promise<void> {
    const returnHop = `ssh -o BatchMode=yes -o StrictHostKeyChecking=yes ${view.address} hostname`;
    const agent = "SSH_AUTH_SOCK=/run/one/ssh-agent.sock";
    const firstHop = `${agent} ssh -A -o BatchMode=yes -o ControlPath=none kvm1 '${returnHop}'`;
    expect(await view.frontEnd.run(firstHop)).to.equal(view.frontEnd.pod);
  }

  before(() => view.frontEnd.enroll({ hypervisors: [view.host.toHypervisorArgs("kvm1")] }));

  it("keep SSH working in both directions during a two-step rotation", async () => {
    const { frontEnd } = view;
    const [oldKey, oldHostKey] = [frontEnd.sshKey, frontEnd.hostKey];
    const [next, nextHost] = [generateUserKey(), generateHostKey()];
    const keyRotation = {
      furtherSshPublicKeys: [next.publicKey],
      furtherHostPublicKeys: [nextHost.publicKey],
    };
    const done = /^kvm1: its SSH keys are up to date$/m;
    expect(await frontEnd.enroll({ keyRotation })).to.match(done);
    const both = [oldKey.publicKey, next.publicKey];
    expect(await readLines(".ssh/authorized_keys")).to.include.members(both);
    await expectFrontEndKnown();

    [frontEnd.sshKey, frontEnd.hostKey] = [next, nextHost];
    expect(await frontEnd.enroll({ keyRotation: {} })).to.match(done);
    expect(await readLines(".ssh/authorized_keys")).to.include(next.publicKey);
    expect(await readLines(".ssh/authorized_keys")).not.to.include(oldKey.publicKey);
    const old = `${view.address} ${oldHostKey.publicKey}`;
    expect(await readLines(".ssh/known_hosts")).not.to.include(old);
    await expectFrontEndKnown();
  });
});
