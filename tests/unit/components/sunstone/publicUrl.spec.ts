import { publicUrlRule } from "../../../../components/sunstone/publicUrl";
import { itDecides, itJudges } from "../../../support/ruleTable";

const publicUrl = "https://cloud.example.net";

itDecides("the address of Sunstone", publicUrlRule({}), {
  allowed: [publicUrl, "https://cloud.example.net/", "http://cloud:8080"],
  refused: [
    ...["", "cloud.example.net", "ftp://cloud", "https://192.0.2.1", "https://[fd00::1]"],
    ...["https://cloud/fireedge", "https://cloud/?a=b", "https://cloud/#a", "https://a:b@cloud"],
  ],
});

itDecides("the address of Sunstone with TLS", publicUrlRule({ tls: {} }), {
  allowed: [publicUrl],
  refused: ["http://cloud.example.net"],
});

itJudges("what leads to Sunstone", (args) => args, {
  refused: [
    [{ ingress: {} }, "ingress: needs a public name; write `publicUrl"],
    [{ gateway: { name: "public" } }, "gateway: needs a public name; write `publicUrl"],
    [
      { publicUrl: "http://a", ingress: { tlsSecret: "a" } },
      'publicUrl: "http://a" begins with http',
    ],
  ],
});

itJudges("what leads to Sunstone at its name", (args) => ({ publicUrl, ...args }), {
  refused: [
    [{ ingress: {}, gateway: { name: "a" } }, "gateway: can't be used with `ingress`; "],
    [{ ingress: { className: "A" } }, 'ingress.className: "A" is not the name of'],
    [{ ingress: { tlsSecret: "A" } }, 'ingress.tlsSecret: "A" is not the name of'],
    [{ ingress: { annotations: { "a b": "" } } }, 'ingress.annotations: "a b" is not'],
    [{ ingress: { issuer: { name: "a", kind: "b" } } }, 'ingress.issuer.kind: "b" is'],
    [
      { ingress: { tlsSecret: "a", issuer: { name: "a" } } },
      "issuer: can't be used with `ingress.tlsSecre",
    ],
    [{ gateway: { name: "A" } }, 'gateway.name: "A" is not the name of'],
    [{ services: { fireedge: { enabled: false } } }, "services.fireedge.enabled: false"],
  ],
});
