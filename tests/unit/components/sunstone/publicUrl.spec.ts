import { buildPublicUrlRule } from "../../../../components/sunstone/publicUrl";
import { describeValidation } from "../../../support/validation/problems";
import { describeRule } from "../../../support/validation/ruleCases";

const publicUrl = "https://cloud.example.net";

describeRule("publicUrl", buildPublicUrlRule({ tls: { enabled: false } }), {
  allowed: [publicUrl, "https://cloud.example.net/", "http://cloud:8080"],
  refused: [
    "",
    "cloud.example.net",
    "ftp://cloud",
    "https://192.0.2.1",
    "https://[fd00::1]",
    "https://cloud/fireedge",
    "https://cloud/?a=b",
    "https://cloud/#a",
    "https://a:b@cloud",
  ],
});

describeRule("publicUrl with TLS", buildPublicUrlRule({ tls: {} }), {
  allowed: [publicUrl],
  refused: ["http://cloud.example.net"],
});

describeValidation("publicUrl", (args) => args, {
  invalid: [
    [{ ingress: {} }, "Required", "ingress"],
    [{ gateway: { name: "public" } }, "Required", "gateway"],
    [{ publicUrl: "http://a", ingress: { tlsSecret: "a" } }, "Invalid", "publicUrl"],
  ],
});

describeValidation("ingress and gateway", (args) => ({ publicUrl, ...args }), {
  invalid: [
    [{ ingress: {}, gateway: { name: "a" } }, "Conflict", "gateway"],
    [{ ingress: { className: "A" } }, "Invalid", "ingress.className"],
    [{ ingress: { tlsSecret: "A" } }, "Invalid", "ingress.tlsSecret"],
    [{ ingress: { annotations: { "a b": "" } } }, "Invalid", "ingress.annotations"],
    [{ ingress: { issuer: { name: "a", kind: "b" } } }, "Invalid", "ingress.issuer.kind"],
    [{ ingress: { tlsSecret: "a", issuer: { name: "a" } } }, "Conflict", "ingress.issuer"],
    [{ gateway: { name: "A" } }, "Invalid", "gateway.name"],
    [{ services: { fireedge: { enabled: false } } }, "Conflict", "services.fireedge.enabled"],
  ],
});
