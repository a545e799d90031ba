import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { createSnapshot } from "../../../../cli/lib/plan/compare/snapshot";
import { computePlan, getVerdict } from "../../../../cli/lib/plan/plan";
import { getInputType } from "../../../../components/validation";
import { OpenNebula, type OpenNebulaArgs } from "../../../../index";
import { evaluateFunction } from "../../../support/pulumi/evaluateInProcess";
import { minimal, scenarios } from "../../../support/scenarios";

type Path = readonly string[];

const s3 = {
  endpoint: "https://s3.example.net",
  bucket: "one",
  accessKeyId: "key",
  secretAccessKey: "secret-key",
};
const deployments: readonly OpenNebulaArgs[] = [
  ...Object.values(scenarios),
  {
    ...minimal,
    hostname: "one.example.net",
    timeZone: "Europe/Berlin",
    backup: { repository: { s3 }, password: "correct-horse-battery" },
    vmBackup: { repository: { s3: { ...s3, bucket: "vms", accessKeyId: "canary-vms-id" } } },
  },
  {
    ...minimal,
    expose: { type: "LoadBalancer", externalTrafficPolicy: "Local" },
    access: { hypervisorRanges: ["198.51.100.0/24"], clientRanges: ["192.0.2.0/24"] },
    internetProxy: { url: "http://proxy.example.net:3128" },
    recovery: {},
    hypervisors: [
      {
        name: "kvm1",
        powerControl: { redfish: "https://bmc.example.net", user: "root", password: "calvin" },
      },
    ],
    credentials: { oneadminPassword: "correct-horse-battery" },
    tls: { enabled: false },
    federation: {
      mode: "slave",
      master: "http://berlin.example.net:2633/RPC2",
      endpoint: "http://paris.example.net:2633/RPC2",
    },
    remotes: [{ path: "hooks/notify.sh", content: "#!/bin/sh" }],
    pod: { env: [{ name: "REGION", value: "eu" }] },
  },
];

function listPaths(value: unknown, parent: Path = []): Path[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) => [
    [...parent, key],
    ...listPaths(part, [...parent, key]),
  ]);
}

function replaceAt<T extends object>(object: T, [key = "", ...rest]: Path, value: unknown): T {
  const child: unknown = Reflect.get(object, key);
  const part = rest.length > 0 && child instanceof Object ? replaceAt(child, rest, value) : value;
  return Object.assign(Array.isArray(object) ? [] : {}, object, { [key]: part });
}

async function takeSnapshot(getArgs: () => OpenNebulaArgs) {
  const files = { "Pulumi.dev.yaml": "environment: [shared]" };
  const program = (): void => {
    new OpenNebula("one", getArgs());
  };
  return createSnapshot(await evaluateFunction(program, files, { key: "key" }), {}, "key");
}

describe("an input that is unknown offline passes validation, and is named in the plan", () => {
  const tested = new Set<string>();
  for (const args of deployments) {
    let known: ReturnType<typeof takeSnapshot> | undefined;
    for (const path of listPaths(args)) {
      const title = path.join(".").replace(/\.\d+/g, "[]");
      const type = getInputType(title.replaceAll("[]", ""));
      if (tested.has(title)) continue;
      tested.add(title);
      const sources: (() => unknown)[] = [() => new pulumi.Config().requireObject("value")];
      if (type !== undefined && type.plain !== true && !title.endsWith("]")) {
        sources.push(() => new pulumi.StackReference("infra").getOutput("value"));
      }
      it(title, async () => {
        const before = await (known ??= takeSnapshot(() => args));
        for (const read of sources) {
          const plan = computePlan(before, await takeSnapshot(() => replaceAt(args, path, read())));
          expect(getVerdict([plan])).not.to.equal("nothing");
          expect(plan.uncompared?.inputs.map(({ input }) => input).join()).to.contain(path[0]);
        }
      });
    }
  }
});
