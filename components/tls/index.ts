// TLS for clients: the certificate, and the container that terminates TLS.
export { checkPublicNames } from "./certificateNames";
export { resolveTls } from "./settings";
export type { Certificate, SelfSigned, Tls, TlsSettings } from "./settings";
export { createTls } from "./termination";
