import * as pulumi from "@pulumi/pulumi";
import { type EgressServer, resolveServerUrl } from "../network";
import {
  certificateInput,
  checkFields,
  objectNameRule,
  type Problems,
  type Rule,
  urlRule,
} from "../validation";

/** An S3 bucket. The first backup creates it if it is missing and the credentials permit that. */
export interface S3Bucket {
  /** URL of the S3 service, without bucket or credentials. Default: "https://s3.amazonaws.com". */
  endpoint?: pulumi.Input<string>;
  /** Name of the bucket. */
  bucket: pulumi.Input<string>;
  /** Key prefix in the bucket, without a leading or trailing "/". Default: the root of the bucket. */
  prefix?: pulumi.Input<string>;
  /** Region of the bucket, such as "eu-central-1". Default: the service's default region. */
  region?: pulumi.Input<string>;
  /** Access key ID. Required unless `existingServiceAccount` is set. */
  accessKeyId?: pulumi.Input<string>;
  /** Secret access key. Required unless `existingServiceAccount` is set. */
  secretAccessKey?: pulumi.Input<string>;
  /**
   * Name of a ServiceAccount in the front-end's namespace that has access to the bucket, instead of an access key. On
   * Amazon EKS, use IAM roles for service accounts or Pod Identity. Experimental, and not supported for `vmBackup`.
   */
  existingServiceAccount?: pulumi.Input<string>;
  /** PEM certificate of the private CA that signed the S3 service's certificate. Default: the public CAs. */
  caCertificate?: pulumi.Input<string>;
}

const defaultEndpoint = "https://s3.amazonaws.com";

const endpointRule: Rule<string> = (value) => {
  const violation = urlRule(value);
  if (violation !== undefined) {
    if (/^[\w.-]+(:\d+)?$/.test(value)) return violation;
    return 'must be an HTTP or HTTPS URL, such as "https://s3.example.net".';
  }
  const { username, password, pathname, search } = new URL(value);
  if (username !== "" || password !== "") {
    return "must not contain credentials, which would be exposed. Use `accessKeyId` and `secretAccessKey`.";
  }
  return pathname === "/" && search === ""
    ? undefined
    : "must not have a path. Use `bucket` for the bucket and `prefix` for a directory in it.";
};

const bucketPattern = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/;

const bucketRule: Rule<string> = (value) => {
  if (bucketPattern.test(value)) return undefined;
  if (value.startsWith("s3://")) {
    return `must be only the bucket name. Use ${JSON.stringify(value.split("/")[2] ?? "")}, and set \`prefix\` for a directory in it.`;
  }
  const name = value
    .replace(/^arn:.*:/, "")
    .toLowerCase()
    .replaceAll("_", "-");
  const hint = bucketPattern.test(name) ? ` Use "${name}".` : "";
  return `must be a bucket name of 3 to 63 lowercase letters, digits, dots and hyphens.${hint}`;
};

const prefixPattern = /^[A-Za-z0-9._-]+(\/[A-Za-z0-9._-]+)*$/;

const prefixRule: Rule<string> = (value) => {
  if (prefixPattern.test(value)) return undefined;
  const trimmed = value.replaceAll(/^\/+|\/+$/g, "");
  return prefixPattern.test(trimmed)
    ? `must not start or end with "/". Use ${JSON.stringify(trimmed)}.`
    : 'must consist of letters, digits, ".", "_" and "-", with "/" between path segments.';
};

const regionRule: Rule<string> = (value) =>
  /^[A-Za-z0-9-]{1,64}$/.test(value) ? undefined : 'must be a region, such as "eu-central-1".';

const keyRule: Rule<string> = (value) =>
  /^[\x21-\x7e]+$/.test(value)
    ? undefined
    : "must be an S3 key, which has only printable characters and no spaces.";

/** Checks that exactly one authentication method is set: an access key or a ServiceAccount. */
function checkCredentials(problems: Problems, path: string, s3: S3Bucket): void {
  const keys = ["accessKeyId", "secretAccessKey"] as const;
  const missing = keys.filter((key) => s3[key] === undefined);
  if (s3.existingServiceAccount !== undefined) {
    if (missing.length === keys.length) return;
    const violation =
      "can't be used with an access key. Omit it, or omit `accessKeyId` and `secretAccessKey`.";
    problems.addWithoutValue(`${path}.existingServiceAccount`, violation, "Conflict");
  } else if (missing.length === keys.length) {
    const violation = `has no credentials. Set \`accessKeyId\` and \`secretAccessKey\` under \`${path}\`. On Amazon EKS, front-end backups can use \`existingServiceAccount\` instead.`;
    problems.addWithoutValue(path, violation, "Required");
  } else {
    const violation = "is required. Set both `accessKeyId` and `secretAccessKey`.";
    for (const key of missing) problems.addWithoutValue(`${path}.${key}`, violation, "Required");
  }
}

/** Validates an S3 bucket and applies the default endpoint. */
export function resolveS3(problems: Problems, path: string, s3: S3Bucket): S3Bucket {
  checkCredentials(problems, path, s3);
  const { endpoint = defaultEndpoint, caCertificate } = s3;
  if (caCertificate !== undefined && typeof endpoint === "string" && /^http:/i.test(endpoint)) {
    const violation = "has no effect with an HTTP `endpoint`. Omit it, or use HTTPS.";
    problems.addWithoutValue(`${path}.caCertificate`, violation, "Conflict");
  }
  // An invalid URL may contain a password, and an invalid certificate a private key, so neither is printed.
  const hasCredentials = typeof endpoint === "string" && endpoint.includes("@");
  const settings = { endpoint, ...s3 };
  return checkFields(problems, path, settings, {
    endpoint: hasCredentials ? { rule: endpointRule, isSecret: true } : endpointRule,
    bucket: bucketRule,
    prefix: prefixRule,
    region: regionRule,
    accessKeyId: keyRule,
    secretAccessKey: keyRule,
    existingServiceAccount: objectNameRule,
    caCertificate: certificateInput,
  });
}

// Servers that issue credentials to a ServiceAccount: AWS STS, and the EKS Pod Identity agent on the node.
const identityServers: readonly EgressServer[] = [
  { host: "sts.amazonaws.com", port: 443 },
  { host: "169.254.170.23", port: 80 },
  { host: "fd00:ec2::23", port: 80 },
];

/** Converts an S3 bucket to the location, servers and credentials of a restic repository. */
export function toS3Store({ endpoint = defaultEndpoint, bucket, prefix, ...access }: S3Bucket) {
  const { accessKeyId, secretAccessKey, caCertificate, region, existingServiceAccount } = access;
  return {
    location: pulumi
      .all([endpoint, bucket, prefix ?? ""])
      .apply(([url, name, path]) =>
        [`s3:${url.replace(/\/$/, "")}`, name, ...(path === "" ? [] : [path])].join("/"),
      ),
    servers: [
      resolveServerUrl(endpoint),
      ...(existingServiceAccount === undefined ? [] : identityServers),
    ],
    variables: { AWS_DEFAULT_REGION: region },
    secrets: {
      "access-key-id": accessKeyId,
      "secret-access-key": secretAccessKey,
      "ca-certificate": caCertificate,
    },
  };
}
