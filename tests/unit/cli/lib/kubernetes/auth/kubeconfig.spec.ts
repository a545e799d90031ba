import { userInfo } from "node:os";
import { delimiter, join, relative } from "node:path";
import { expect } from "chai";
import {
  findLogin,
  loginName,
  type ProviderSettings,
} from "../../../../../../cli/lib/kubernetes/auth/kubeconfig";
import { kubeconfigOf, Operation } from "../../../../../support/operation";

const two = kubeconfigOf("https://two", "two");

describe("the cluster that the Kubernetes provider takes", () => {
  const operation = new Operation();

  before(() => {
    operation.writeKubeconfig("https://one", "one");
    operation.writeKubeconfig("https://two", "two", "program/own");
    operation.writeKubeconfig("https://three", "one", "third");
    operation.write("empty", "");
  });

  /** Names the cluster, or says why there is none. `files` are those of KUBECONFIG. */
  function cluster(settings: ProviderSettings, files: readonly string[] = ["kubeconfig"]): string {
    const KUBECONFIG = files.map((file) => join(operation.folder, file)).join(delimiter);
    const place = {
      folder: join(operation.folder, "program"),
      env: { HOME: operation.home, KUBECONFIG },
    };
    try {
      return loginName(findLogin(settings, place));
    } catch (error) {
      return String(error);
    }
  }

  it("is that of the current context, unless the settings have another", () => {
    expect(cluster({})).to.equal('kube context "one" (https://one)');
    expect(cluster({ context: "gone" })).to.contain('no context "gone" in it');
  });

  it("comes from the first file of KUBECONFIG that has the name", () => {
    expect(cluster({}, ["gone", "kubeconfig", "third", "program/own"])).to.contain("https://one");
    expect(cluster({ context: "two" }, ["kubeconfig", "program/own"])).to.contain("https://two");
    expect(cluster({}, ["gone"])).to.contain("There is no cluster to connect to");
  });

  it("isn't in a folder", () => {
    expect(cluster({}, ["program"])).to.match(/program isn't a file; name the kubeconfig itself/);
  });

  it("is that of a kubeconfig's text, or of its file as the program sees it", () => {
    const home = join(relative(userInfo().homedir, operation.folder), "program", "own");
    for (const kubeconfig of [two, "own", join(operation.folder, "program/own"), `~/${home}`]) {
      expect(cluster({ kubeconfig }), kubeconfig).to.equal('kube context "two" (https://two)');
    }
  });

  it("is named where the settings lead to a file that is none", () => {
    expect(cluster({ kubeconfig: "." })).to.match(/isn't a file; .* in kubernetes:kubeconfig/);
    expect(cluster({ kubeconfig: "../empty" })).to.match(/empty isn't a kubeconfig; name another/);
  });

  it("may be another one than the context's", () => {
    const both = JSON.parse(two) as { clusters: object[] };
    both.clusters.push({ name: "spare", cluster: { server: "https://spare" } });
    expect(cluster({ kubeconfig: JSON.stringify(both), cluster: "spare" })).to.contain(
      "https://spare",
    );
  });

  for (const kubeconfig of [
    "program/own",
    "users: [canary-token",
    'users:\n- name: me\n  user: { token: "canary-token\n',
    "canary-token",
    "- canary-token",
  ]) {
    it(`isn't found, and its kubeconfig not shown: ${JSON.stringify(kubeconfig)}`, () => {
      const said = cluster({ kubeconfig });
      expect(said).to.contain("is neither a file, relative to the program's folder");
      expect(said).not.to.contain("canary-token").and.not.to.contain("program/own");
    });
  }
});
