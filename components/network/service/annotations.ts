// Every cloud has its own annotations for the same load balancer features, so these patterns match the ends of keys.

type Annotations = Readonly<Record<string, string>>;

interface HarmfulFeature {
  /** Patterns for the text "key=value". */
  readonly patterns: readonly RegExp[];
  /** Pattern for an annotation that limits the feature to some ports. */
  readonly unless?: RegExp;
  readonly effect: string;
}

const features: readonly HarmfulFeature[] = [
  {
    patterns: [
      /^[^=]*(proxy-?protocol(-v[12]|-version)?|ppv2-enabled)=(?!(false|none|off|0)?$)/i,
      /-target-group-attributes=.*proxy_protocol_v2\.enabled=true/is,
      /-enable-features=.*proxy-protocol/i,
    ],
    effect:
      "enables the PROXY protocol, which the front-end's ports don't accept. Remove it, and set `expose.externalTrafficPolicy: \"Local\"` to preserve source addresses.",
  },
  {
    patterns: [
      /(backend-|default-|loadbalancer-|hetzner\.cloud\/)protocol=(http[s23]?|ssl)$/i,
      /(-protocol-http|openstack\.org\/x-forwarded-for)=(true|\*)$/i,
    ],
    effect:
      "makes the load balancer use HTTP or TLS on every port, which breaks SSH and monitoring. Remove it, and use `ingress` or `gateway` for Sunstone.",
  },
  {
    patterns: [/(aws-load-balancer-ssl-cert|default-tls-container-ref)=./],
    unless: /aws-load-balancer-ssl-ports=[^*]/,
    effect:
      "terminates TLS on every port, which breaks SSH and monitoring. Remove it, and give the front-end your certificate with `tls`.",
  },
];

// The front-end's ports then get plain HTTP, which they redirect or reject.
const offloading: HarmfulFeature = {
  patterns: [
    /(-ssl-cert|-cert-id|-certificate-(ids?|name)|http-certificates|-tls-secret|tls-container-ref)=./,
    /linode-loadbalancer-port-\d+=.*tls-secret-name/s,
  ],
  effect:
    "makes the load balancer terminate TLS, but the front-end requires TLS too, so Sunstone would redirect forever. Remove it, and use `tls.certificateSecret` or `tls.issuer`. To send unencrypted traffic from the load balancer instead, set `tls.enabled: false`.",
};

/** Warns about annotations that keep a load balancer from forwarding connections unchanged. */
export function listAnnotationWarnings(annotations: Annotations, hasTls: boolean): string[] {
  const findKey = (pattern: RegExp) =>
    Object.entries(annotations).find((entry) => pattern.test(entry.join("=")))?.[0];
  const harmful = [...features, ...(hasTls ? [offloading] : [])]
    .filter(({ unless }) => unless === undefined || findKey(unless) === undefined)
    .flatMap(({ patterns, effect }) =>
      patterns.flatMap((pattern) => findKey(pattern) ?? []).map((key) => ({ key, effect })),
    );
  return harmful
    .filter(({ key }, index) => harmful.findIndex((other) => other.key === key) === index)
    .map(({ key, effect }) => `expose.annotations: "${key}" ${effect}`);
}
