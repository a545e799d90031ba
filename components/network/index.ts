// Network of the front-end: Services, addresses, endpoints, OneGate's proxy.
export * from "./policy/access";
export type { Addresses } from "./addresses";
export { hostOf, isPublicName, unnamedCertificate } from "./clientName";
export * from "./policy/destinations";
export * from "./service/expose";
export { loopbackDaemons } from "./service/externalPorts";
export { unreadAddress } from "./service/warnings";
export { createNetwork, emptyIfAuto, type Network, proxyEnvironment } from "./network";
export { allowPeers } from "./policy/networkPolicy";
export type { AccessPeer } from "./policy/peers";
export * from "./proxyTarget";
export * from "./s3";
export type { NetworkSettings } from "./settings";
export * from "./sftp";
export * from "./tproxy";
export { checkTrustedProxy, hasOwnProxy } from "./trustedProxy";
