import { expect } from "chai";
import { KubeApi } from "../../cli/lib/kubernetes/client";
import { waitUntilGone } from "../../cli/lib/temporary/namespace";
import { succeeds } from "../../cli/lib/util/timeouts";
import { resolveKubeContext } from "../../components/kubeClient/context";
import { kubectl, useNamespace, watchUntil } from "../support/kubernetes/kubectl";
import { skipAfterFailure } from "../support/mocha/skip";
import { eventually } from "../support/util/eventually";

describe("Waiting for a deleted namespace", function () {
  skipAfterFailure(this);
  const namespace = useNamespace("deletion");
  const ref = { apiVersion: "v1", kind: "Namespace", name: namespace } as const;
  const labels = { "example.net/owner": "test" };
  /** A user who may only read this namespace. */
  const reader = `${namespace}-reader`;
  let api: KubeApi;

  async function releasePod(): Promise<void> {
    if ((await api.list("v1", "Pod", namespace)).length === 0) return;
    const patch = JSON.stringify({ metadata: { finalizers: null } });
    await kubectl(["patch", "pod", "-n", namespace, "slow", "--type=merge", "-p", patch]);
  }

  const removeWebhook = () =>
    kubectl(["delete", "validatingwebhookconfiguration", namespace, "--ignore-not-found"]);

  before("delete a namespace whose pod stops long before its grace period ends", async () => {
    api = await KubeApi.open(resolveKubeContext({}, { cwd: ".", env: process.env }));
    const rule = ["--verb=get", "--resource=namespaces", `--resource-name=${namespace}`];
    await kubectl(["create", "clusterrole", reader, ...rule]);
    const binding = [`--clusterrole=${reader}`, `--user=${reader}`];
    await kubectl(["create", "clusterrolebinding", reader, ...binding]);
    await api.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } });
    await kubectl(["create", "serviceaccount", "-n", namespace, "slow"]);
    await api.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "slow", namespace, finalizers: ["example.net/test"] },
      spec: {
        schedulerName: "none",
        serviceAccountName: "slow",
        terminationGracePeriodSeconds: 600,
        containers: [{ name: "unused", image: "unused" }],
      },
    });
    await api.remove(ref);
    await watchUntil(
      "the controller sees the pod",
      Boolean,
      120,
      "{.status.conditions}",
      "namespace",
      namespace,
    );
  });
  after(removeWebhook);
  after(releasePod);
  after(() => kubectl(["delete", "clusterrole,clusterrolebinding", reader]));

  it("keeps waiting if the user may not list the pods", async () => {
    // The wait also lets the controller go idle, so that the next test has to wake it.
    expect(await waitUntilGone(api.as(reader), namespace, 7)).to.equal(false);
  });

  it("keeps waiting if an admission webhook rejects the annotation", async () => {
    await api.apply({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingWebhookConfiguration",
      metadata: { name: namespace },
      webhooks: [
        {
          name: "missing.example.net",
          clientConfig: { service: { namespace, name: "missing" } },
          rules: [
            {
              apiGroups: [""],
              apiVersions: ["v1"],
              resources: ["namespaces"],
              operations: ["UPDATE"],
            },
          ],
          objectSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
        },
      ],
    });
    const annotate = ["annotate", "namespace", namespace, "test=true", "--dry-run=server"];
    const isRejected = async () => !(await succeeds(kubectl(annotate)));
    await eventually("the webhook is in effect", isRejected, 60);
    await releasePod();
    expect(await waitUntilGone(api, namespace, 1)).to.equal(false);
  });

  it("ends soon after the pod is gone, and keeps the labels until then", async () => {
    await removeWebhook();
    let last = await api.find(ref);
    const isGone = async () => {
      const hasEnded = await waitUntilGone(api, namespace, 0.1);
      last = (await api.find(ref)) ?? last;
      return hasEnded;
    };
    await eventually("the namespace is gone", isGone, 90);
    expect(last?.metadata?.labels).to.include(labels);
  });
});
