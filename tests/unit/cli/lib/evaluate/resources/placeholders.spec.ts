import { expect } from "chai";
import {
  answerFor,
  isAnswered,
  isMade,
  placeholdersIn,
} from "../../../../../../cli/lib/evaluate/resources/placeholders";
import { isSecret } from "../../../../../../cli/lib/evaluate/resources/secrets";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { requestOf } from "../../../../../support/resources";

const answerTo = (type: string, inputs: JsonObject, secretOutputs: string[] = []) =>
  answerFor(requestOf(type, "one", { inputs, secretOutputs }), undefined);

describe("the answer to a resource", () => {
  it("has a placeholder for what its provider makes, marked where the program wants it secret", () => {
    const type = "random:index/randomPassword:RandomPassword";
    const { state, placeholders } = answerTo(type, { length: 16 }, ["result"]);
    expect(state).to.include({ length: 16, bcryptHash: "placeholder-for-one-bcryptHash" });
    expect(isSecret(state["result"] ?? null)).to.equal(true);
    expect(placeholders.map(({ meaning }) => meaning)).to.include("result of RandomPassword one");
  });

  it("has the address of a load balancer, one for both Services of a front-end", () => {
    const labels = {
      "app.kubernetes.io/managed-by": "opennebula-kubernetes",
      "app.kubernetes.io/instance": "one",
    };
    const content = {
      apiVersion: "v1",
      kind: "Service",
      spec: { type: "LoadBalancer" },
      metadata: { name: "one-udp", labels },
    };
    const manifest = { content, shown: content, confidential: false };
    const { id, state } = answerFor(
      requestOf("kubernetes:core/v1:Service", "one", { inputs: content }),
      manifest,
    );
    expect(id).to.equal("default/one-udp");
    expect(JSON.stringify(state["status"])).to.contain('"hostname":"one.load-balancer.invalid"');
  });

  it("leaves out what nobody here knows: it is unknown to the program", () => {
    expect(answerTo("cloud:index:Bucket", { a: 1 }).state).to.deep.equal({ a: 1 });
    expect(isAnswered({ type: "cloud:index:Bucket" })).to.equal(false);
    expect(isAnswered({ type: "docker:index/image:Image" })).to.equal(true);
  });
});

describe("a placeholder", () => {
  it("is found in texts, of values and of addresses", () => {
    const text = "a placeholder-for-one-key, http://one.load-balancer.invalid:80/ and no more";
    expect(placeholdersIn(text)).to.deep.equal([
      "placeholder-for-one-key",
      "one.load-balancer.invalid",
    ]);
  });

  it("tells a value that only a deployment makes", () => {
    expect(isMade({ a: ["one.load-balancer.invalid"] })).to.equal(true);
    expect(isMade({ a: "one.example.net" })).to.equal(false);
  });
});
