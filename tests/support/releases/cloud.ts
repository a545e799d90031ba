import { hash } from "node:crypto";
import type { KubeApi } from "../../../cli/lib/kubernetes/client";
import { isFrontEnd } from "../../../cli/lib/kubernetes/frontEnd";
import { getName } from "../../../cli/lib/kubernetes/objects";
import type { DesiredState } from "../../../cli/lib/pulumi/desiredState";
import { getObject, getObjects, getStrings, type JsonObject } from "../../../cli/lib/util/json";
import { buildKubeObject } from "../cli/desiredState";
import { buildLiveObjects } from "../cli/liveObjects";
import type { FakeApiServer } from "../kubernetes/fakeApiServer";

/** In a degraded cloud, Jobs and commands fail, a VM is blocked, and `check` has a finding. */
export type Health = "healthy" | "degraded";

/** Replaces the objects of a fake cluster with those of a running front-end, whose Jobs end at once. */
export function resetCloud(cluster: FakeApiServer, stack: DesiredState, health: Health): void {
  const objects = buildLiveObjects(stack);
  // A restore supplies the credentials, so the evaluation doesn't have them.
  const credentials = objects.find((object) => getName(object)?.startsWith("one-credentials-"));
  Object.assign(credentials ?? {}, { data: { "oneadmin-password": btoa("a-password") } });
  const template = getObject(objects.find(isFrontEnd), "spec", "template");
  const containerStatuses = getObjects(template, "spec", "containers").map(({ name = "" }) => ({
    name,
    containerID: name,
  }));
  const pod = buildKubeObject("Pod", "one-0", {
    ...template,
    status: { conditions: [{ type: "Ready", status: "True" }], containerStatuses },
  });
  const jobPod = buildKubeObject("Pod", "job", { metadata: { ownerReferences: [{}] } });
  const times = {
    startedAt: "2026-12-01T09:59:00Z",
    finishedAt: "2026-12-01T10:00:00Z",
    seconds: 60,
  };
  const result = { event: "result", ...times, ok: health === "healthy", tiers: [], vms: [] };
  cluster.logs.set("job", `2026-12-01T10:00:00Z ${JSON.stringify(result)}\n`);
  cluster.objects.splice(0, Infinity, ...objects, pod, jobPod);
  const conditions = [{ type: health === "healthy" ? "Complete" : "Failed", status: "True" }];
  cluster.onCreate = (object) => ({ ...object, status: { conditions } });
}

function buildAnswers(health: Health, input: JsonObject): Record<string, object> {
  const ok = health === "healthy";
  const vm = { id: 7, name: "web1", priority: 0, state: "active", running: true };
  const user = { state: "gone", kind: "user", id: 2, name: "alice" };
  // Most clouds have an image that no VM uses.
  const blocking = !getStrings(input, "accept").includes("image:all");
  return {
    check: { machines: 1, hypervisors: 3, findings: ok ? [] : [{ id: "a", severity: "wrong" }] },
    undo: { since: 0, changes: [user], steps: [user], problems: ok ? [] : ["The name is taken."] },
    "site-restore": {
      ok,
      ...{ time: "2026-12-01T10:00:00Z", source: "s3:vms", sameCloud: true, isolated: null },
      ...{ bytes: 0, bytesPerSecond: 1, estimatedSeconds: 0 },
      lostHosts: [],
      tiers: [],
      warnings: [],
      vms: [
        {
          ...vm,
          ...{ differences: [], missing: [], accepted: false, optedOut: false },
          bytes: 0,
          backupAgeSeconds: 0,
          start: true,
          datastores: [],
          networks: [],
          action: ok ? "restore" : "blocked",
        },
      ],
    },
    cleanup: { vms: 1, images: 0, networks: 1 },
    failover: {
      vms: [{ ...vm, action: ok ? "move" : "blocked" }],
      leftBehind: [{ name: "image:1", text: "image 1", blocking }],
      canceled: true,
    },
  };
}

/** Creates a replacement for `KubeApi.run` that answers as the front-end's pod. */
export function createPodStub(health: Health): KubeApi["run"] {
  return (_pod, _container, [program, command = "", action], { stdin, stdout, stderr }) => {
    if (action === "file") stderr.write(`sending 0 bytes with the SHA-256 ${hash("sha256", "")}\n`);
    const input = command === "failover" ? (JSON.parse(String(stdin?.read())) as JsonObject) : {};
    const hosts = ["kvm1", "kvm2", "kvm7"].map((name, id) => ({ id, name, state: "MONITORED" }));
    const key = action === "cleanup" ? action : command;
    const answer = program === "ruby" ? hosts : buildAnswers(health, input)[key];
    if (answer !== undefined) stdout.write(`${JSON.stringify(answer)}\n`);
    return Promise.resolve(answer !== undefined || health === "healthy" ? 0 : 1);
  };
}
