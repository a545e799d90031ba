/** A group as it is written, or what belongs into several places here: values by their paths. */
export type Group = Readonly<Record<string, unknown>>;

/**
 * Where a word belongs: a path here, or one that begins with a point and is in the same group; or a function that answers
 * with values by such paths, or with the end of a sentence that says what to do.
 */
export type Place = string | ((value: unknown, group: Group) => Group | string);

export const because = (reason: string) => (): string => `leave it out, since ${reason}.`;
export const needless = because("the pods have what they need");
export const fixedPorts = (): string =>
  "leave it out, since each port is the one that OpenNebula's tools expect.";
export const ownSettings = (): string =>
  'write OpenNebula\'s own settings such as `settings: [{ file: /etc/one/oned.conf, path: MAC_PREFIX, value: "02:00" }]`.';
export const ownClaim = (): string =>
  "name a claim of yours on it, such as `existingClaim: one-data`.";
export const ownServer = (): string =>
  "OpenNebula takes MariaDB or MySQL, such as `database: { bundled: {} }`.";
export const inKubernetes = (): string =>
  "this file has settings, and no objects of Kubernetes; take the object out, and give it to the cluster with kubectl.";
export const certificateFiles = (): string =>
  "keep certificate and key in a Secret of the type kubernetes.io/tls, and write its name, such as `certificateSecret: one-tls`.";
export const ownObjects = (): string =>
  "leave it out; what is in OpenNebula is made in Sunstone, or by OpenNebula's own provider for Pulumi.";
export const otherLogin = (): string =>
  "write `saml: { entityId: opennebula, identityProviders: [{ issuer: …, certificate: … }] }`, or `ldap`, since OpenNebula knows no other login.";
/** Charts and modules have groups around what is a setting of its own here. */
export const around = (): string => "leave it out, and write what is in it by itself.";

/** A member of a map, whatever it is. */
export function memberOf(value: unknown, key: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined;
}

/** What a text, number or switch is as a text; "" for a group, which may have no text at all. */
export function scalarText(value: unknown): string {
  const isScalar =
    typeof value === "string" || typeof value === "number" || typeof value === "boolean";
  return isScalar ? String(value) : "";
}

/** The text that a value is, or that it has below one of these names. */
export function textIn(value: unknown, ...keys: readonly string[]): string {
  if (Array.isArray(value)) return textIn(value[0], ...keys);
  if (typeof value === "string" || typeof value === "number") return String(value);
  if (typeof value !== "object" || value === null) return "";
  const found = keys.find((key) => key in value);
  return found === undefined ? "" : textIn(Reflect.get(value, found), ...keys);
}

const otherNames: Readonly<Record<string, string>> = { repository: "name", tag: "version" };

export const image = (value: unknown, group: Group): Group | string => {
  const own = textIn(group["reference"]);
  if (own !== "") {
    const isTagged = /[:@][^/]*$/.test(own);
    return isTagged || textIn(value) === ""
      ? "leave it out, since `reference` is all that is needed."
      : { ".reference": `${own}:${textIn(value)}` };
  }
  const [registry, repository, tag, digest] = ["registry", "repository", "tag", "digest"].map(
    (key) => textIn(group[key] ?? group[otherNames[key] ?? ""]),
  );
  if (!repository) {
    return tag
      ? `leave out \`image\`, and write \`version: "${tag.replace(/^v/, "")}"\`.`
      : "leave it out.";
  }
  const version = digest ? `@${digest}` : tag ? `:${tag}` : "";
  return { ".reference": `${registry ? `${registry}/` : ""}${repository}${version}` };
};

export const publicUrl = (value: unknown): Group => {
  const host = textIn(value, "host", "hostname", "name", "hosts").replace(/\/$/, "");
  return { publicUrl: /^https?:/.test(host) ? host : `https://${host || "cloud.example.net"}` };
};

export const issuer =
  (kind: string) =>
  (value: unknown): Group => ({
    ".issuer.name": textIn(value, "name", "issuer"),
    ".issuer.kind": kind,
  });

export const balancerAddress = (value: unknown, group: Group): Group => ({
  "expose.type": group["type"] ?? "LoadBalancer",
  "expose.annotations": { "metallb.io/loadBalancerIPs": textIn(value) },
});

export const ldapServer = (value: unknown): Group => {
  const [, scheme, host, port] = /^(ldaps?):\/\/([^:/]+)(?::(\d+))?/.exec(textIn(value)) ?? [];
  return {
    ".hosts": [host ?? value],
    ...(port === undefined ? {} : { ".port": Number(port) }),
    ...(scheme === "ldaps" ? { ".encryption": "simple_tls" } : {}),
  };
};

export const ownRepository = (): string =>
  "write where they are to be, such as `repository: { volume: { size: 50Gi } }`.";

/** A management controller with its login, as a group of its own or as an address. */
export function controller(kind: string, value: unknown): Group {
  const [user, password] = [memberOf(value, "user"), memberOf(value, "password")];
  return {
    [kind]: textIn(value, "address", "host", "ip", "url"),
    ...(user !== undefined && { user }),
    ...(password !== undefined && { password }),
  };
}

/** Values by their places below another place. */
export function within(place: string, values: Group): Group {
  return Object.fromEntries(Object.entries(values).map(([key, one]) => [`${place}.${key}`, one]));
}

export const powerControl = (_: unknown, group: Group): Group => {
  const address = textIn(group["address"] ?? group["host"] ?? group["url"]).replace(
    /^https?:\/\//,
    "",
  );
  return group["type"] === "ipmi"
    ? { ".ipmi": address }
    : { ".redfish": `https://${address || "kvm1-bmc.example.net"}` };
};

/** A database of a chart's own, or one that is named. */
export const bundledOrNot = (value: unknown): Group =>
  textIn(value, "host", "hostname", "url") === ""
    ? { "database.bundled": sized(/"size":"(\w+)"/.exec(JSON.stringify(value))?.[1]) }
    : { database: value };

function sized(size: string | undefined): Group {
  return size === undefined ? {} : { size };
}

/** Place, name and login of a database, from its address. User and password go into a Secret. */
export const databaseAt = (value: unknown): Group => {
  const [, host, port, name] =
    /^[a-z+]+:\/\/(?:[^/]*@)?([^:/@]+)(?::(\d+))?(?:\/([\w-]+))?/.exec(textIn(value)) ?? [];
  return {
    ".host": host ?? "db.example.net",
    ...(port === undefined ? {} : { ".port": Number(port) }),
    ...(name === undefined ? {} : { ".name": name }),
    ".existingSecret": "one-database",
  };
};

export const serverAt = (value: unknown): Group => {
  const [, user, host, port, path] =
    /^sftp:\/\/(?:([\w.-]+)(?::[^/@]*)?@)?([\w.-]+)(?::(\d+))?(\/.*)?$/.exec(textIn(value)) ?? [];
  const found = {
    ".host": host ?? "nas.example.net",
    ".user": user,
    ".port": port && Number(port),
    ".path": path,
  };
  return Object.fromEntries(Object.entries(found).filter(([, part]) => part !== undefined));
};

/** A time of day as a schedule. */
export const timeOfDay = (value: unknown): Group => {
  const [, hour = "2", minute = "0"] = /^(\d{1,2}):(\d\d)/.exec(textIn(value)) ?? [];
  return { ".schedule": `${Number(minute)} ${Number(hour)} * * *` };
};

/** A certificate of an Ingress: charts name a Secret, or only say that there is one. */
export const ingressCertificate = (value: unknown): Group | string => {
  const secret = textIn(value, "secretName", "secret");
  return secret === ""
    ? "name the Secret with its certificate, such as `tlsSecret: one-tls`, or who issues one, such as `issuer: { name: letsencrypt, kind: ClusterIssuer }`."
    : { ".tlsSecret": secret };
};

export const gateway = (value: unknown): Group => {
  const parts = ["name", "namespace", "sectionName"].map(
    (key) => [`.${key}`, textIn(value, key)] as const,
  );
  return Object.fromEntries(parts.filter(([, text]) => text !== ""));
};
