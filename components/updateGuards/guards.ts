import * as pulumi from "@pulumi/pulumi";
import {
  withDependencies,
  type Cluster,
  type Connection,
  connectToCluster,
  type Scope,
  type Step,
  withHooks,
} from "../kubernetes";
import { isEngineAttached } from "../pulumiInternals";
import { retainVolumes } from "../storage";
import { packageName } from "../util";
import { beforeCreate, beforeUpdate, mergeHooks } from "../validation";
import { rejectHops } from "./hops";
import { createUpdateHooks } from "./inputChanges/checks";
import { withRestoreGuards, type LastUpdate } from "./inputChanges/restore";
import {
  rejectRecreation,
  rejectSecondOwner,
  rejectUnmigratedDatabase,
  rejectOutdatedState,
} from "./runningFrontEnd";
import { createVolumeRecord, type VolumeRecordSettings } from "./volumeRecord";

/** Prefix of the types of the guard resources. They exist only in the Pulumi state. */
export const guardTypePrefix = `${packageName}:guards:`;

/** Returns the name of the resource that records the data volumes. Replacing that resource accepts their loss. */
export function getVolumeRecordName(frontEnd: string): string {
  return `${frontEnd}-volume-record`;
}

interface GuardSettings extends VolumeRecordSettings {
  readonly name: string;
  readonly namespace: pulumi.Input<string>;
  readonly credentials: object;
  readonly forwardSshKey: boolean;
}

/**
 * The checks that keep an update from losing data. They reject changes only in resource hooks, so `destroy` and
 * `refresh` are never blocked, unless `--run-program` makes Pulumi run the hooks of components.
 */
export class Guards {
  private readonly lastUpdate: LastUpdate = {};
  private readonly children: pulumi.Resource[] = [];
  private readonly component = Promise.withResolvers<pulumi.Resource>();
  private readonly start = Promise.withResolvers<pulumi.CustomResource>();
  private readonly connection: Promise<Connection> = this.component.promise.then(connectToCluster);

  constructor(private readonly settings: GuardSettings) {}

  /** Returns a client for the cluster of the component's Kubernetes provider, if there is one. */
  readonly cluster = async (): Promise<Cluster | undefined> => (await this.connection).cluster;

  /** Adds the guards to the options of the component. */
  addToOptions(opts: pulumi.ComponentResourceOptions = {}): pulumi.ComponentResourceOptions {
    if (!isEngineAttached()) return opts;
    const { name, namespace } = this.settings;
    const frontEnd = { name, namespace, cluster: this.cluster };
    const hooks = mergeHooks(
      opts.hooks,
      beforeCreate(`${name}-is-new`, () => rejectSecondOwner(frontEnd)),
      createUpdateHooks(frontEnd, this.lastUpdate),
    );
    const collect: pulumi.ResourceTransformation = ({ resource }) => {
      this.children.push(resource);
      return undefined;
    };
    // Connect before any hook runs: connecting may need the engine, which a hook blocks under `--parallel 1`.
    const connected = { dependsOn: this.connection.then(() => []) };
    const { dependsOn } = pulumi.mergeOptions({ dependsOn: opts.dependsOn }, connected);
    const transformations = [...(opts.transformations ?? []), collect];
    return { ...opts, hooks, dependsOn, transformations };
  }

  /** Returns resource options that add the guard hooks to every child, and starts connecting to the cluster. */
  attach(component: pulumi.Resource, scope: Scope): Scope {
    this.component.resolve(component);
    const hook = beforeCreate(`${scope.name}-is-not-recreated`, ({ newInputs }) =>
      rejectRecreation(scope, newInputs),
    );
    return withHooks(scope, hook);
  }

  /** Returns a dependency that fails the update if the data volume has been replaced since the last update. */
  checkVolumes(scope: Scope): Step | undefined {
    if (!isEngineAttached()) return undefined;
    const record = {
      type: `${guardTypePrefix}VolumeRecord`,
      name: getVolumeRecordName(scope.name),
    };
    // Check only the PVCs declared so far. The backup PVC depends on this check, and would deadlock.
    const podScope = { ...scope, claims: [...scope.claims] };
    const create = async (): Promise<pulumi.Output<pulumi.Resource[]> | pulumi.Resource[]> => {
      const [{ isDeployment }, start] = await Promise.all([this.connection, this.start.promise]);
      return isDeployment ? createVolumeRecord(podScope, record, this.settings, start) : [];
    };
    return pulumi.output(create());
  }

  /** Returns the resource options for the front-end's StatefulSet, with its guard hooks. */
  guardStatefulSet(scope: Scope, headlessService: pulumi.Resource): Scope {
    const hook = beforeUpdate(`${scope.name}-matches-the-cluster`, async (inputs) => {
      await rejectOutdatedState(scope, inputs);
      if (this.lastUpdate.hasFinished !== true) await rejectUnmigratedDatabase(scope, inputs);
      if (!this.settings.forwardSshKey) await rejectHops(scope);
    });
    const guarded = withHooks(withDependencies(scope, headlessService), hook);
    return withRestoreGuards(guarded, this.settings.credentials, this.lastUpdate);
  }

  /** Completes the guards once all children are declared. `start` is the Job that waits for the pods. */
  finish(scope: Scope, start: pulumi.CustomResource): void {
    this.start.resolve(start);
    void this.connection.then(({ isDeployment }) => {
      if (isDeployment) this.createDeletionGuard(scope, start);
    });
  }

  /**
   * Creates the only child that inherits `protect`. It depends on all others, so Pulumi tries to delete it first. It
   * also exists without `protect`, since a protected resource couldn't leave the program when the option is removed.
   */
  private createDeletionGuard(scope: Scope, start: pulumi.CustomResource): void {
    // Retain the volumes after the pods are ready, because by then all PVCs are declared and bound.
    const volumes = start.urn.apply(() => retainVolumes(scope));
    const retainedVolumes = pulumi.all([volumes, start.id]).apply(([names]) => names);
    const dependsOn = start.urn.apply(() =>
      // Filter for custom resources only now, because the SDK hasn't marked them yet when the children are collected.
      this.children.filter((child) => pulumi.CustomResource.isInstance(child)),
    );
    new pulumi.ComponentResource(
      `${guardTypePrefix}DeletionGuard`,
      `${scope.name}-deletion-guard`,
      // Record the volumes as inputs, so that a preview shows a change if a newly bound volume still has to be
      // retained.
      { retainedVolumes },
      { parent: scope.opts.parent, dependsOn },
    );
  }
}
