import { OneClient } from "../../../cli/commands/quickstart/vm/client";
import { alpineAppliances } from "./marketplaceCatalog";

/** An OpenNebula object, as the fields of its XML. */
export interface Fields {
  [name: string]: string | string[] | Fields;
}

const elements = {
  hook: "HOOK",
  host: "HOST",
  image: "IMAGE",
  market: "MARKETPLACE",
  marketapp: "MARKETPLACEAPP",
  template: "VMTEMPLATE",
  user: "USER",
  vm: "VM",
  vnet: "VNET",
};

type Kind = keyof typeof elements;

/** Fakes the OpenNebula commands that `quickstart` runs in the front-end's pod. A VM runs at once if its architecture fits. */
export class FakeOneCommands {
  private readonly objects = new Map<Kind, Fields[]>();
  private nextId = 0;
  /** The commands that changed something. */
  readonly changes: string[] = [];
  /** The state that new images get. */
  imageState = "1";
  /** If set, VMs fail to boot with this error. */
  bootError = "";
  readonly client = new OneClient(this, { apiVersion: "v1", kind: "Pod", name: "quick-0" }, 0);

  constructor(private readonly architecture = "x86_64") {
    this.add("user", { NAME: "oneadmin" });
    this.addCatalog();
  }

  addCatalog(): void {
    for (const { name, "os-arch": ARCHITECTURE } of alpineAppliances) {
      this.add("marketapp", { NAME: name, STATE: "1", TEMPLATE: { ARCHITECTURE } });
    }
  }

  all(kind: Kind): Fields[] {
    const objects = this.objects.get(kind) ?? [];
    this.objects.set(kind, objects);
    return objects;
  }

  add(kind: Kind, fields: Fields): Fields {
    const object = { ID: String(this.nextId++), UID: "0", TEMPLATE: {}, ...fields };
    this.all(kind).push(object);
    return object;
  }

  /** Creates an image and a template, as `onemarketapp export` does. */
  export(app: string, NAME: string): Fields {
    const source = this.get("marketapp", app);
    const TEMPLATE = { FROM_APP_NAME: source["NAME"] ?? "", ERROR: "the download failed" };
    const image = this.add("image", { NAME, STATE: this.imageState, TEMPLATE });
    return this.add("template", {
      NAME,
      TEMPLATE: {
        OS: { ARCH: readText(source, "TEMPLATE/ARCHITECTURE") },
        DISK: { IMAGE_ID: readText(image, "ID") },
        GRAPHICS: { LISTEN: "0.0.0.0", TYPE: "vnc" },
        CONTEXT: { NETWORK: "YES", SSH_PUBLIC_KEY: "$USER[SSH_PUBLIC_KEY]" },
      },
    });
  }

  /** Creates a VM, as `onetemplate instantiate` does. */
  instantiate(template: string, NAME: string, USER_TEMPLATE: Fields = {}): Fields {
    const TEMPLATE = structuredClone(readFields(this.get("template", template), "TEMPLATE"));
    const image = this.get("image", readText(TEMPLATE, "DISK/IMAGE_ID"));
    merge(TEMPLATE, { DISK: { IMAGE: readText(image, "NAME") }, NIC: { IP: "192.168.122.100" } });
    if (readText(TEMPLATE, "CONTEXT/SSH_PUBLIC_KEY")) {
      const SSH_PUBLIC_KEY = readText(this.get("user", "0"), "TEMPLATE/SSH_PUBLIC_KEY");
      merge(TEMPLATE, { CONTEXT: { SSH_PUBLIC_KEY } });
    }
    const vm = this.add("vm", { NAME, STATE: "1", LCM_STATE: "0", TEMPLATE, USER_TEMPLATE });
    if (readText(TEMPLATE, "OS/ARCH") === this.architecture) this.boot(vm);
    return vm;
  }

  output(_pod: unknown, _container: string, argv: readonly string[]): Promise<string> {
    return Promise.resolve(argv).then(() => this.execute(argv));
  }

  private execute(argv: readonly string[]): string {
    const hasTemplate = argv[1] === "-ec";
    const command = hasTemplate ? argv.slice(5) : argv;
    const [program = "", action = "", ...options] = command;
    const kind = program.slice("one".length) as Kind;
    const args = options.filter((option) => !option.startsWith("--"));
    if (action === "list") {
      const pool = this.all(kind).filter((object) => kind !== "vm" || object["STATE"] !== "6");
      return `<${elements[kind]}_POOL>${pool.map((object) => this.format(kind, object)).join("")}</${elements[kind]}_POOL>`;
    }
    if (action === "show") return this.format(kind, this.get(kind, args[0] ?? ""));
    this.changes.push(command.join(" "));
    if (command.join(" ").includes("onemarket enable")) this.addCatalog();
    if (kind in elements) {
      this.change(kind, action, args, parseTemplate(hasTemplate ? (argv[4] ?? "") : ""));
    }
    return "";
  }

  private change(
    kind: Kind,
    action: string,
    [first = "", second = ""]: string[],
    fields: Fields,
  ): void {
    if (action === "create") {
      this.add(kind, { NAME: readText(fields, "NAME"), STATE: "1", TEMPLATE: fields });
    } else if (action === "export") this.export(first, second);
    else if (action === "instantiate") this.instantiate(second, first, fields);
    else if (action === "delete") {
      this.all(kind).splice(this.all(kind).indexOf(this.get(kind, first)), 1);
    } else if (action === "terminate") this.get(kind, first)["STATE"] = "6";
    else if (action === "updateconf") merge(this.get(kind, first), { TEMPLATE: fields });
    else if (action !== "update") this.boot(this.get(kind, first));
    else {
      Object.assign(
        readFields(this.get(kind, first), kind === "vm" ? "USER_TEMPLATE" : "TEMPLATE"),
        fields,
      );
    }
  }

  private boot(vm: Fields): void {
    merge(vm, {
      STATE: "3",
      LCM_STATE: this.bootError ? "36" : "3",
      USER_TEMPLATE: { ERROR: this.bootError },
    });
    vm["HISTORY_RECORDS"] = { HISTORY: { SEQ: "0" } };
  }

  private get(kind: Kind, key: string): Fields {
    const object = this.all(kind).find(({ ID, NAME }) => ID === key || NAME === key);
    if (object === undefined) throw new Error(`${kind} ${key} not found`);
    return object;
  }

  private format(kind: Kind, object: Fields): string {
    const users = this.all("vm").filter(
      (vm) => vm["STATE"] !== "6" && readText(vm, "TEMPLATE/DISK/IMAGE_ID") === object["ID"],
    );
    return formatXml({
      [elements[kind]]: { ...object, VMS: { ID: users.map((vm) => readText(vm, "ID")) } },
    });
  }
}

/** Returns the text at a path such as "TEMPLATE/OS/ARCH", or "". */
export function readText(fields: Fields | undefined, path: string): string {
  const names = path.split("/");
  const value = names.slice(0, -1).reduce(readFields, fields ?? {})[names.at(-1) ?? ""];
  return typeof value === "string" ? value : "";
}

function readFields(fields: Fields, name: string): Fields {
  const value = fields[name];
  return typeof value === "object" && !Array.isArray(value) ? value : {};
}

function merge(target: Fields, source: Fields): Fields {
  for (const [name, value] of Object.entries(source)) {
    target[name] =
      typeof value === "string" ? value : merge(readFields(target, name), readFields(source, name));
  }
  return target;
}

function formatXml(fields: Fields): string {
  const entries = Object.entries(fields).flatMap(([name, values]) =>
    [values]
      .flat()
      .map(
        (value) =>
          `<${name}>${typeof value === "string" ? `<![CDATA[${value}]]>` : formatXml(value)}</${name}>`,
      ),
  );
  return entries.join("\n");
}

function parseTemplate(text: string): Fields {
  const matches = text.matchAll(/(\w+)=(?:"([^"]*)"|\[((?:"[^"]*"|[^\]"])*)\])/g);
  return Object.fromEntries(
    [...matches].map(([, name = "", value, vector = ""]) => [name, value ?? parseTemplate(vector)]),
  );
}
