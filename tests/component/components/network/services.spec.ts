import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { minimal, scenarios } from "../../../support/scenarios";

const loadBalancer = scenarios["hypervisors"] ?? minimal;
const nodePorts = scenarios["node-ports"] ?? minimal;
const externalIPs = ["192.0.2.11", "192.0.2.10"];

const buildPort = (name: string, number: number, protocol = "TCP") => ({
  name,
  port: number,
  targetPort: number,
  protocol,
});
const ports = [
  ...[
    buildPort("oned", 2633),
    buildPort("grpc", 2634),
    buildPort("fireedge", 2616),
    buildPort("oneflow", 2474),
  ],
  ...[
    buildPort("onegate", 5030),
    buildPort("monitord-tcp", 4124),
    buildPort("monitord-udp", 4124, "UDP"),
  ],
  buildPort("ssh", 22),
];
const tcp = ports.filter(({ protocol }) => protocol === "TCP");
const udp = ports.filter(({ protocol }) => protocol === "UDP");

describe("the front-end's Services", () => {
  itDeploys({
    "expose every port, and omit load balancer fields by default": {
      objects: {
        "Service one": {
          "spec.ports": ports,
          "metadata.annotations": { "pulumi.com/patchForce": "true" },
          "spec.loadBalancerClass": undefined,
          "spec.externalTrafficPolicy": undefined,
        },
        "Service one-headless": { "spec.ports": ports, "spec.clusterIP": "None" },
      },
    },
    "apply the load balancer settings, and wait for its address instead of the pod": {
      args: loadBalancer,
      objects: {
        "Service one": {
          "spec.type": "LoadBalancer",
          "spec.loadBalancerClass": "example.net/balancer",
          "spec.loadBalancerSourceRanges": ["192.0.2.0/24"],
          "spec.externalTrafficPolicy": "Local",
          "metadata.annotations": {
            "example.net/pool": "public",
            "pulumi.com/patchForce": "true",
            "pulumi.com/skipAwait": "true",
            "pulumi.com/waitFor":
              "jsonpath=the load balancer's address\n{.status.loadBalancer.ingress[0]}",
          },
        },
      },
    },
    "use one node port for TCP and UDP monitoring, and the configured ones for other ports": {
      args: nodePorts,
      objects: {
        "Service one": {
          "spec.ports.oned.nodePort": 31633,
          "spec.ports.fireedge.nodePort": undefined,
          "spec.ports.mon-tcp-31124.nodePort": 31124,
          "spec.ports.mon-udp-31124.nodePort": 31124,
          "spec.ports.ssh.nodePort": 31022,
        },
      },
    },
    "are identical except for protocol in the split layout, so that they can share an address": {
      args: { expose: { ...loadBalancer.expose, layout: "split" }, tls: { enabled: false } },
      objects: Object.fromEntries(
        Object.entries({ one: tcp, "one-udp": udp }).map(([name, servicePorts]) => [
          `Service ${name}`,
          {
            "spec.ports": servicePorts,
            "spec.type": "LoadBalancer",
            "spec.loadBalancerClass": "example.net/balancer",
            "spec.loadBalancerSourceRanges": ["192.0.2.0/24"],
            "spec.externalTrafficPolicy": "Local",
            "metadata.annotations.example.net/pool": "public",
          },
        ]),
      ),
    },
    "share the monitoring node port in the split layout": {
      args: { ...nodePorts, expose: { ...nodePorts.expose, layout: "split" } },
      objects: {
        "Service one": { "spec.ports.mon-tcp-31124.nodePort": 31124 },
        "Service one-udp": { "spec.ports.0.nodePort": 31124 },
      },
    },
    "list external IPs in the configured order, except for the headless Service": {
      args: { expose: { layout: "split", externalIPs } },
      objects: {
        "Service one": { "spec.externalIPs": externalIPs },
        "Service one-udp": { "spec.externalIPs": externalIPs },
        "Service one-headless": { "spec.externalIPs": undefined },
      },
    },
  });
});
