// TLS for clients: the certificate, and the container that terminates TLS.
export { checkPublicNames } from "./certificateNames";
export { type Certificate, resolveTls, type SelfSigned, type Tls } from "./settings";
export { createTls } from "./proxy";
