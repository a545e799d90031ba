import { PassThrough } from "node:stream";
import { expect } from "chai";
import { TextSink } from "../../../../../cli/lib/kubernetes/streams";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";

// The cluster level tests commands and port forwarding with a real kubelet.
describe("A rejected exec request", () => {
  const cluster = useFakeApiServer();

  for (const [code, expected] of [
    [404, /the front-end's pod doesn't exist\. Run .* status/],
    [403, /the current user can't run commands in pods .*pods\/exec/],
    [500, /^Error: container not found$/],
  ] as const) {
    it(`is explained for status ${code}`, async () => {
      cluster.rejects = () => ({ code, message: "container not found" });
      const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "one" };
      const streams = { stdin: new PassThrough(), stdout: new TextSink(), stderr: new TextSink() };
      const run = (await cluster.api()).run(pod, "oned", ["echo", "a b&c"], streams);
      expect(await run.catch(String)).to.match(expected);
      expect(cluster.requests.at(-1))
        .to.contain("exec?container=oned&")
        .and.contain("&command=echo&command=a%20b%26c&");
    });
  }
});
