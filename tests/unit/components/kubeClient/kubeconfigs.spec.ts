import { resolveKubeContext, RestClient } from "../../../../components/kubeClient";
import { describeKubeconfigs } from "../../../support/kubernetes/kubeconfigCases";
import { useTools } from "../../../support/mocha/tools";

// tests/long/component/kubectl.spec.ts proves that kubectl behaves as these cases expect.
describe("The Kubernetes client", () => {
  useTools("bash");
  describeKubeconfigs(async (cwd, env) => {
    const client = await RestClient.open(resolveKubeContext({}, { cwd, env }));
    return client.request("GET", "/version");
  });
});
