import type { ResourceTransform } from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

/** Transforms each of the component's resources before it is deployed. */
const changePod: ResourceTransform = ({ type, props, opts }) => {
  if (type !== "kubernetes:apps/v1:StatefulSet") return undefined;
  const { metadata, spec } = props["spec"].template;
  // Lets the pod resolve the hosts' short names.
  spec.dnsConfig = { searches: ["hosts.example.net"] };
  // Annotates only the pod. The `annotations` input applies to all objects.
  metadata.annotations = { ...metadata.annotations, "linkerd.io/inject": "disabled" };
  return { props, opts };
};

const frontEnd = new OpenNebula(
  "one",
  {
    version: "7.4.0",
    image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },
  },
  { transforms: [changePod] },
);

export const { endpoints, sshPublicKey, sshHostKey, oneadminPassword } = frontEnd;
