import type * as pulumi from "@pulumi/pulumi";
import { type DaemonSettings, getDaemonSettings } from "../daemons";
import { checkAnnotations, type Issuer, type IssuerSettings, resolveIssuer } from "../kubernetes";
import {
  checkFields,
  isDnsName,
  objectNameRule,
  Problems,
  type Rule,
  type WithDefaults,
} from "../validation";

export interface SunstoneIngress {
  /** Name of the IngressClass. Default: the cluster's default IngressClass. */
  className?: pulumi.Input<string>;
  /**
   * Annotations of the Ingress. They override the built-in annotations for NGINX and HAProxy controllers, which keep
   * consoles open and allow image uploads of any size. Default: only the built-in annotations.
   */
  annotations?: Record<string, pulumi.Input<string>>;
  /** Name of a kubernetes.io/tls Secret in the namespace. Default: the controller's default certificate. */
  tlsSecret?: pulumi.Input<string>;
  /** cert-manager issuer for the Secret "<name>-ingress-tls". Conflicts with `tlsSecret`. Default: none. */
  issuer?: Issuer;
}

/** An existing Gateway that routes `publicUrl` to Sunstone through an HTTPRoute. */
export interface SunstoneGateway {
  /** Name of the Gateway. */
  name: pulumi.Input<string>;
  /** Namespace of the Gateway. Default: the front-end's namespace. */
  namespace?: pulumi.Input<string>;
  /** Name of the Gateway listener to attach to. Default: all listeners that match the host. */
  sectionName?: pulumi.Input<string>;
}

export interface SunstoneIngressSettings extends WithDefaults<SunstoneIngress, "annotations"> {
  readonly issuer?: IssuerSettings;
}

/** Public URL of Sunstone, and the Ingress or Gateway that serves it. */
export interface PublicUrlSettings {
  readonly publicUrl?: pulumi.Input<string>;
  readonly ingress?: SunstoneIngressSettings;
  readonly gateway?: SunstoneGateway;
}

/** Inputs that are validated together with `publicUrl`. */
export interface PublicUrlArgs extends Omit<PublicUrlSettings, "ingress"> {
  readonly ingress?: SunstoneIngress;
  readonly tls?: { readonly enabled?: boolean };
  /** Annotations that apply to all objects. */
  readonly annotations?: Record<string, pulumi.Input<string>>;
}

/** Validates `publicUrl`, `ingress` and `gateway`, and applies defaults. */
export function resolvePublicUrl(problems: Problems, args: PublicUrlArgs): PublicUrlSettings {
  const { publicUrl, ingress, gateway } = args;
  for (const [property, route] of Object.entries({ ingress, gateway })) {
    if (route !== undefined && publicUrl === undefined) {
      const violation = `requires \`publicUrl\`. Set it next to \`${property}\`, as in \`publicUrl: https://cloud.example.net\`.`;
      problems.addWithoutValue(property, violation, "Required");
    }
  }
  if (ingress !== undefined && gateway !== undefined) {
    const violation = "can't be used with `ingress`. Set only one of the two.";
    problems.addWithoutValue("gateway", violation, "Conflict");
  }
  const rules = {
    publicUrl: buildPublicUrlRule(args),
    gateway: { name: objectNameRule, namespace: objectNameRule, sectionName: objectNameRule },
  };
  return {
    ...checkFields(problems, "", { publicUrl, gateway }, rules),
    ingress: ingress && resolveIngress(problems, ingress, args.annotations),
  };
}

export function buildPublicUrlRule({
  ingress,
  tls,
}: Omit<PublicUrlArgs, "publicUrl">): Rule<string> {
  return (value) => {
    const url = URL.canParse(value) ? new URL(value) : undefined;
    if (url === undefined || !/^https?:\/\//i.test(value) || !isDnsName(url.hostname)) {
      const isName = /^[\w.-]+\.[a-z]+(:\d+)?\/?$/i.test(value);
      const example = isName ? `https://${value.replace(/\/$/, "")}` : "https://cloud.example.net";
      return `must be a URL with a DNS name${isName ? ". Use" : ", such as"} "${example}".`;
    }
    if (url.pathname !== "/") {
      return `must not have a path, because FireEdge is always served at /fireedge. Use "${url.origin}".`;
    }
    if (url.search !== "" || url.hash !== "" || url.username !== "" || /:\/?$/.test(value)) {
      return `must have only a scheme, host and port. Use "${url.origin}".`;
    }
    const isEncrypted =
      tls?.enabled !== false || ingress?.tlsSecret !== undefined || ingress?.issuer !== undefined;
    return url.protocol === "http:" && isEncrypted
      ? `must use HTTPS, unless \`tls.enabled\` is false and no Ingress has a certificate. Use ${JSON.stringify(value.replace("http", "https"))}.`
      : undefined;
  };
}

function resolveIngress(
  problems: Problems,
  ingress: SunstoneIngress,
  commonAnnotations: PublicUrlArgs["annotations"],
): SunstoneIngressSettings {
  const { annotations = {}, issuer, ...rest } = ingress;
  checkAnnotations(problems, "ingress.annotations", annotations, commonAnnotations);
  if (issuer !== undefined && rest.tlsSecret !== undefined) {
    const violation = "can't be used with `ingress.tlsSecret`. Set only one of the two.";
    problems.addWithoutValue("ingress.issuer", violation, "Conflict");
  }
  const rules = { className: objectNameRule, tlsSecret: objectNameRule };
  return {
    ...checkFields(problems, "ingress", { ...rest, annotations }, rules),
    issuer: issuer && resolveIssuer(problems, "ingress.issuer", issuer),
  };
}

/** Checks that Sunstone runs if `publicUrl` points to it. */
export function checkSunstone(
  problems: Problems,
  { publicUrl, services }: PublicUrlSettings & DaemonSettings,
): void {
  if (publicUrl === undefined || getDaemonSettings(services, "fireedge").enabled) return;
  const violation =
    "disables Sunstone, which `publicUrl` points to. Enable FireEdge or remove `publicUrl`.";
  problems.add("services.fireedge.enabled", false, violation, "Conflict");
}
