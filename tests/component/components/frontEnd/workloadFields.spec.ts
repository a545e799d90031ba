import { expect } from "chai";
import { deploy, type Deployment } from "../../../support/mocks";
import { expectObjects } from "../../../support/pulumi/deploymentCases";
import { minimal, scenarios } from "../../../support/scenarios";

/** A field path, its expected value, and the reason for that value. */
type Row = readonly [path: string, value: unknown, reason: string];

const job = "spec.jobTemplate.spec";
const noRetry: Row = [`${job}.backoffLimit`, 0, "a retry would fail the same way"];
const oneLog: Row = ["spec.successfulJobsHistoryLimit", 1, "one log is enough"];
const deadline: Row = [
  `${job}.activeDeadlineSeconds`,
  21_600,
  "a stuck run would block later runs",
];
const leaderLabel = "spec.template.metadata.labels.opennebula-kubernetes/leader";
const noReplicaSettings = /^(?!.*(OPENNEBULA_REPLICAS|topologySpread|one-raft|raft\/leave|"raft"))/;
const raftEnv = /"3","OPENNEBULA_HEADLESS":"one-headless",.*TIMEOUT":"3000",.*STAGGER":"600"/;
const databaseEnv =
  /"OPENNEBULA_DB_BACKEND":"mysql",.*HOST":"db\.example\.net",.*PORT":"3307",.*NAME":"one"/;
const ignoresDisruption = /"Ignore".*"type":"DisruptionTarget"/;

/** Expected fields, by scenario and object. */
const rows: Readonly<Record<string, Readonly<Record<string, readonly Row[]>>>> = {
  minimal: {
    "StatefulSet one": [
      [
        "spec.podManagementPolicy",
        "Parallel",
        "a corrected pod must replace one that never became ready",
      ],
      ["spec.serviceName", "one-headless", "it provides the pod's DNS name"],
      [leaderLabel, "true", "Services select the leader"],
      [
        "metadata.annotations",
        /waitFor.*metadata\.uid/,
        "the startup Job does the waiting, because it can report the cause of a failure",
      ],
      [
        "spec.template.metadata.annotations",
        undefined,
        "only changes to the pod itself restart it",
      ],
      ["pod.terminationGracePeriodSeconds", 420, "oned drains, and then flushes its state"],
      ["containers.oned.lifecycle", /operations\/drain 300"/, "running operations finish first"],
      ["containers.fireedge.lifecycle", /await-drain/, "Sunstone serves during the drain"],
      ["pod.enableServiceLinks", false, "OpenNebula's tools read variables that start with ONE_"],
      ["pod.automountServiceAccountToken", false, "nothing in the pod needs a token"],
      [
        "pod.securityContext.fsGroupChangePolicy",
        "OnRootMismatch",
        "a recursive chown would delay startup on a large volume",
      ],
      ["pod.securityContext.sysctls", /unprivileged_port_start.*"22"/, "sshd binds port 22"],
      ["containers.sshd.restartPolicy", "Always", "sshd starts before oned and stops after it"],
      [
        "containers.oned.terminationMessagePolicy",
        "FallbackToLogsOnError",
        "the pod status shows why oned exited",
      ],
      ["pod", noReplicaSettings, "a single replica needs no Raft settings"],
      ["pod.volumes.etc.emptyDir.medium", "Memory", "the configuration contains passwords"],
      ["pod.volumes.run.emptyDir.medium", "Memory", "sockets and keys must not outlive the pod"],
    ],
    "Job one-start": [
      ["spec.backoffLimit", 0, "a retry would fail the same way"],
      ["spec.activeDeadlineSeconds", 990, "the deadline includes the drain and the image pull"],
      ["spec.podFailurePolicy", ignoresDisruption, "a node drain isn't a failure"],
      ["pod.restartPolicy", "Never", "the failed pod's log is kept"],
      ["metadata.annotations", /replaceUnready":"true"/, "the next `up` retries"],
      ["metadata.annotations", /timeoutSeconds":"1020"/, "Pulumi waits longer than the Job"],
    ],
    "CronJob one-showback": [
      ["spec.concurrencyPolicy", "Forbid", "concurrent runs would write the same months"],
      ["spec.startingDeadlineSeconds", 3600, "a missed run is started late"],
      ["spec.failedJobsHistoryLimit", 1, "one log is enough"],
      ...[oneLog, noRetry, deadline],
      ["pod.automountServiceAccountToken", false, "the Job makes no Kubernetes API requests"],
    ],
  },
  everything: {
    "StatefulSet one": ["prepare", "oned"].flatMap((name): Row[] => [
      [
        `containers.${name}.env`,
        databaseEnv,
        "the container writes or reads the database configuration",
      ],
      [
        `containers.${name}.env.OPENNEBULA_POD`,
        /metadata\.name/,
        "with the host network, the hostname is the node's",
      ],
    ]),
  },
  backups: {
    "CronJob one-backup": [
      ["spec.concurrencyPolicy", "Forbid", "concurrent runs would compete for the repository lock"],
      ["spec.startingDeadlineSeconds", 200, "after a pause, only the backup that is due runs"],
      ["spec.failedJobsHistoryLimit", 3, "the first failure is more informative than the last"],
      ...[oneLog, deadline],
    ],
    "CronJob one-backup-verify": [
      ["spec.concurrencyPolicy", "Forbid", "concurrent runs would need twice the space"],
      noRetry,
    ],
  },
  replicas: {
    "StatefulSet one": [
      ...["prepare", "oned", "raft", "hem", "fireedge", "oneflow"].map((name): Row => [
        `containers.${name}.env`,
        raftEnv,
        "each container needs the Raft membership",
      ]),
      ["pod.serviceAccountName", "one-raft", "the leader labels its own pod"],
      [
        "containers.raft.volumeMounts.account.readOnly",
        true,
        "the container mounts the ServiceAccount token",
      ],
      ["pod", /^(?!(.*\/serviceaccount){2})/, "no other container mounts the token"],
      [
        "containers.raft.restartPolicy",
        "Always",
        "the container starts before oned and stops after it",
      ],
      [
        "containers.raft.env.OPENNEBULA_POD_UID",
        /metadata\.uid/,
        "a replacement pod reuses the name",
      ],
      [
        "containers.oned.startupProbe.exec.command.1",
        "member-started",
        "followers must pass the startup probe",
      ],
      [
        "containers.oned.livenessProbe.exec.command.1",
        "member-lives",
        "followers must pass the liveness probe",
      ],
      [
        "containers.oned.readinessProbe.exec.command.1",
        "member",
        "followers must pass the readiness probe",
      ],
      ["containers.oned.readinessProbe.periodSeconds", 2, "readiness must not be stale"],
      [
        "containers.oned.readinessProbe.failureThreshold",
        1,
        "no other pod may be stopped while this one is failing",
      ],
      [
        "containers.fireedge.readinessProbe.exec.command.1",
        "fireedge",
        "FireEdge runs on every replica",
      ],
      [
        "containers.oned.lifecycle",
        /drain 300; .*raft\/leave/,
        "a stopping replica hands over its Raft log",
      ],
      ["spec.replicas", 3, "a quorum survives the loss of one replica"],
      [leaderLabel, undefined, "each pod sets the leader label at run time"],
      ["pod.terminationGracePeriodSeconds", 540, "a stopping replica hands over its Raft log"],
      [
        "pod.topologySpreadConstraints",
        /"kubernetes.io\/hostname"/,
        "a node failure must affect only one replica",
      ],
    ],
    "Pod one-trial": [
      [
        "spec.volumes",
        /"claimName":"one-datastores"/,
        "an unbound PVC would pin all replicas to one node",
      ],
    ],
    "Job one-start": [
      ["spec.activeDeadlineSeconds", 2190, "replicas drain and start one at a time"],
    ],
    "PodDisruptionBudget one": [
      ["spec.maxUnavailable", 1, "a quorum must remain"],
      ["spec.selector.matchLabels", /front-end/, "only Raft members count"],
    ],
    "Service one": [
      ["spec.selector", /leader":"true"/, "only the leader accepts writes"],
      ["metadata.annotations", /waitFor.*loadBalancer\.ingress/, "pods need the address to start"],
    ],
    "Pod one-first-endpoint": [
      ["spec.restartPolicy", "OnFailure", "the pod may start before the Service exists"],
      ["metadata.annotations", /metadata\.uid/, "`up` doesn't wait for the pod to finish"],
    ],
  },
};

describe("fields with a deliberate value", () => {
  for (const [scenario, objects] of Object.entries(rows)) {
    describe(`in scenario "${scenario}"`, () => {
      let deployment: Deployment<unknown>;
      before(async () => {
        deployment = await deploy(scenarios[scenario] ?? minimal);
        expect(deployment.errors).to.deep.equal([]);
      });
      for (const [object, fields] of Object.entries(objects)) {
        for (const [path, value, reason] of fields) {
          it(`include ${path} of ${object}: ${reason}`, () => {
            expectObjects(deployment, { [object]: { [path]: value } });
          });
        }
      }
    });
  }
});
