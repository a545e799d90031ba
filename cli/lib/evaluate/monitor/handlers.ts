import type { Callback } from "@pulumi/pulumi/proto/callback_pb";
import { CallResponse, InvokeResponse } from "@pulumi/pulumi/proto/provider_pb";
import * as resource from "@pulumi/pulumi/proto/resource_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { Struct, Value } from "google-protobuf/google/protobuf/struct_pb";
import { errorText } from "../../util/errors";
import type { JsonObject } from "../../util/json";
import type { Plugin } from "./componentPlugin";
import type { Monitor } from "./mockMonitor";
import { fromStruct, toStruct } from "./protoStruct";
import { requestOf } from "./registration";
import type { Transforms } from "./transforms";

/** Handles one gRPC call. */
export type Handler = (
  message: never,
  done: (error: { code: number; details: string } | null, answer?: object) => void,
) => void;

// Features of the engine's monitor that an SDK asks for. offlineEvaluation is ours: it tells the component not to contact a cluster.
const features =
  "secrets resourceReferences outputValues aliasSpecs deletedWith replaceWith replacementTrigger transforms " +
  "invokeTransforms parameterization resourceHooks errorHooks offlineEvaluation";

// The oldest supported SDK reads a provider's message here.
const InvokeAnswer =
  "ResourceInvokeResponse" in resource ? resource.ResourceInvokeResponse : InvokeResponse;

/** Handlers of the resource monitor, by the names of their calls. */
export function answersOf(
  monitor: Monitor,
  plugin: Plugin,
  transforms: Transforms,
): Record<string, Handler> {
  const empty = unary(() => undefined);
  return {
    ...lookups(monitor),
    registerResource: unary(async (message: resource.RegisterResourceRequest) => {
      const changed = await transforms.applied(message);
      const request = requestOf(message, changed);
      const { urn, id, state } = !message.getRemote()
        ? monitor.register(request)
        : plugin.constructs(request)
          ? await monitor.blamed(plugin.construct(message, changed))
          : monitor.registerAlone(request);
      const answer = new resource.RegisterResourceResponse().setUrn(urn).setId(id ?? "");
      return answer.setObject(stateIn(changed.getProperties(), request.inputs, state));
    }),
    registerResourceOutputs: unary((message: resource.RegisterResourceOutputsRequest) => {
      monitor.outputs(message.getUrn(), fromStruct(message.getOutputs()));
    }),
    registerStackTransform: unary((callback: Callback) => {
      transforms.add(callback);
    }),
    // None of these changes a resource.
    registerStackInvokeTransform: empty,
    registerResourceHook: empty,
    registerErrorHook: empty,
    signalAndWaitForShutdown: empty,
    // The SDK then asks for each feature.
    getDeploymentInfo: (_, done) => {
      done({ code: unimplementedStatus, details: "" });
    },
  };
}

function lookups(monitor: Monitor) {
  return {
    supportsFeature: unary((message: resource.SupportsFeatureRequest) => {
      const isKnown = features.split(" ").includes(message.getId());
      return new resource.SupportsFeatureResponse().setHassupport(isKnown);
    }),
    invoke: unary(async (message: resource.ResourceInvokeRequest) => {
      const found = await monitor.invoke(message.getTok(), fromStruct(message.getArgs()));
      return new InvokeAnswer().setReturn(toStruct(found));
    }),
    call: unary(async (message: resource.ResourceCallRequest) => {
      const found = await monitor.invoke(message.getTok(), fromStruct(message.getArgs()));
      return new CallResponse().setReturn(toStruct(found));
    }),
    readResource: unary((message: resource.ReadResourceRequest) => {
      const inputs = fromStruct(message.getProperties());
      const [type, name, parent] = [message.getType(), message.getName(), message.getParent()];
      const found = monitor.read({ type, name, parent, inputs }, message.getId());
      const answer = new resource.ReadResourceResponse().setUrn(found.urn);
      return answer.setProperties(toStruct(found.state));
    }),
    registerPackage: unary((message: resource.RegisterPackageRequest) =>
      new resource.RegisterPackageResponse().setRef(message.getName()),
    ),
  };
}

// Most of a state equals the inputs, so their message is reused.
function stateIn(given = new Struct(), inputs: JsonObject, state: JsonObject): Struct {
  const fields = given.getFieldsMap();
  for (const key of Object.keys(inputs)) if (!(key in state)) fields.del(key);
  for (const [key, value] of Object.entries(state)) {
    if (value !== inputs[key]) fields.set(key, Value.fromJavaScript(value));
  }
  return given;
}

// The SDK formats each answer for its debug log, which isn't shown here.
const noDebugText = { toString: () => "" };

// gRPC's codes UNKNOWN and UNIMPLEMENTED.
const unknownStatus = 2;
const unimplementedStatus = 12;

/** Makes a handler from a function that returns the answer, if it has any, or throws. */
export function unary(answerTo: (message: never) => unknown): Handler {
  // No timers: a hundred front-ends make two thousand calls.
  return (message, done) => {
    Promise.resolve(message)
      .then(answerTo)
      .then(
        (answer) => {
          done(null, Object.assign(answer ?? new Empty(), noDebugText));
        },
        (error: unknown) => {
          done({ code: unknownStatus, details: errorText(error) });
        },
      );
  };
}
