import {
  type handleUnaryCall,
  Server,
  ServerCredentials,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { LoaderService } from "@pulumi/pulumi/proto/codegen/loader_grpc_pb";
import type { GetSchemaRequest } from "@pulumi/pulumi/proto/codegen/loader_pb";
import { EngineService } from "@pulumi/pulumi/proto/engine_grpc_pb";
import {
  GetRootResourceResponse,
  type LogRequest,
  LogSeverity,
  RequirePulumiVersionResponse,
  type SetRootResourceRequest,
  SetRootResourceResponse,
} from "@pulumi/pulumi/proto/engine_pb";
import { ResourceMonitorService } from "@pulumi/pulumi/proto/resource_grpc_pb";
import { Plugin } from "./componentPlugin";
import { answersOf, type Handler, unary } from "./handlers";
import { type Endpoint, listen } from "./listener";
import type { Monitor } from "./mockMonitor";
import { schemaOf } from "./schemaLoader";
import { Transforms } from "./transforms";

/** Serves the engine's gRPC services, backed by the mock monitor, for programs in any language. */
export async function serve(
  monitor: Monitor,
  endpoint?: Endpoint,
): Promise<{ readonly address: string; close(): void }> {
  const server = new Server({ "grpc.max_receive_message_length": -1 });
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const listener = endpoint ?? (await listen());
  const { address, sockets } = listener;
  listener.connect((socket) => {
    injector.injectConnection(socket);
  });
  const transforms = new Transforms(monitor);
  const plugin = new Plugin(monitor.site, () => Promise.resolve(address));
  const schemas = {
    getSchema: unary((message: GetSchemaRequest) => monitor.blamed(schemaOf(message, address))),
  };
  server.addService(EngineService, toImplementation(createEngineHandlers(monitor)));
  server.addService(LoaderService, toImplementation(schemas));
  server.addService(
    ResourceMonitorService,
    toImplementation(answersOf(monitor, plugin, transforms)),
  );
  const close = (): void => {
    plugin.stop();
    transforms.close();
    sockets.close();
    server.forceShutdown();
  };
  return { address, close };
}

function toImplementation(
  handlers: Readonly<Record<string, Handler>>,
): UntypedServiceImplementation {
  const entries = Object.entries(handlers).map(([name, handler]) => {
    const handle: handleUnaryCall<never, object> = ({ request }, done) => {
      handler(request, done);
    };
    return [name, handle];
  });
  return Object.fromEntries(entries) as UntypedServiceImplementation;
}

function createEngineHandlers(monitor: Monitor): Record<string, Handler> {
  let root = "";
  return {
    log: unary((message: LogRequest) => {
      const severity = message.getSeverity();
      if (severity === LogSeverity.WARNING) monitor.warnings.push(message.getMessage());
      if (severity === LogSeverity.ERROR) monitor.errors.push(message.getMessage());
    }),
    getRootResource: unary(() => new GetRootResourceResponse().setUrn(root)),
    setRootResource: unary((message: SetRootResourceRequest) => {
      root = message.getUrn();
      return new SetRootResourceResponse();
    }),
    startDebugging: unary(() => undefined),
    requirePulumiVersion: unary(() => new RequirePulumiVersionResponse()),
  };
}
