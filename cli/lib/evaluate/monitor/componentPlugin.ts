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

/**
 * Runs this package as a provider plugin in a child process, to construct the component for programs in other
 * languages.
 */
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

  /** Returns true for component types of this package. */
  constructs({ type }: Pick<Request, "type">): boolean {
    return type.startsWith(`${packageName}:`);
  }

  /** Constructs a component and its children. `transformed` is the registration after transforms. */
  async construct(
    message: RegisterResourceRequest,
    transformed = transformable(message),
  ): Promise<Deployed> {
    this.client ??= this.start();
    const client = await this.client;
    const request = this.requestFor(message, transformed).setMonitorendpoint(await this.monitor());
    const response = await answerTo<ConstructResponse>((done) => client.construct(request, done));
    return { urn: response.getUrn(), id: undefined, state: fromStruct(response.getState()) };
  }

  stop(): void {
    this.service?.stop();
  }

  private async start(): Promise<ResourceProviderClient> {
    // The plugin sends its logs and errors to the monitor.
    const address = await this.monitor();
    const [file, ...args] = this.command;
    this.service = await startService(file, [...args, address], this.site.folder);
    return new ResourceProviderClient(this.service.address, credentials.createInsecure());
  }

  private requestFor(message: RegisterResourceRequest, transformed: TransformRequest) {
    const { project, stack, config, secretKeys } = this.site;
    const options = optionsOf(transformed);
    const request = new ConstructRequest()
      .setProject(project.name)
      .setStack(stack)
      .setOrganization("organization")
      .setDryrun(true)
      .setConfigsecretkeysList([...secretKeys])
      .setType(transformed.getType())
      .setName(transformed.getName())
      .setParent(transformed.getParent())
      .setInputs(transformed.getProperties())
      .setDependenciesList(message.getDependenciesList())
      .setAliasesList(options.getAliasesList())
      .setDeletedwith(options.getDeletedWith())
      .setAcceptsOutputValues(true);
    if (options.hasProtect()) request.setProtect(options.getProtect() === true);
    if (options.hasRetainOnDelete()) {
      request.setRetainondelete(options.getRetainOnDelete() === true);
    }
    for (const [key, value] of Object.entries(config)) request.getConfigMap().set(key, value);
    message.getProvidersMap().forEach((reference, name) => {
      request.getProvidersMap().set(name, reference);
    });
    message.getPropertydependenciesMap().forEach((source, name) => {
      const dependencies = new ConstructRequest.PropertyDependencies();
      request.getInputdependenciesMap().set(name, dependencies.setUrnsList(source.getUrnsList()));
    });
    return request;
  }
}
