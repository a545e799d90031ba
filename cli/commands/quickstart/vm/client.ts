import { poll } from "../../../../components/util";
import type { ObjectRef, KubeApi } from "../../../lib/kubernetes/client";
import { parseXml, type XmlElement } from "./xml";

// The XML element name of each kind of OpenNebula object, keyed by its CLI command without the "one" prefix.
const elementNames = {
  hook: "HOOK",
  host: "HOST",
  image: "IMAGE",
  market: "MARKETPLACE",
  marketapp: "MARKETPLACEAPP",
  template: "VMTEMPLATE",
  user: "USER",
  vm: "VM",
  vnet: "VNET",
} as const;

type Kind = keyof typeof elementNames;

/** Attributes of an OpenNebula template. An object is a vector attribute, such as `GRAPHICS = [ ... ]`. */
export type Attributes = Readonly<Record<string, string | Readonly<Record<string, string>>>>;

export const oneadminUserId = "0";

/** Runs OpenNebula's commands as oneadmin in the front-end's pod. It reads XML only, because tables truncate names. */
export class OneClient {
  constructor(
    private readonly api: Pick<KubeApi, "output">,
    private readonly pod: ObjectRef,
    private readonly pollMilliseconds = 1000,
  ) {}

  /** Runs a command and returns its output. Rejects if the command fails. */
  run(...command: readonly string[]): Promise<string> {
    return this.api.output(this.pod, "oned", command);
  }

  /** Runs a command with a template file as its last argument. */
  async runWithTemplate(command: readonly string[], attributes: Attributes): Promise<void> {
    const script = `file=$(mktemp); trap 'rm -f "$file"' EXIT; printf '%s\\n' "$1" >"$file"; "\${@:2}" "$file"`;
    await this.run("bash", "-ec", script, "bash", formatTemplate(attributes), ...command);
  }

  async list(kind: Kind): Promise<XmlElement[]> {
    const name = elementNames[kind];
    return parseXml(await this.run(`one${kind}`, "list", "--xml"), `${name}_POOL`).findAll(name);
  }

  /** Returns an object with all of its attributes. */
  async show(kind: Kind, id: string): Promise<XmlElement> {
    return parseXml(await this.run(`one${kind}`, "show", id, "--xml"), elementNames[kind]);
  }

  /** Returns oneadmin's oldest object with a name. Other users can use the same name. */
  async find(kind: Kind, name: string): Promise<XmlElement | undefined> {
    return selectOwned(await this.list(kind), name);
  }

  /** Calls `check` until it returns a value. Returns undefined after the timeout. */
  async poll<T>(
    timeoutSeconds: number,
    check: () => Promise<T | undefined>,
  ): Promise<T | undefined> {
    let seconds = 0;
    const result = await poll(this.pollMilliseconds, async () => {
      const started = Date.now();
      const value = await check();
      seconds += 1 + Math.floor((Date.now() - started) / 1000);
      return value ?? (seconds < timeoutSeconds ? undefined : null);
    });
    return result ?? undefined;
  }
}

/** Returns oneadmin's oldest object with a name. */
export function selectOwned(objects: readonly XmlElement[], name: string): XmlElement | undefined {
  return objects
    .filter((object) => object.text("NAME") === name && object.text("UID") === oneadminUserId)
    .sort((a, b) => Number(a.text("ID")) - Number(b.text("ID")))[0];
}

/** Returns the child elements of a vector attribute as an object, or an empty object if the attribute is missing. */
export function readVector(object: XmlElement, path: string): Record<string, string> {
  const children = object.findAll(path)[0]?.children ?? [];
  return Object.fromEntries(children.map(({ name, content }) => [name, content]));
}

function formatTemplate(attributes: Attributes): string {
  const format = ([name, value]: [string, Attributes[string]]): string =>
    typeof value === "string"
      ? `${name}="${value.replaceAll('"', '\\"')}"`
      : `${name}=[${Object.entries(value).map(format).join(",")}]`;
  return Object.entries(attributes).map(format).join("\n");
}
