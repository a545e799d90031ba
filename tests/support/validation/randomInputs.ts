// Generates names, addresses and `pod` entries on both sides of what Kubernetes accepts.
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import type { LooseArgs } from "./looseArgs";

const affixes = ["A", "9", "-", ".", "_", " ", "\n", "/", ":", "=", "--", "..", "é", "%eth0"];

/** Returns one of the samples, often with a small mistake or at a length limit. */
function near(...samples: string[]): Arbitrary<string> {
  const sample = fc.constantFrom(...samples);
  const affix = fc.constantFrom(...affixes);
  const length = fc.constantFrom(15, 16, 42, 43, 57, 58, 63, 64, 253, 254);
  return fc.oneof(
    { arbitrary: sample, weight: 6 },
    sample.map((text) => text.toUpperCase()),
    fc.tuple(sample, affix).map((parts) => parts.join("")),
    fc.tuple(affix, sample).map((parts) => parts.join("")),
    fc.tuple(sample, length).map(([text, size]) => text.padStart(size, "a")),
  );
}

type Fields = Record<string, Arbitrary<unknown>>;

function object(required: Fields, optional: Fields = {}): Arbitrary<LooseArgs> {
  const rare = Object.entries(optional).map(
    ([key, value]) => [key, fc.option(value, { freq: 2, nil: undefined })] as const,
  );
  return fc.record({ ...required, ...Object.fromEntries(rare) }, { noNullPrototype: true });
}

/** Returns an object with one of the fields. */
function anyOf(fields: Fields): Arbitrary<LooseArgs> {
  return fc.oneof(...Object.entries(fields).map(([key, value]) => object({ [key]: value })));
}

const list = (entry: Arbitrary<unknown>) => fc.array(entry, { minLength: 1, maxLength: 2 });

export const randomName = near("one", "a-1", "b", "web", "a.b", "1");

const name = randomName;
const ip = near("192.0.2.7", "192.0.2.010", "2001:db8::a", "2001:0db8:0::1", "::ffff:192.0.2.8");
const address = fc.oneof(
  near("One-FE01.example.net", "fe", "a.SVC.example", "xn--bcher-kva.example"),
  ip,
);
const range = near(
  "192.0.2.0/24",
  "192.0.2.9/24",
  "2001:db8::a/64",
  "::ffff:192.0.2.0/120",
  "::/0",
);
const map = fc.dictionary(near("team", "example.net/a"), name, {
  minKeys: 1,
  maxKeys: 1,
  noNullPrototype: true,
});
const port = fc.constantFrom(0, -1, 80.5, 80, 8080, 8081, 9000, 65_535, 65_536);
const path = near("/mnt/a", "/mnt/b", "/opt/c", "/var/lib/one/datastores/100", "/var/tmp");
const keyRef = object({ key: near("token", ".a") }, { name });
const sources = {
  secretKeyRef: keyRef,
  configMapKeyRef: keyRef,
  fieldRef: object(
    {
      fieldPath: near(
        "status.podIP",
        "spec.host",
        "status.phase",
        "metadata.labels",
        "metadata.labels['a']",
        "metadata.labels['a b']",
      ),
    },
    { apiVersion: near("v1") },
  ),
  resourceFieldRef: object(
    { resource: near("limits.cpu", "requests.memory", "memory") },
    { divisor: near("1", "1m", "1Mi", "1000m", "2") },
  ),
};
const valueFrom = fc.oneof(anyOf(sources), object({}, sources));
const variable = object({ name: near("A", "B", "c_1", "CLAIM_0") }, { value: name, valueFrom });
const amounts = anyOf({ cpu: near("100m", "2"), memory: near("64Mi", "1e9") });
const subPath = near("a", "a/b");

const sidecarFields = {
  env: list(variable),
  ports: list(
    object({ containerPort: port }, { name, protocol: near("TCP", "UDP", "tcp"), hostPort: port }),
  ),
  volumeMounts: list(object({ name: fc.constant("logs"), mountPath: path }, { subPath })),
  resources: object({}, { requests: amounts, limits: amounts }),
};
const volumeSources = {
  existingClaim: name,
  existingSecret: name,
  existingConfigMap: name,
  nfs: object({ server: address, path }),
  csi: object({ driver: near("csi.example.net") }, { nodePublishSecretRef: object({}, { name }) }),
};

/** Returns a list of one entry, which has the common fields and one of the others. */
function entry(common: Arbitrary<LooseArgs>, others: Fields) {
  return fc.tuple(common, anyOf(others)).map(([first, second]) => [{ ...first, ...second }]);
}

const pod = anyOf({
  annotations: fc.oneof(map, fc.constant({ "vault.hashicorp.com/agent-inject": "true" })),
  env: list(variable),
  volumes: entry(object({ name, mountPath: path }, { subPath }), volumeSources),
  sidecars: entry(object({ name, image: near("busybox:1.37") }), sidecarFields),
});

/** A value for one input, which may be invalid. */
export const randomInput = fc.oneof(
  object({ pod }),
  anyOf({
    namespace: name,
    clusterDomain: near("cluster.example"),
    labels: map,
    annotations: map,
    hostname: address,
    monitorAddress: address,
    monitorPort: port,
    publicUrl: address.map((host) => `https://${host}`),
    ingress: anyOf({ className: name, tlsSecret: name, annotations: map }),
    expose: anyOf({
      externalIPs: list(ip),
      loadBalancerSourceRanges: list(range),
      loadBalancerClass: near("example.net/lb"),
      annotations: map,
    }),
    access: anyOf({
      hypervisorRanges: list(range),
      clientRanges: list(range),
      proxies: list(anyOf({ namespace: name, range })),
      destinations: list(object({ range }, { ports: list(port) })),
    }),
    database: object({ host: address, existingSecret: name }),
    hypervisors: list(object({ name: address }, { address, sshPort: port })),
    image: object({ pullSecrets: list(name) }),
    storage: anyOf({ storageClass: name, existingClaim: name }),
    scheduling: object({ nodeSelector: map }),
    tls: object({ certificateSecret: name }),
  }),
);
