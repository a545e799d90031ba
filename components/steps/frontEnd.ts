import * as pulumi from "@pulumi/pulumi";
import { reportMigration } from "../database";
import { createDatastoreCheck, guardDatastoreRemoval } from "../extras";
import { labelNamespace, withDependencies, withHooks } from "../kubernetes";
import { commitHostAddresses, createStartJob, createStatefulSet } from "../pod";
import { getVersionAnnotation } from "../preflight";
import { createAddressGuard } from "../updateGuards";
import type { StepContext } from "./context";
import type { CredentialResources } from "./credentials";
import { createPodFeatures } from "./podFeatures";
import type { ServiceResources } from "./services";
import type { Storage } from "./storage";

/** The resources that the front-end's pods use. */
interface PodResources {
  readonly storage: Storage;
  readonly services: ServiceResources;
  readonly credentials: CredentialResources;
}

/** What the later steps need from the front-end. Resources in the scope `afterStart` wait until its pods are ready. */
export type RunningFrontEnd = ReturnType<typeof deployFrontEnd>;

/** Creates the StatefulSet, the checks that it waits for, and the Job that waits for its pods to become ready. */
export function deployFrontEnd(context: StepContext, resources: PodResources) {
  const { guards, runtime, settings } = context;
  const { volumes, database, replicas, vmBackupVolume, backupVolume, checks } = resources.storage;
  const { network, endDrain } = resources.services;
  const { secrets, restore } = resources.credentials;
  const core = { runtime, volumes, database, network, secrets };

  const guardAddresses = createAddressGuard(context.scope, settings, network);
  const scope = guardAddresses(context.scope);
  const afterPreflight = guardAddresses(context.afterPreflight);
  const features = createPodFeatures({ ...context, scope, afterPreflight }, volumes, network, {
    replicas,
    restore,
    vmBackupVolume,
  });
  const afterChecks = withDependencies(
    afterPreflight,
    labelNamespace(scope, settings, network.headlessService),
    ...features.prerequisites,
    ...checks,
    createDatastoreCheck(afterPreflight, runtime, settings, core),
  );
  const guarded = withHooks(afterChecks, guardDatastoreRemoval(afterChecks));
  const podScope = guards.guardStatefulSet(guarded, network.headlessService);
  const pods = createStatefulSet(
    podScope,
    core,
    settings,
    features.podParts,
    getVersionAnnotation(),
  );
  const { statefulSet } = pods;
  const addresses = commitHostAddresses(scope, features.hostAddresses, statefulSet);
  const start = createStartJob(afterChecks, runtime, pods, settings);

  const afterStart = withDependencies(context.afterPreflight, start);
  reportMigration(afterStart, settings.database, statefulSet);
  guards.finish(context.scope, start);
  pulumi.all([start, ...network.services].map(({ id }) => id)).apply(endDrain);
  const workload = { statefulSet, addresses, start, afterStart };
  return { ...workload, ...features, ...resources.credentials, network, backupVolume };
}
