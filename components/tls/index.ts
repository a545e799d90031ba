// TLS for clients: the certificate, and the container that terminates TLS.
export { checkPublicNames } from "./certificateNames";
export { resolveTls } from "./settings";
export type { SelfSigned, Tls } from "./settings";
export { createTls } from "./tlsTerminationProxy";
