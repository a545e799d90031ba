import * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "./args";
import { requireRandomNames } from "./autonaming";
import type { LastBackup } from "./backup";
import type { Endpoints } from "./daemons";
import type { HypervisorState } from "./hypervisors";
import { buildOutputs, type ProviderConfig, type ResourceNames } from "./outputs";
import { resolveSettings } from "./resolve";
import { markSecretArgs } from "./secretArgs";
import {
  buildImage,
  createServices,
  createStorage,
  deployFrontEnd,
  enrollHosts,
  initializeComponent,
  provideCredentials,
  runPreflight,
  scheduleJobs,
} from "./steps";
import { type GuardedOutputs, Guards } from "./updateGuards";
import { componentType } from "./util";

/** Deploys an OpenNebula front-end on Kubernetes, to manage KVM hosts outside the cluster. */
export class OpenNebula extends pulumi.ComponentResource implements GuardedOutputs {
  /** Address at which hypervisors reach the front-end to copy disk images (OpenNebula's `HOSTNAME`), or "auto". */
  declare public readonly hostname: pulumi.Output<string>;
  /** Address to which hypervisors send monitoring data (OpenNebula's `MONITOR_ADDRESS`), or "auto". */
  declare public readonly monitorAddress: pulumi.Output<string>;
  /** Endpoints of the OpenNebula services, for clients of the external Service. */
  declare public readonly endpoints: pulumi.Output<Endpoints>;
  /** Public SSH key of oneadmin. Add it to ~oneadmin/.ssh/authorized_keys on every hypervisor. */
  declare public readonly sshPublicKey: pulumi.Output<string>;
  /** Public host key of the front-end's SSH server. Add it to known_hosts on every hypervisor. */
  declare public readonly sshHostKey: pulumi.Output<string>;
  /**
   * Shell command that authorizes the front-end's SSH key and pins its host key. Run it as root on a prepared KVM host.
   */
  declare public readonly enrolCommand: pulumi.Output<string>;
  /** Idempotent shell command that sets up a new server as a KVM host of this front-end. Run it as root. */
  declare public readonly prepareCommand: pulumi.Output<string>;
  /** The script that `prepareCommand` runs, for review or for use as cloud-init user data. */
  declare public readonly hostScript: pulumi.Output<string>;
  /** State of each of the `hypervisors` in OpenNebula, as of the last enrollment. */
  declare public readonly hypervisorStates: pulumi.Output<HypervisorState[]>;
  /** Result of the latest backup, as of the last refresh or the last `up` that changed something. */
  declare public readonly lastBackup: pulumi.Output<LastBackup>;
  /**
   * Password of the backup repositories (secret). Front-end and VM backups can't be restored without it. Empty if
   * both are disabled.
   */
  declare public readonly backupPassword: pulumi.Output<string>;
  /** Password of oneadmin (secret). */
  declare public readonly oneadminPassword: pulumi.Output<string>;
  /**
   * Configuration for the OpenNebula provider, which manages virtual networks, images and VMs (secret). Resolves only
   * after the front-end is ready.
   */
  declare public readonly providerConfig: pulumi.Output<ProviderConfig>;
  /** PEM-encoded certificate of the generated CA, which clients must trust. Empty without one. */
  declare public readonly caCertificate: pulumi.Output<string>;
  /** Reference of the deployed container image, including its digest if known. */
  declare public readonly imageReference: pulumi.Output<string>;
  /** Kubernetes namespace of the deployment. */
  declare public readonly namespace: pulumi.Output<string>;
  /** Names of the front-end's Services, StatefulSet and ServiceAccount. */
  declare public readonly resourceNames: pulumi.Output<ResourceNames>;
  /** Labels that select all front-end pods and no others, for a Service or NetworkPolicy that you add. */
  declare public readonly podSelector: pulumi.Output<Record<string, string>>;

  /**
   * Creates an OpenNebula front-end.
   *
   * @param name Name of the component, which prefixes the names of its Kubernetes objects.
   * @param args Inputs of the component.
   * @param opts Pulumi resource options.
   * @throws An error that lists all invalid inputs, before any resource is registered.
   */
  constructor(name: string, args: OpenNebulaArgs, opts?: pulumi.ComponentResourceOptions) {
    const settings = resolveSettings(name, args);
    requireRandomNames(name);
    const guards = new Guards(settings);
    super(componentType, name, markSecretArgs(args), guards.addToOptions(opts));
    const component = initializeComponent(this, { settings, guards }, opts);

    const image = buildImage(component);
    const context = runPreflight(component, image);
    const storage = createStorage(context);
    const services = createServices(context, storage);
    const credentials = provideCredentials(context, storage);
    const frontEnd = deployFrontEnd(context, { storage, services, credentials });
    const hypervisorStates = enrollHosts(context, frontEnd);
    const backups = scheduleJobs(context, frontEnd);

    const outputs: Outputs = { ...buildOutputs(context, frontEnd), hypervisorStates, ...backups };
    Object.assign(this, outputs);
    this.registerOutputs(outputs);
  }
}

type Outputs = Omit<OpenNebula, keyof pulumi.ComponentResource>;
