import { expect } from "chai";
import {
  type Applied,
  type Check,
  deployedScenarios,
  givenLater,
  itHolds,
  lookedUp,
  missing,
  objectAt,
  portsOf,
  resolvesPort,
  selected,
} from "../support/invariants";
import { at, isObject, type JsonObject, listAt, textAt } from "../support/wire";

const ofKind = (objects: readonly Applied[], ...kinds: readonly string[]): Applied[] =>
  objects.filter(({ kind }) => kinds.includes(kind));

/** Which objects don't pass. */
const unless = (passes: (object: Applied) => boolean, objects: readonly Applied[]): string[] =>
  objects.filter((each) => !passes(each)).map(({ object }) => object);

/** Services that clients and the proxy of an Ingress connect to; pods find the others by DNS. */
const withAddress = ["Service one", "Service one-udp", "Service one-fireedge"];

const network: Readonly<Record<string, Check>> = {
  "a Service leads to ports that the pods it selects have": (objects, pods) =>
    ofKind(objects, "Service").flatMap(({ object, inputs }) => {
      const backends = selected(pods, objectAt(inputs, "spec.selector"));
      const isThere = ({ targetPort, protocol }: JsonObject): boolean =>
        resolvesPort(backends, targetPort, protocol);
      const unknown = listAt(inputs, "spec.ports").filter((port) => !isThere(port));
      return unknown.map((port) => `${object} ${JSON.stringify(port)}`);
    }),
  "the pods' own Service has each of their ports but the exporter's": (objects, pods) => {
    const service = objects.find(({ object }) => object === "Service one-headless");
    const own = portsOf(pods.filter(({ owner }) => owner.object === "StatefulSet one"));
    const namesIn = (ports: readonly JsonObject[]) => ports.map((port) => textAt(port, "name"));
    const names = namesIn(own).filter((name) => name !== "metrics");
    const listed = namesIn(listAt(service?.inputs, "spec.ports"));
    return listed.sort().join() === names.sort().join() ? [] : names;
  },
  "a Service is headless, or leads to the pod that serves": (objects) => {
    const several = objects.some(({ inputs }) => Number(at(inputs, "spec.replicas")) > 1);
    const serving = several ? { [givenLater.leader]: "true" } : { [givenLater.podName]: "one-0" };
    return ofKind(objects, "Service").flatMap(({ object, inputs }) =>
      withAddress.includes(object)
        ? missing(object, objectAt(inputs, "spec.selector"), serving)
        : missing(object, objectAt(inputs, "spec"), { clusterIP: "None" }),
    );
  },
  "a Service of the front-end leads to pods that aren't ready, too": (objects) =>
    unless(
      ({ object, inputs }) =>
        object === "Service one-database" || at(inputs, "spec.publishNotReadyAddresses") === true,
      ofKind(objects, "Service"),
    ),
  "a Service or StatefulSet selects pods of one StatefulSet, and none of a Job": (objects, pods) =>
    unless(
      ({ kind, inputs }) => {
        const path = kind === "Service" ? "spec.selector" : "spec.selector.matchLabels";
        const found = selected(pods, objectAt(inputs, path));
        return found.length === 1 && found[0]?.owner.kind === "StatefulSet";
      },
      ofKind(objects, "Service", "StatefulSet"),
    ),
  "a StatefulSet's Service is there": (objects) =>
    ofKind(objects, "StatefulSet")
      .map(({ inputs }) => `Service ${textAt(inputs, "spec.serviceName")}`)
      .filter((service) => !objects.some(({ object }) => object === service)),
  "an Ingress or a route leads to a port that its Service has": (objects) =>
    unless(
      ({ inputs }) => {
        const rules = listAt(inputs, "spec.rules");
        const paths = rules.flatMap((rule) => listAt(rule, "http.paths"));
        const backends = [
          ...paths.map((path) => objectAt(path, "backend.service")),
          ...rules.flatMap((rule) => listAt(rule, "backendRefs")),
        ];
        const leads = (backend: JsonObject): boolean => {
          const name = `Service ${textAt(backend, "name")}`;
          const service = objects.find(({ object }) => object === name);
          const { port = null } = backend;
          const wanted = at(port, "name") ?? at(port, "number") ?? port;
          const ports = listAt(service?.inputs, "spec.ports");
          return ports.some((own) => own["name"] === wanted || own["port"] === wanted);
        };
        return backends.length > 0 && backends.every(leads);
      },
      ofKind(objects, "Ingress", "HTTPRoute"),
    ),
  "a policy guards pods that there are, at ports that they have": (objects, pods) =>
    unless(
      ({ inputs }) => {
        const guarded = selected(pods, objectAt(inputs, "spec.podSelector.matchLabels"));
        const named = listAt(inputs, "spec.ingress").flatMap((rule) => listAt(rule, "ports"));
        return (
          guarded.length > 0 &&
          named.every(({ port, protocol }) => resolvesPort(guarded, port, protocol))
        );
      },
      ofKind(objects, "NetworkPolicy"),
    ),
};

const kept = /^(NamespacePatch|PersistentVolumeClaimPatch|SecretPatch) /;

const resources: Readonly<Record<string, Check>> = {
  "a binding gives a role that there is to an account that there is": (objects) =>
    ofKind(objects, "RoleBinding")
      .flatMap(({ inputs }) => [
        `Role ${textAt(inputs, "roleRef.name")}`,
        ...listAt(inputs, "subjects").map((subject) => `ServiceAccount ${textAt(subject, "name")}`),
      ])
      .filter((name) => !objects.some(({ object }) => object === name)),
  "a Secret's values are secret": (objects) =>
    unless(
      ({ inputs: { stringData = {}, data = {} } }) =>
        [stringData, data]
          .flatMap((values) => (isObject(values) ? Object.values(values) : [values]))
          .every((value) => value === "[secret]"),
      ofKind(objects, "Secret"),
    ),
  "a secret is marked wherever it stands, and of all objects only Secrets have it": (objects) => {
    const shows = (values: JsonObject) => /canary|PRIVATE KEY/.test(JSON.stringify(values));
    return unless(
      ({ kind, inputs, open }) => !shows(inputs) && (["", "Secret"].includes(kind) || !shows(open)),
      objects,
    );
  },
  "what takes over an existing object leaves it in the cluster, and nothing else does": (objects) =>
    unless(
      ({ type, lifecycle }) =>
        (lifecycle?.isRetained ?? false) === kept.test(`${type.split(":").at(-1) ?? ""} `),
      objects,
    ),
  "a new size of a claim doesn't replace the StatefulSet": (objects) =>
    unless(
      ({ lifecycle }) => lifecycle?.ignoreChanges?.includes("spec.volumeClaimTemplates") ?? false,
      objects.filter(({ object }) => object === "StatefulSet one"),
    ),
  "a pod that ended otherwise than declared is made again": (objects) =>
    unless(
      ({ lifecycle }) => lifecycle?.replaceOnChanges?.includes("status") ?? false,
      objects.filter(({ inputs }) => inputs["status"] !== undefined),
    ),
  "the next pod or Job has another name, so that it's made before the old one is gone": (objects) =>
    unless(
      ({ inputs, lifecycle }) =>
        at(inputs, "metadata.name") === undefined ||
        lifecycle?.ignoreChanges?.includes("spec") === true,
      ofKind(objects, "Pod", "Job"),
    ),
  // Pulumi replaces a Secret or ConfigMap that keeps its name when its content changes, and with it what takes from it.
  "nothing takes a property from a Secret or ConfigMap that keeps its name": (objects) => {
    const keeping = ofKind(objects, "Secret", "ConfigMap")
      .filter(({ inputs }) => at(inputs, "metadata.name") !== undefined)
      .filter(({ inputs: { data, stringData } }) => (data ?? stringData) !== undefined);
    const ends = keeping.map(({ type, name }) => `${type}::${name}`);
    return unless(
      ({ sources }) =>
        !Object.values(sources)
          .flat()
          .some((urn) => ends.some((end) => urn.endsWith(end))),
      objects,
    );
  },
  "an object stands in the front-end's namespace and has its labels": (objects) =>
    unless(
      ({ inputs }) =>
        at(inputs, "metadata.labels.app.kubernetes.io/managed-by") === "opennebula-kubernetes" &&
        ["one", "cloud"].includes(textAt(inputs, "metadata.namespace")),
      objects.filter(({ kind }) => !["", "Namespace"].includes(kind)),
    ),
};

describe("in every scenario", () => {
  itHolds({ ...network, ...resources });
});

describe("over all scenarios", () => {
  let deployed: Awaited<ReturnType<typeof deployedScenarios>>;

  before(async () => {
    deployed = await deployedScenarios();
  });

  it("the StatefulSet keeps what Kubernetes can't change", () => {
    const fixed = [...deployed.values()].map((objects) => {
      const { inputs } = objects.find(({ object }) => object === "StatefulSet one") ?? {};
      const paths = ["spec.selector", "spec.serviceName", "spec.podManagementPolicy"];
      return JSON.stringify(paths.map((path) => at(inputs, path)));
    });
    expect([...new Set(fixed)]).to.have.length(1);
  });

  // A preview would read nothing where another resource is to be replaced, and pods that take the value would look changed.
  it("an object is looked up without waiting for another resource", () => {
    const waiting = [...lookedUp.values()].flat().filter(({ dependencies }) => dependencies.length);
    expect(waiting.map(({ name }) => name)).to.deep.equal([]);
  });

  for (const [scenario, name, job] of [
    ["declared-hosts", "one-hypervisor-states", "Job one-hypervisors"],
    ["restored", "one-restored-credentials", "Job one-restore"],
  ] as const) {
    it(`${name} is read when ${job} has ended`, () => {
      const lookup = lookedUp.get(scenario)?.find((each) => each.name === name);
      expect(lookup?.made).to.include(job);
    });
  }

  it("each account may do what it must, and nothing else", () => {
    const rights = new Map<string, readonly string[]>();
    for (const { name, inputs } of [...deployed.values()].flatMap((all) => ofKind(all, "Role"))) {
      const rules = listAt(inputs, "rules").map(({ resources: of, resourceNames = "all", verbs }) =>
        [verbs, of, resourceNames].map(String).join(" "),
      );
      rights.set(name, rules);
    }
    const events = ["create events all", "get statefulsets one"];
    expect(Object.fromEntries(rights)).to.deep.equal({
      "one-backup": ["get,patch configmaps one-backup-result-1a2b3c", ...events],
      "one-backup-watchdog": [
        "list pods all",
        "get,patch,delete jobs all",
        "get,patch configmaps one-backup-result-1a2b3c",
        "create events all",
      ],
      "one-first-endpoint": ["get services one", "patch pods one-first-endpoint"],
      "one-hypervisors": ["get,patch configmaps one-hypervisors-result-1a2b3c", ...events],
      "one-raft": [
        "get,patch,watch pods one-0,one-1,one-2",
        "get,patch configmaps one-raft",
        "get statefulsets one",
        "create events all",
        "list endpointslices all",
      ],
      "one-restore": ["get,patch secrets one-restored-1a2b3c"],
      "one-start": [
        "get statefulsets one",
        "list pods,events all",
        "create,patch configmaps one-started",
      ],
    });
  });

  for (const [scenario, later, earlier] of [
    ["tls", "StatefulSet one", "Secret::one-tls"],
    ["everything", "StatefulSet one", "Job::one-database-check"],
    ["minimal", "Job one-start", "StatefulSet::one"],
    ["declared-hosts", "Job one-hypervisors", "Job::one-start"],
    ["backups", "CronJob one-backup", "Job::one-start"],
  ] as const) {
    it(`${later} comes after ${earlier} (${scenario})`, () => {
      const found = deployed.get(scenario)?.find(({ kind, name }) => `${kind} ${name}` === later);
      expect(found?.dependencies.some((urn) => urn.endsWith(earlier))).to.equal(true);
    });
  }
});
