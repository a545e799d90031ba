import { describeKubeconfigs } from "../../support/kubernetes/kubeconfigCases";
import { useTools } from "../../support/mocha/tools";
import { runForOutput } from "../../support/util/runCommand";

describe("kubectl, as the reference for our Kubernetes client,", () => {
  useTools("kubectl");
  describeKubeconfigs((cwd, env) => runForOutput("kubectl", ["version"], { cwd, env }));
});
