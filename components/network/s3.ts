import * as pulumi from "@pulumi/pulumi";
import {
  certificateInput,
  checkFields,
  objectNameRule,
  type Problems,
  type Rule,
  urlRule,
} from "../validation";
import { type Server, serverAt, type Store } from "./policy/destinations";

/** A bucket, made at the first backup if it is missing and the key may make it. */
export interface S3Bucket {
  /** URL of the service, without bucket and without credentials. Default: "https://s3.amazonaws.com". */
  endpoint?: pulumi.Input<string>;
  /** Name of the bucket. */
  bucket: pulumi.Input<string>;
  /** Folder in the bucket. Default: the bucket itself. */
  prefix?: pulumi.Input<string>;
  /** Region. Default: the service's own. */
  region?: pulumi.Input<string>;
  /** ID of the key. Needed unless `existingServiceAccount` is given. */
  accessKeyId?: pulumi.Input<string>;
  /** The key itself. */
  secretAccessKey?: pulumi.Input<string>;
  /**
   * Name of a ServiceAccount in the front-end's namespace that may use the bucket, instead of a key: on Amazon EKS, by an IAM
   * role for service accounts or by Pod Identity. `vmBackup` needs a key.
   */
  existingServiceAccount?: pulumi.Input<string>;
  /**
   * Certificate of the authority that signed the service's own, for a service inside your organization: the text of a PEM
   * file. Default: the public authorities.
   */
  caCertificate?: pulumi.Input<string>;
}

const amazon = "https://s3.amazonaws.com";

const endpointRule: Rule<string> = (value) => {
  const violation = urlRule(value);
  if (violation !== undefined) {
    if (/^[\w.-]+(:\d+)?$/.test(value)) return violation;
    return 'is not an http or https URL; write one such as "https://s3.example.net".';
  }
  const { username, password, pathname, search } = new URL(value);
  if (username !== "" || password !== "") {
    return "has credentials in it, which everybody would see; give them as accessKeyId and secretAccessKey.";
  }
  return pathname === "/" && search === ""
    ? undefined
    : "has a path; leave it out, and write the bucket into bucket and its folder into prefix.";
};

const bucketRule: Rule<string> = (value) =>
  /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(value)
    ? undefined
    : /^s3:\/\//.test(value)
      ? `is more than the name of a bucket; write ${JSON.stringify(value.split("/")[2] ?? "")}, and a folder in it as prefix.`
      : `is not the name of a bucket; ${bucketMeant(value)}use 3 to 63 lower-case letters, digits, dots and hyphens.`;

function bucketMeant(value: string): string {
  const meant = value
    .replace(/^arn:.*:/, "")
    .toLowerCase()
    .replaceAll("_", "-");
  return meant !== value && bucketRule(meant) === undefined ? `write "${meant}", or ` : "";
}

const folder = /^[A-Za-z0-9._-]+(\/[A-Za-z0-9._-]+)*$/;

const prefixRule: Rule<string> = (value) => {
  if (folder.test(value)) return undefined;
  const inner = value.replaceAll(/^\/+|\/+$/g, "");
  return folder.test(inner)
    ? `begins or ends with "/"; write ${JSON.stringify(inner)}.`
    : 'is not a folder of a bucket; write names of letters, digits, ".", "_" and "-", with "/" between them.';
};

const regionRule: Rule<string> = (value) =>
  /^[A-Za-z0-9-]{1,64}$/.test(value)
    ? undefined
    : 'is not a region; write one such as "eu-central-1".';

const keyRule: Rule<string> = (value) =>
  /^[\x21-\x7e]+$/.test(value)
    ? undefined
    : "is not a key of S3; use the printable characters that the service gave, without spaces.";

/** Checks that there is one way to open the bucket. */
function checkLogin(problems: Problems, path: string, s3: S3Bucket): void {
  const keys = ["accessKeyId", "secretAccessKey"] as const;
  const missing = keys.filter((key) => s3[key] === undefined);
  if (s3.existingServiceAccount !== undefined) {
    if (missing.length === keys.length) return;
    problems.addWithoutValue(
      `${path}.existingServiceAccount`,
      "is given beside a key; leave out either this, or accessKeyId and secretAccessKey.",
    );
  } else if (missing.length === keys.length) {
    problems.addWithoutValue(
      path,
      `has no key; write \`accessKeyId: …\` and \`secretAccessKey: …\` below \`${path}\`, or on Amazon EKS, for the front-end's own backups, \`existingServiceAccount: …\`.`,
    );
  } else {
    for (const key of missing) {
      problems.addWithoutValue(
        `${path}.${key}`,
        `is missing; write \`${key}: …\` too, since a key has two parts.`,
      );
    }
  }
}

/** Checks the bucket. */
export function resolveS3(problems: Problems, path: string, s3: S3Bucket): S3Bucket {
  checkLogin(problems, path, s3);
  const { endpoint = amazon, caCertificate } = s3;
  if (caCertificate !== undefined && typeof endpoint === "string" && /^http:/i.test(endpoint)) {
    problems.addWithoutValue(
      `${path}.caCertificate`,
      "has no effect, because endpoint begins with http:; leave it out, or write https:.",
    );
  }
  // A wrong URL may hold a password, and a wrong certificate a private key, so neither is shown.
  const hasLogin = typeof endpoint === "string" && endpoint.includes("@");
  return checkFields(
    problems,
    path,
    { endpoint, ...s3 },
    {
      endpoint: hasLogin ? { rule: endpointRule, isSecret: true } : endpointRule,
      bucket: bucketRule,
      prefix: prefixRule,
      region: regionRule,
      accessKeyId: keyRule,
      secretAccessKey: keyRule,
      existingServiceAccount: objectNameRule,
      caCertificate: certificateInput,
    },
  );
}

// They give a ServiceAccount its rights on a bucket: AWS STS, and the agent of EKS Pod Identity on the node.
const identityServers: readonly Server[] = [
  { host: "sts.amazonaws.com", port: 443 },
  { host: "169.254.170.23", port: 80 },
  { host: "fd00:ec2::23", port: 80 },
];

/** The bucket as a store of backups. */
export function s3Store({ endpoint = amazon, bucket, prefix, ...access }: S3Bucket): Store {
  const { accessKeyId, secretAccessKey, caCertificate, region, existingServiceAccount } = access;
  return {
    location: pulumi
      .all([endpoint, bucket, prefix ?? ""])
      .apply(([url, name, folder]) =>
        [`s3:${url.replace(/\/$/, "")}`, name, ...(folder === "" ? [] : [folder])].join("/"),
      ),
    servers: [serverAt(endpoint), ...(existingServiceAccount === undefined ? [] : identityServers)],
    variables: { AWS_DEFAULT_REGION: region },
    secrets: {
      "access-key-id": accessKeyId,
      "secret-access-key": secretAccessKey,
      "ca-certificate": caCertificate,
    },
  };
}
