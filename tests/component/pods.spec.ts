import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { itHolds, missing, objectAt, twice } from "../support/invariants";
import { at, type JsonObject, listAt, textAt } from "../support/wire";

const restricted = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  readOnlyRootFilesystem: true,
};

const allowed = ["name", "configMap", "emptyDir", "persistentVolumeClaim", "projected", "secret"];

/** Names in the scenarios of what users have already, and of what cert-manager and Kubernetes make. */
const ofOthers = ["db-login", "wildcard", "one-tls", "kept", "nas", "kube-root-ca.crt"];

/** Secrets, ConfigMaps and claims that a volume takes, as kind and name. */
function takenBy(volume: JsonObject): string[] {
  const parts = [volume, ...listAt(volume, "projected.sources")];
  return parts.flatMap((part) =>
    [
      `Secret ${textAt(part, "secret.secretName") || textAt(part, "secret.name")}`,
      `ConfigMap ${textAt(part, "configMap.name")}`,
      `PersistentVolumeClaim ${textAt(part, "persistentVolumeClaim.claimName")}`,
    ].filter((name) => !name.endsWith(" ")),
  );
}

const image = join(packageRoot(), "docker");
const roles = join(image, "library", "roles");
const scripts = readdirSync(image, { recursive: true, encoding: "utf8" })
  .map((name) => join(image, name))
  .filter((file) => statSync(file).isFile())
  .map((file) => readFileSync(file, "utf8"))
  .join("\n");
// Another value of these two makes another Job, and nothing reads them.
const words = new Set(["OPENNEBULA_ROLLOUT", "OPENNEBULA_SETTINGS_DIGEST"]);
for (const [word] of scripts.matchAll(/\/etc\/opennebula\/[\w-]+|OPENNEBULA_\w+/g)) words.add(word);

describe("in every scenario, a pod", () => {
  itHolds({
    "is restricted, and its volumes belong to its user": (_, pods) =>
      pods.flatMap(({ owner: { object }, spec, containers }) => {
        const user = object.endsWith("-database") ? 999 : 9869;
        return [
          ...missing(object, objectAt(spec, "securityContext"), {
            runAsNonRoot: true,
            runAsUser: user,
            runAsGroup: user,
            fsGroup: user,
            seccompProfile: { type: "RuntimeDefault" },
          }),
          ...containers.flatMap((container) =>
            missing(
              `${object} ${textAt(container, "name")}`,
              objectAt(container, "securityContext"),
              restricted,
            ),
          ),
        ];
      }),
    "mounts volumes that there are, each of them, and no two at one path": (_, pods) =>
      pods.flatMap(({ owner, spec, containers }) => {
        const volumes = listAt(spec, "volumes").map((volume) => textAt(volume, "name"));
        const mounts = containers.map((container) => listAt(container, "volumeMounts"));
        const used = mounts.flat().map((mount) => textAt(mount, "name"));
        const paths = mounts.map((list) => list.map((mount) => textAt(mount, "mountPath")));
        return [
          ...used.filter((name) => !volumes.includes(name)),
          ...volumes.filter((name) => !used.includes(name)),
          ...paths.flatMap(twice),
        ].map((name) => `${owner.object} ${name}`);
      }),
    "has files and variables by the names that the image's scripts read": (_, pods) =>
      pods.flatMap(({ owner, containers }) =>
        containers.flatMap((container) => {
          const paths = listAt(container, "volumeMounts").map((mount) =>
            textAt(mount, "mountPath"),
          );
          const names = listAt(container, "env").map((variable) => textAt(variable, "name"));
          return [...paths, ...names]
            .flatMap((text) => /^\/etc\/opennebula\/[^/]+|^OPENNEBULA_.*/.exec(text) ?? [])
            .filter((word) => !words.has(word))
            .map((word) => `${owner.object} ${word}`);
        }),
      ),
    "takes Secrets, ConfigMaps and claims that there are": (objects, pods) => {
      const there = objects.map(({ object }) => object.replace("ClaimPatch", "Claim"));
      return pods
        .flatMap(({ spec }) => listAt(spec, "volumes").flatMap(takenBy))
        .filter((name) => !there.includes(name) && !ofOthers.includes(name.split(" ")[1] ?? ""));
    },
    "shows Secrets and tokens to its own group only": (_, pods) =>
      pods.flatMap(({ owner, spec }) =>
        listAt(spec, "volumes")
          .filter(({ secret, projected }) => secret !== undefined || projected !== undefined)
          .filter(({ secret, projected }) => at(secret ?? projected, "defaultMode") !== 0o440)
          .map((volume) => `${owner.object} ${textAt(volume, "name")}`),
      ),
    "is probed at a port that its container has, or by a command": (_, pods) =>
      pods.flatMap(({ owner, containers }) =>
        containers.flatMap((container) =>
          ["startupProbe", "readinessProbe", "livenessProbe"].flatMap((name) => {
            const probe = objectAt(container, name);
            const port = at(probe, "tcpSocket.port") ?? at(probe, "httpGet.port");
            const known = listAt(container, "ports").flatMap((own) => Object.values(own));
            const works = port === undefined ? at(probe, "exec.command") : known.includes(port);
            const isEmpty = Object.keys(probe).length === 0;
            return isEmpty || works ? [] : [`${owner.object} ${name} ${JSON.stringify(port)}`];
          }),
        ),
      ),
    "runs roles that the image has": (_, pods) =>
      pods
        .flatMap(({ containers }) => containers.map((container) => textAt(container, "args.0")))
        .filter((role) => /^[a-z-]+$/.test(role) && !existsSync(join(roles, role))),
    "runs a role by its name in each container of the front-end": (_, pods) =>
      pods
        .filter(({ owner }) => owner.object === "StatefulSet one")
        .flatMap(({ containers }) => containers)
        .filter((container) => at(container, "args.0") !== container["name"])
        .map((container) => textAt(container, "name")),
    "has only volumes that Pod Security allows": (_, pods) =>
      pods
        .flatMap(({ spec }) => listAt(spec, "volumes").flatMap((volume) => Object.keys(volume)))
        .filter((key) => !allowed.includes(key)),
    "has each variable once": (_, pods) =>
      pods.flatMap(({ owner, containers }) =>
        containers.flatMap((container) => {
          const names = listAt(container, "env").map((variable) => textAt(variable, "name"));
          return twice(names).map((name) => `${owner.object} ${name}`);
        }),
      ),
    "has an account that there is, if any": (objects, pods) => {
      const accounts = pods.map(({ spec }) => textAt(spec, "serviceAccountName"));
      // Each namespace has the account "default".
      return accounts.filter(
        (name) =>
          !["", "default"].includes(name) &&
          !objects.some(({ object }) => object === `ServiceAccount ${name}`),
      );
    },
  });
});
