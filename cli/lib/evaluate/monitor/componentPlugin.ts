import { join } from "node:path";
import { credentials } from "@grpc/grpc-js";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { ConstructRequest, type ConstructResponse } from "@pulumi/pulumi/proto/provider_pb";
import type { RegisterResourceRequest, TransformRequest } from "@pulumi/pulumi/proto/resource_pb";
import { packageName, packageRoot } from "../../../../components/util";
import type { Deployed, Request } from "../resources/resource";
import { type Service, startService } from "../runtime/pluginProcess";
import type { Site } from "./mockMonitor";
import { answerTo } from "./promisify";
import { fromStruct } from "./protoStruct";
import { optionsOf, transformable } from "./registration";

/** This package as a plugin: it constructs components for programs in other languages, in a separate process. */
export class Plugin {
  private service: Service | undefined;
  private client: Promise<ResourceProviderClient> | undefined;

  constructor(
    private readonly site: Site,
    private readonly monitor: () => Promise<string>,
    private readonly command: readonly [string, ...string[]] = [
      process.execPath,
      join(packageRoot(), "bin", "plugin.js"),
    ],
  ) {}

  /** True for components of this package. */
  constructs({ type }: Pick<Request, "type">): boolean {
    return type.startsWith(`${packageName}:`);
  }

  /** Constructs a component with its resources; `changed` is its registration after the transforms. */
  async construct(
    message: RegisterResourceRequest,
    changed = transformable(message),
  ): Promise<Deployed> {
    this.client ??= this.start();
    const client = await this.client;
    const asked = this.requestFor(message, changed).setMonitorendpoint(await this.monitor());
    const answer = await answerTo<ConstructResponse>((done) => client.construct(asked, done));
    return { urn: answer.getUrn(), id: undefined, state: fromStruct(answer.getState()) };
  }

  stop(): void {
    this.service?.stop();
  }

  private async start(): Promise<ResourceProviderClient> {
    // The monitor receives its log and its errors.
    const address = await this.monitor();
    const [file, ...args] = this.command;
    this.service = await startService(file, [...args, address], this.site.folder);
    return new ResourceProviderClient(this.service.address, credentials.createInsecure());
  }

  private requestFor(message: RegisterResourceRequest, changed: TransformRequest) {
    const { project, stack, config, secretKeys } = this.site;
    const options = optionsOf(changed);
    const asked = new ConstructRequest()
      .setProject(project.name)
      .setStack(stack)
      .setOrganization("organization")
      .setDryrun(true)
      .setConfigsecretkeysList([...secretKeys])
      .setType(changed.getType())
      .setName(changed.getName())
      .setParent(changed.getParent())
      .setInputs(changed.getProperties())
      .setDependenciesList(message.getDependenciesList())
      .setAliasesList(options.getAliasesList())
      .setDeletedwith(options.getDeletedWith())
      .setAcceptsOutputValues(true);
    if (options.hasProtect()) asked.setProtect(options.getProtect() === true);
    if (options.hasRetainOnDelete()) asked.setRetainondelete(options.getRetainOnDelete() === true);
    for (const [key, value] of Object.entries(config)) asked.getConfigMap().set(key, value);
    message.getProvidersMap().forEach((reference, name) => {
      asked.getProvidersMap().set(name, reference);
    });
    message.getPropertydependenciesMap().forEach((found, name) => {
      const dependencies = new ConstructRequest.PropertyDependencies();
      asked.getInputdependenciesMap().set(name, dependencies.setUrnsList(found.getUrnsList()));
    });
    return asked;
  }
}
