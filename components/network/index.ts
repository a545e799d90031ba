// Network of the front-end: Services, addresses, endpoints, OneGate's proxy.
export * from "./policy/accessSettings";
export type { Addresses } from "./resolveFrontEndAddresses";
export { listPublicHosts, isPublicName, listCertificateNameWarnings } from "./clientFacingHostname";
export * from "./policy/parseEgressServerUrl";
export * from "./service/exposeSettings";
export { listLoopbackDaemons } from "./service/externalPorts";
export { listGkeAddressWarnings } from "./service/loadBalancerWarnings";
export * from "./createServicesAndPolicy";
export { allowPeers } from "./policy/networkPolicy";
export type { AccessPeer } from "./policy/peers";
export * from "./transparentProxyValidation";
export * from "./s3RepositorySettings";
export type { NetworkSettings } from "./settings";
export * from "./sftpRepositorySettings";
export * from "./transparentProxySettings";
export { checkTrustedProxy, hasIngressOrGateway } from "./passwordlessAuthGuard";
