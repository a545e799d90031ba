import { expect } from "chai";
import { Monitor } from "../../../../../../cli/lib/evaluate/monitor/mockMonitor";
import type { Request } from "../../../../../../cli/lib/evaluate/resources/resource";
import { marked } from "../../../../../../cli/lib/evaluate/resources/secrets";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { requestOf, siteOf } from "../../../../../support/resources";

const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "m" } };
const configMap = (more: Partial<Request> = {}): Request =>
  requestOf("kubernetes:core/v1:ConfigMap", "m", { inputs: object, ...more });

describe("the monitor", () => {
  let monitor: Monitor;

  beforeEach(() => {
    monitor = new Monitor(siteOf());
  });

  it("warns of a component that nobody here can construct", () => {
    monitor.registerAlone(requestOf("a:index:Front", "one", { custom: false }));
    expect(monitor.warnings).to.deep.equal([
      "Front one is constructed by a plugin of its own: what belongs to it isn't shown.",
    ]);
  });

  it("keeps the reason why a component can't be constructed: the program only sees a refusal", async () => {
    const refused = monitor.blamed(Promise.reject(new Error("bad port")));
    expect(await refused.catch(String)).to.equal("Error: bad port");
    expect(monitor.errors).to.deep.equal(["bad port"]);
  });

  it("writes each Kubernetes object that says which it is, and warns of the others", () => {
    monitor.register(configMap());
    const others: JsonObject[] = [{ chart: "nginx" }, { ...object, items: [] }];
    for (const inputs of others) {
      monitor.register(configMap({ name: "other", inputs }));
    }
    monitor.register(requestOf("aws:s3/bucket:Bucket", "b", { inputs: object }));
    expect(monitor.manifests.size).to.equal(1);
    expect(monitor.warnings).to.have.lengthOf(2);
    expect(monitor.warnings[0]).to.contain("ConfigMap other stands for objects that only");
  });

  it("keeps the secrets of inputs in mind", () => {
    monitor.register(configMap({ inputs: { ...object, data: { a: marked("hunter22") } } }));
    expect([...monitor.secrets]).to.deep.equal(["hunter22"]);
  });

  it("answers functions that it knows, and warns of others", async () => {
    const yaml = await monitor.invoke("kubernetes:yaml:decode", { text: "a: 1" });
    expect(yaml).to.deep.equal({ result: [{ a: 1 }] });
    const { urn } = monitor.register(requestOf("cloud:index:Bucket", "b"));
    expect(await monitor.invoke("pulumi:pulumi:getResource", { urn })).to.include({ urn });
    await monitor.invoke("cloud:index:find", {});
    expect(monitor.warnings[0]).to.contain("The program calls cloud:index:find");
  });

  const mutable = { "kubernetes:enableConfigMapMutable": "true" };
  for (const [title, inputs, hasProvider, config, expected] of [
    ["with its provider's setting", object, true, {}, true],
    ["without one", object, false, {}, false],
    ["with the stack's setting", object, false, mutable, true],
    ["that is immutable", { ...object, immutable: true }, true, {}, false],
    ["that is a Secret", { ...object, kind: "Secret" }, true, {}, false],
  ] as const) {
    it(`knows that a ConfigMap ${title} ${expected ? "changes" : "doesn't change"} in place`, () => {
      monitor = new Monitor(siteOf({ config }));
      const given = { inputs: { enableConfigMapMutable: "true" } };
      const { urn } = monitor.register(requestOf("pulumi:providers:kubernetes", "p", given));
      const provider = hasProvider ? `${urn}::id` : "";
      const own = monitor.register(configMap({ inputs, provider }));
      expect(monitor.registrations.get(own.urn)?.changesInPlace).to.equal(expected);
    });
  }
});
