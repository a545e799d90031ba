import { expect } from "chai";
import { Operation } from "../../../../support/operation";

it("up refuses a stack's file of which Pulumi would pass over a part", async () => {
  const operation = new Operation();
  operation.writeKubeconfig("https://one.example.net:6443");
  operation.pulumi.backends["https://cloud"] = { dev: {} };
  operation.write("Pulumi.dev.yaml", "config:\n  replicas: 1\ntls: { selfSigned: {} }\n");
  const { said } = await operation.run("up");
  expect(said).to.contain("`tls:` isn't below `config:`; indent it like the other settings");
  expect(operation.pulumi.ran).to.deep.equal([]);
  operation.write("Pulumi.dev.yaml", "config: {}\nowner: me\n");
  expect((await operation.run("up")).code).to.equal(0);
});
