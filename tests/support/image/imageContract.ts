import type { OpenNebulaArgs } from "../../../index";
import { deploy } from "../mocks";
import { listTemplateContainers, getPodTemplate } from "../pulumi/deploymentCases";
import {
  isObject,
  type Json,
  type JsonObject,
  getListAt,
  withRevealedSecrets,
  getStringAt,
} from "../util/jsonPath";
import { sampleKeys } from "../util/sampleKeys";

const image = { reference: `registry.example.net/one@sha256:${"a".repeat(64)}` };
const bucket = {
  endpoint: "https://s3.example.net",
  bucket: "backups",
  accessKeyId: "id",
  secretAccessKey: "key",
};

/** Arguments that users of earlier releases have deployed. Add cases, but never change existing ones. */
const cases: Readonly<Record<string, Partial<OpenNebulaArgs>>> = {
  minimal: {},
  hosts: {
    hypervisors: [{ name: "kvm1" }, { name: "kvm2", address: "192.0.2.2" }],
    enrolment: { login: { privateKey: sampleKeys.openssh.privateKey } },
    encryptMonitoring: true,
    tproxy: { enabled: true },
    expose: { type: "LoadBalancer" },
  },
  database: {
    database: { host: "db.example.net", existingSecret: "login" },
    backup: { repository: { s3: bucket }, include: ["datastores"] },
    vmBackup: { repository: { s3: bucket } },
    showback: { costs: { cpu: 1 } },
    timeZone: "Europe/Berlin",
  },
  replicas: {
    replicas: 3,
    storage: { datastores: { accessMode: "ReadWriteMany" } },
    metrics: {},
    backup: {},
    vmBackup: { repository: { volume: { accessMode: "ReadWriteMany" } } },
    tls: { selfSigned: {} },
    hostname: "one.example.net",
  },
  restored: {
    restore: { repository: { volume: { existingClaim: "nas" } }, password: "former-password" },
    remotes: [{ path: "hooks/login", content: "text" }],
  },
};

/**
 * Space-separated environment variable names and mount paths, by entrypoint command. The key "files" lists the file
 * names and JSON keys for all commands.
 */
export type ImageInputs = Readonly<Record<string, string>>;

/** Deploys each case with the current component, and returns the objects by case name. */
export async function deployContractCases(): Promise<
  Readonly<Record<string, readonly JsonObject[]>>
> {
  const all: Record<string, readonly JsonObject[]> = {};
  for (const [name, args] of Object.entries(cases)) {
    const { resources, errors } = await deploy({ version: "7.4.0", image, ...args });
    if (errors.length > 0) throw new Error(`${name}: ${errors.join()}`);
    all[name] = resources.map(({ revealedInputs }) => withRevealedSecrets(revealedInputs));
  }
  return all;
}

/** Extracts the inputs that these objects pass to the image's entrypoint commands. */
export function extractImageInputs(objects: readonly JsonObject[]): ImageInputs {
  const inputs = new Map<string, Set<string>>();
  const add = (command: string, names: readonly string[]): void => {
    inputs.set(command, new Set([...(inputs.get(command) ?? []), ...names]));
  };
  for (const object of objects) {
    for (const container of listTemplateContainers(getPodTemplate(object))) {
      const [command] = Array.isArray(container["args"]) ? container["args"] : [];
      if (container["image"] !== image.reference || typeof command !== "string") continue;
      const env = getListAt(container, "env").map((variable) => getStringAt(variable, "name"));
      const mounts = getListAt(container, "volumeMounts").map((mount) =>
        getStringAt(mount, "mountPath"),
      );
      add(command, [...env, ...mounts]);
    }
    add("files", Object.entries(getObjectFiles(object)).flatMap(listFileKeys));
  }
  const entries = [...inputs].map(
    ([command, names]) => [command, [...names].sort().join(" ")] as const,
  );
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the files of a ConfigMap or Secret, or an empty object for other kinds. */
export function getObjectFiles(object: JsonObject): JsonObject {
  const files = [object["data"], object["stringData"]].filter(isObject);
  return Object.assign({}, ...files) as JsonObject;
}

// The keys of a JSON plan are part of the contract, because the image may depend on any of them.
function listFileKeys([file, content]: [string, Json]): string[] {
  const isPlan = /^(hypervisors|settings)[.]json$/.test(file) && typeof content === "string";
  return [
    file,
    ...(isPlan ? listKeyPaths(JSON.parse(content) as Json).map((key) => `${file}:${key}`) : []),
  ];
}

function listKeyPaths(value: Json, path = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listKeyPaths(item, `${path}[]`));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, member]) => {
    const keyPath = path === "" ? key : `${path}.${key}`;
    return [keyPath, ...listKeyPaths(member, keyPath)];
  });
}

if (require.main === module) {
  void deployContractCases().then((all) => {
    const inputs = Object.entries(all).map(
      ([name, objects]) => [name, extractImageInputs(objects)] as const,
    );
    process.stdout.write(`${JSON.stringify(Object.fromEntries(inputs), undefined, 2)}\n`);
  });
}
