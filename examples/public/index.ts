import { OpenNebula, ServiceType, TrafficPolicy } from "opennebula-kubernetes";

const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },

  // The URL of Sunstone. An existing Gateway terminates TLS.
  publicUrl: "https://cloud.example.net",
  gateway: { name: "public", namespace: "gateways", sectionName: "https" },

  // XML-RPC, gRPC, OneFlow and OneGate use TLS on their own ports. Your DNS points this name to the load balancer.
  hostname: "one.example.net",
  // Let's Encrypt signs only public names.
  tls: { issuer: { name: "letsencrypt", kind: "ClusterIssuer" }, publicNames: true },
  expose: {
    type: ServiceType.LoadBalancer,
    // `access` needs the client's source IP.
    externalTrafficPolicy: TrafficPolicy.Local,
  },

  // KVM hosts may reach SSH, monitoring and OneGate. Clients may reach the other ports.
  access: {
    hypervisorRanges: ["192.0.2.0/24"],
    clientRanges: ["198.51.100.0/24", "203.0.113.0/24"],
    // The namespace of the Gateway's proxy pods.
    proxies: [{ namespace: "envoy-gateway-system" }],
  },

  // Prometheus Operator selects by this label. Its value is the name of the Helm release.
  metrics: { operator: true, operatorLabels: { release: "prometheus" } },

  // These backups are on volumes in the cluster. To survive the loss of the cluster, set a bucket in `repository`.
  vmBackup: {},

  storage: { size: "500Gi" },
});

export const { endpoints, enrolCommand, hostname, oneadminPassword } = frontEnd;
