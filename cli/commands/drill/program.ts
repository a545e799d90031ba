import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { restoreContainerName } from "../../../components/backup";
import { OpenNebula, type OpenNebulaArgs } from "../../../index";

// The Pulumi program that deploys the temporary front-end of a disaster recovery drill.

const message =
  "The drill stopped before OpenNebula started, because the front-end could reach production hosts. The stack must declare none of the hosts in the backup, and needs an image of this release.";
const script = `[ -e /data/home/.detached-from-first-site ] || { echo "$0" >&2; exit 1; }`;

type StatefulSetSpec = pulumi.Unwrap<k8s.types.input.apps.v1.StatefulSetSpec>;

/** Adds an init container that fails unless the restore has detached the front-end from the first site's hosts. */
function addIsolationCheck(spec: StatefulSetSpec): StatefulSetSpec {
  const pod = spec.template.spec;
  if (pod?.initContainers === undefined) return spec;
  const initContainers = pod.initContainers.flatMap((container) => {
    if (container.name !== restoreContainerName) return [container];
    const check = { name: "drill-check", command: ["sh", "-c", script, message], args: [] };
    return [container, { ...container, ...check }];
  });
  return { ...spec, template: { ...spec.template, spec: { ...pod, initContainers } } };
}

const transformation: pulumi.ResourceTransformation = ({ type, props, opts }) => {
  if (type !== "kubernetes:apps/v1:StatefulSet") return undefined;
  const { spec }: Partial<k8s.apps.v1.StatefulSetArgs> = props;
  return { props: { ...props, spec: spec && pulumi.output(spec).apply(addIsolationCheck) }, opts };
};

const config = new pulumi.Config();
new OpenNebula(config.require("name"), config.requireObject<OpenNebulaArgs>("args"), {
  transformations: [transformation],
});
