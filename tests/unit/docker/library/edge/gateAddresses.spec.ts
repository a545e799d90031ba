import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The addresses of a gate", () => {
  const scripts = ScriptSandbox.forSuite();

  async function listAddresses(protocol: string, setUp = ""): Promise<string[]> {
    const { code, stdout, stderr } = await scripts.script(`
      . $LIBRARY/load edge/gate
      list_ipv4_addresses() { printf '%s\n' 127.0.0.1 192.0.2.1 192.0.2.1; }
      has_ipv6() { true; }
      KUBERNETES_SERVICE_HOST=192.0.2.9
      ${setUp}
      list_gate_addresses ${protocol}`);
    expect(code, stderr).to.equal(0);
    return stdout.trim().split("\n");
  }

  it("include IPv6 for gRPC, and in a cluster whose primary IP family it is", async () => {
    const all = ["127.0.1.1", "192.0.2.1", "::"];
    expect(await listAddresses("xml-rpc")).to.deep.equal(all.slice(0, 2));
    expect(await listAddresses("grpc", "has_ipv6() { false; }")).to.deep.equal(all.slice(0, 2));
    expect(await listAddresses("grpc")).to.deep.equal(all);
    expect(await listAddresses("xml-rpc", "KUBERNETES_SERVICE_HOST=2001:db8::9")).to.deep.equal(
      all,
    );
  });

  it("include those of the loopback interface, but no broadcast address", async () => {
    const { stdout } = await scripts.script(". $LIBRARY/load edge/gate; list_ipv4_addresses");
    expect(stdout.split("\n")).to.include("127.0.0.1").and.not.include("127.255.255.255");
  });

  it("are none besides the TLS proxy's if the daemon's clients must use TLS", async () => {
    const hide = (roles: string) => `echo ${roles} >/run/one/hidden-roles`;
    expect(await listAddresses("grpc", hide("oneflow oned"))).to.deep.equal([""]);
    expect(await listAddresses("grpc", hide("oneflow"))).to.have.length(3);
  });
});
