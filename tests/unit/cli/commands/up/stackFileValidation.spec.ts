import { expect } from "chai";
import { CliHarness } from "../../../../support/cli/cliHarness";

it("up rejects a stack configuration file with a setting outside of config, which Pulumi would ignore", async () => {
  const operation = new CliHarness();
  operation.writeKubeconfig("https://one.example.net:6443");
  operation.pulumi.backends["https://cloud"] = { dev: {} };
  operation.write("Pulumi.dev.yaml", "config:\n  replicas: 1\ntls: { selfSigned: {} }\n");
  const { log: output } = await operation.run("up");
  expect(output).to.contain("`tls:`").and.contain("`config:`");
  expect(operation.pulumi.commands).to.deep.equal([]);
  operation.write("Pulumi.dev.yaml", "config: {}\nowner: me\n");
  expect((await operation.run("up")).code).to.equal(0);
});
