import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../../components/util";
import {
  itHolds,
  findMismatches,
  getObjectAt,
  findDuplicates,
} from "../../../support/pulumi/invariants";
import { getAt, type JsonObject, getListAt, getStringAt } from "../../../support/util/jsonPath";

const restricted = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  readOnlyRootFilesystem: true,
};

const allowedVolumeKeys = [
  "name",
  "configMap",
  "emptyDir",
  "persistentVolumeClaim",
  "projected",
  "secret",
];

/** Objects that the scenarios refer to, but that users, cert-manager or Kubernetes create. */
const externalNames = ["db-login", "wildcard", "one-tls", "kept", "nas", "kube-root-ca.crt"];

/** Returns the kind and name of each Secret, ConfigMap and PVC that a volume refers to. */
function listVolumeSources(volume: JsonObject): string[] {
  const parts = [volume, ...getListAt(volume, "projected.sources")];
  return parts.flatMap((part) =>
    [
      `Secret ${getStringAt(part, "secret.secretName") || getStringAt(part, "secret.name")}`,
      `ConfigMap ${getStringAt(part, "configMap.name")}`,
      `PersistentVolumeClaim ${getStringAt(part, "persistentVolumeClaim.claimName")}`,
    ].filter((name) => !name.endsWith(" ")),
  );
}

const image = join(packageRoot(), "docker");
const entrypointCommands = join(image, "library", "roles");
const scripts = readdirSync(image, { recursive: true, encoding: "utf8" })
  .map((name) => join(image, name))
  .filter((file) => statSync(file).isFile())
  .map((file) => readFileSync(file, "utf8"))
  .join("\n");
// No script reads these two variables. They only trigger a new Job when their value changes.
const namesInScripts = new Set(["OPENNEBULA_ROLLOUT", "OPENNEBULA_SETTINGS_DIGEST"]);
// The exporter gets this path in a variable.
namesInScripts.add("/etc/opennebula/served-certificate");
for (const [name] of scripts.matchAll(/\/etc\/opennebula\/[\w-]+|OPENNEBULA_\w+/g)) {
  namesInScripts.add(name);
}

describe("in every scenario, each pod", () => {
  itHolds({
    "has a restricted security context, with its user as fsGroup": (_, pods) =>
      pods.flatMap(({ owner: { object }, spec, containers }) => {
        const user = object.endsWith("-database") ? 999 : 9869;
        return [
          ...findMismatches(object, getObjectAt(spec, "securityContext"), {
            runAsNonRoot: true,
            runAsUser: user,
            runAsGroup: user,
            fsGroup: user,
            seccompProfile: { type: "RuntimeDefault" },
          }),
          ...containers.flatMap((container) =>
            findMismatches(
              `${object} ${getStringAt(container, "name")}`,
              getObjectAt(container, "securityContext"),
              restricted,
            ),
          ),
        ];
      }),
    "mounts exactly its declared volumes, each at a distinct path": (_, pods) =>
      pods.flatMap(({ owner, spec, containers }) => {
        const volumes = getListAt(spec, "volumes").map((volume) => getStringAt(volume, "name"));
        const mounts = containers.map((container) => getListAt(container, "volumeMounts"));
        const used = mounts.flat().map((mount) => getStringAt(mount, "name"));
        const paths = mounts.map((list) => list.map((mount) => getStringAt(mount, "mountPath")));
        return [
          ...used.filter((name) => !volumes.includes(name)),
          ...volumes.filter((name) => !used.includes(name)),
          ...paths.flatMap(findDuplicates),
        ].map((name) => `${owner.object} ${name}`);
      }),
    "has only mount paths and variables that the image's scripts use": (_, pods) =>
      pods.flatMap(({ owner, containers }) =>
        containers.flatMap((container) => {
          const paths = getListAt(container, "volumeMounts").map((mount) =>
            getStringAt(mount, "mountPath"),
          );
          const names = getListAt(container, "env").map((variable) =>
            getStringAt(variable, "name"),
          );
          return [...paths, ...names]
            .flatMap((text) => /^\/etc\/opennebula\/[^/]+|^OPENNEBULA_.*/.exec(text) ?? [])
            .filter((name) => !namesInScripts.has(name))
            .map((name) => `${owner.object} ${name}`);
        }),
      ),
    "refers only to existing Secrets, ConfigMaps and PVCs": (objects, pods) => {
      const declared = objects.map(({ object }) => object.replace("ClaimPatch", "Claim"));
      return pods
        .flatMap(({ spec }) => getListAt(spec, "volumes").flatMap(listVolumeSources))
        .filter(
          (name) => !declared.includes(name) && !externalNames.includes(name.split(" ")[1] ?? ""),
        );
    },
    "mounts Secrets and tokens with mode 0440": (_, pods) =>
      pods.flatMap(({ owner, spec }) =>
        getListAt(spec, "volumes")
          .filter(({ secret, projected }) => secret !== undefined || projected !== undefined)
          .filter(({ secret, projected }) => getAt(secret ?? projected, "defaultMode") !== 0o440)
          .map((volume) => `${owner.object} ${getStringAt(volume, "name")}`),
      ),
    "is probed on a declared container port or with a command": (_, pods) =>
      pods.flatMap(({ owner, containers }) =>
        containers.flatMap((container) =>
          ["startupProbe", "readinessProbe", "livenessProbe"].flatMap((name) => {
            const probe = getObjectAt(container, name);
            const port = getAt(probe, "tcpSocket.port") ?? getAt(probe, "httpGet.port");
            const known = getListAt(container, "ports").flatMap((containerPort) =>
              Object.values(containerPort),
            );
            const works = port === undefined ? getAt(probe, "exec.command") : known.includes(port);
            const isEmpty = Object.keys(probe).length === 0;
            return isEmpty || works ? [] : [`${owner.object} ${name} ${JSON.stringify(port)}`];
          }),
        ),
      ),
    "runs only entrypoint commands that the image has": (_, pods) =>
      pods
        .flatMap(({ containers }) =>
          containers.map((container) => getStringAt(container, "args.0")),
        )
        .filter(
          (command) => /^[a-z-]+$/.test(command) && !existsSync(join(entrypointCommands, command)),
        ),
    "of the front-end names its containers after their entrypoint commands": (_, pods) =>
      pods
        .filter(({ owner }) => owner.object === "StatefulSet one")
        .flatMap(({ containers }) => containers)
        .filter((container) => getAt(container, "args.0") !== container["name"])
        .map((container) => getStringAt(container, "name")),
    "has only volumes that Pod Security allows": (_, pods) =>
      pods
        .flatMap(({ spec }) => getListAt(spec, "volumes").flatMap((volume) => Object.keys(volume)))
        .filter((key) => !allowedVolumeKeys.includes(key)),
    "has no duplicate environment variables": (_, pods) =>
      pods.flatMap(({ owner, containers }) =>
        containers.flatMap((container) => {
          const names = getListAt(container, "env").map((variable) =>
            getStringAt(variable, "name"),
          );
          return findDuplicates(names).map((name) => `${owner.object} ${name}`);
        }),
      ),
    "uses an existing ServiceAccount": (objects, pods) => {
      const accounts = pods.map(({ spec }) => getStringAt(spec, "serviceAccountName"));
      // Every namespace has the ServiceAccount "default".
      return accounts.filter(
        (name) =>
          !["", "default"].includes(name) &&
          !objects.some(({ object }) => object === `ServiceAccount ${name}`),
      );
    },
  });
});
