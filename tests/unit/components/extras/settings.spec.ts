import { expect } from "chai";
import { checkSource, findRemovedDatastore } from "../../../../components/extras/guards";
import { describeValidation } from "../../../support/validation/problems";

const datastore = "/var/lib/one/datastores/100";
const volume = { name: "iso", mountPath: "/mnt/iso", existingClaim: "iso" };
const nfs = { server: "nas.example.net", path: "/iso" };

describeValidation(
  "an extra volume",
  (change) => ({ pod: { volumes: [{ ...volume, ...change }] } }),
  {
    valid: [
      {},
      { mountPath: datastore },
      { mountPath: "/run/secrets/array" },
      { name: "data" },
      { containers: ["fireedge"] },
    ],
    invalid: [
      ...[
        "mnt",
        "/mnt/",
        "/mnt/../etc",
        "/",
        "/var/lib",
        "/var/lib/one/.ssh/config",
        "/etc/one/hm",
        "/var/lib/one/datastores",
        `${datastore}/a`,
      ].map((mountPath) => [{ mountPath }, "Invalid", "pod.volumes[0].mountPath"] as const),
      [{ mountPath: undefined }, "Required", "pod.volumes[0].mountPath"],
      [{ name: "logs" }, "Invalid", "pod.volumes[0].name"],
      [{ subPath: "../a" }, "Invalid", "pod.volumes[0].subPath"],
      [{ existingSecret: "iso" }, "Conflict", "pod.volumes[0]"],
      [{ existingClaim: "data-one-0" }, "Conflict", "pod.volumes[0].existingClaim"],
      [{ existingClaim: undefined, nfs }, "NotSupported", "pod.volumes[0].nfs"],
      [{ existingClaim: undefined, mountPath: datastore }, "Conflict", "pod.volumes[0].mountPath"],
      [{ mountPath: datastore, containers: ["oned"] }, "Conflict", "pod.volumes[0].containers"],
      [{ containers: ["oneks"] }, "NotSupported", "pod.volumes[0].containers"],
      [
        { mountPath: "/var/lib/one/.config", containers: ["onegate"] },
        "NotSupported",
        "pod.volumes[0].containers",
      ],
    ],
  },
);

const sidecar = { name: "shipper", image: "shipper:1" };
const variable = { name: "A", value: "" };

describeValidation("the pod's extras", (pod) => ({ pod }), {
  valid: [
    { env: [variable, { ...variable, containers: ["fireedge"] }] },
    {
      volumes: [{ name: "spool" }],
      sidecars: [{ ...sidecar, volumeMounts: [{ name: "spool", mountPath: "/data" }] }],
    },
  ],
  invalid: [
    ...["PATH", "OPENNEBULA_REPLICAS", "TZ", "https_proxy", "1A"].map(
      (name) => [{ env: [{ ...variable, name }] }, "Invalid", "pod.env[0].name"] as const,
    ),
    [{ env: [{ name: "A" }] }, "Required", "pod.env[0]"],
    [{ env: [variable, variable] }, "Duplicate", "pod.env[1].name"],
    [
      { volumes: [volume, { name: "b", mountPath: "/mnt" }] },
      "Duplicate",
      "pod.volumes[1].mountPath",
    ],
    [{ sidecars: [{ ...sidecar, name: "oned" }] }, "Invalid", "pod.sidecars[0].name"],
    [
      { sidecars: [{ ...sidecar, ports: [{ containerPort: 2633 }] }] },
      "Invalid",
      "pod.sidecars[0].ports[0].containerPort",
    ],
    [
      { sidecars: [{ ...sidecar, volumeMounts: [{ name: "credentials", mountPath: "/a" }] }] },
      "Invalid",
      "pod.sidecars[0].volumeMounts[0].name",
    ],
  ],
});

const withSource = (valueFrom: object) => ({ env: [{ name: "A", valueFrom }] });
const port = { containerPort: 80 };
const logs = { name: "logs", mountPath: "/logs" };

describeValidation("a sidecar", (change) => ({ pod: { sidecars: [{ ...sidecar, ...change }] } }), {
  valid: [
    {
      env: [{ name: "log.level" }],
      ports: [port, { ...port, name: "9p", protocol: "UDP", hostPort: 0 }],
    },
    withSource({ fieldRef: { fieldPath: "metadata.labels['example.net/a']" } }),
    withSource({ resourceFieldRef: { resource: "limits.memory", divisor: "1024Ki" } }),
    withSource({ configMapKeyRef: { name: "a", key: ".env", optional: true } }),
  ],
  invalid: (
    [
      [{ image: "a:1 " }, "Invalid", "image"],
      [{ ports: [{ ...port, name: "prometheus-metrics" }] }, "Invalid", "ports[0].name"],
      [{ ports: [{ ...port, protocol: "tcp" }] }, "Invalid", "ports[0].protocol"],
      [{ ports: [port, port] }, "Duplicate", "ports[1].containerPort"],
      [{ env: [variable, variable] }, "Duplicate", "env[1].name"],
      [{ volumeMounts: [logs, logs] }, "Duplicate", "volumeMounts[1].mountPath"],
      [withSource({}), "Required", "env[0].valueFrom"],
      [
        withSource({ secretKeyRef: { key: "a" } }),
        "Required",
        "env[0].valueFrom.secretKeyRef.name",
      ],
      [
        withSource({ fieldRef: { fieldPath: "status.podIp" } }),
        "Invalid",
        "env[0].valueFrom.fieldRef.fieldPath",
      ],
    ] as const
  ).map(([change, code, path]) => [change, code, `pod.sidecars[0].${path}`]),
});

describe("the guards of extra volumes", () => {
  const check = (mode: string, replicas: number) =>
    checkSource(
      "PersistentVolumeClaim",
      { status: "found", object: { spec: { accessModes: [mode] } } },
      replicas,
    );

  it("reject a PVC that is missing, or that the pods can't share", () => {
    expect(checkSource("Secret", { status: "missing" }, 1)).to.contain("is not a Secret");
    expect(check("ReadWriteOncePod", 1)).to.contain("preflight");
    expect(check("ReadWriteOnce", 3)).to.contain("3 replicas");
    expect([check("ReadWriteOnce", 1), check("ReadWriteMany", 3)]).to.deep.equal([
      undefined,
      undefined,
    ]);
  });

  it("find a datastore whose volume is removed while it is writable", () => {
    const build = (...mounts: object[]) => ({
      spec: {
        template: { spec: { containers: [{ volumeMounts: [{ mountPath: "/tmp" }, ...mounts] }] } },
      },
    });
    const mount = { mountPath: datastore };
    expect(findRemovedDatastore(build(mount), build())).to.equal("100");
    expect(findRemovedDatastore(build(mount), build({ ...mount, readOnly: true }))).to.equal(
      undefined,
    );
    expect(
      findRemovedDatastore(build({ ...mount, readOnly: true }, { mountPath: "/mnt" }), build()),
    ).to.equal(undefined);
  });
});
