// Network of the front-end: Services, addresses, endpoints, OneGate's proxy.
export * from "./policy/access";
export type { Addresses } from "./addresses";
export { listPublicHosts, isPublicName, listCertificateNameWarnings } from "./clientHost";
export * from "./policy/destinations";
export * from "./service/expose";
export { listLoopbackDaemons } from "./service/externalPorts";
export { listGkeAddressWarnings } from "./service/warnings";
export { createNetwork, omitAutoAddress, type Network, serializeProxyEntries } from "./network";
export { allowPeers } from "./policy/networkPolicy";
export type { AccessPeer } from "./policy/peers";
export * from "./tproxyValidation";
export * from "./s3";
export type { NetworkSettings } from "./settings";
export * from "./sftp";
export * from "./tproxy";
export { checkTrustedProxy, hasIngressOrGateway } from "./trustedProxy";
