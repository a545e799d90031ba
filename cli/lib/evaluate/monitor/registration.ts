import { Alias as AliasMessage } from "@pulumi/pulumi/proto/alias_pb";
import {
  type RegisterResourceRequest,
  TransformRequest,
  TransformResourceOptions,
} from "@pulumi/pulumi/proto/resource_pb";
import type { Alias, Request } from "../resources/resource";
import { fromStruct } from "./protoStruct";

/** A registration as transforms get it: it has the same options under other names. */
export function transformable(message: RegisterResourceRequest): TransformRequest {
  const byUrn = message.getAliasurnsList().map((urn) => new AliasMessage().setUrn(urn));
  const options = new TransformResourceOptions()
    .setAliasesList([...message.getAliasesList(), ...byUrn])
    .setProvider(message.getProvider())
    .setAdditionalSecretOutputsList(message.getAdditionalsecretoutputsList())
    .setIgnoreChangesList(message.getIgnorechangesList())
    .setReplaceOnChangesList(message.getReplaceonchangesList())
    .setReplacementTrigger(message.getReplacementTrigger())
    .setReplaceWithList(message.getReplaceWithList())
    .setDeletedWith(message.getDeletedwith());
  const deletedFirst = message.getDeletebeforereplace();
  const isDefined = deletedFirst || message.getDeletebeforereplacedefined();
  if (isDefined) options.setDeleteBeforeReplace(deletedFirst);
  if (message.hasProtect()) options.setProtect(message.getProtect() === true);
  if (message.hasRetainondelete()) options.setRetainOnDelete(message.getRetainondelete() === true);
  return new TransformRequest()
    .setType(message.getType())
    .setName(message.getName())
    .setCustom(message.getCustom())
    .setParent(message.getParent())
    .setProperties(message.getObject())
    .setOptions(options);
}

/** The options in a message for transforms. */
export function optionsOf(message: TransformRequest): TransformResourceOptions {
  return message.getOptions() ?? new TransformResourceOptions();
}

/** Reads a resource from its registration; `changed` is what transforms have made of that. */
export function requestOf(
  message: RegisterResourceRequest,
  changed = transformable(message),
): Request {
  const options = optionsOf(changed);
  const sources: Record<string, readonly string[]> = {};
  message.getPropertydependenciesMap().forEach((dependencies, name) => {
    sources[name] = dependencies.getUrnsList();
  });
  return {
    type: changed.getType(),
    name: changed.getName(),
    parent: changed.getParent(),
    provider: options.getProvider(),
    custom: changed.getCustom(),
    inputs: fromStruct(changed.getProperties()),
    sources,
    secretOutputs: options.getAdditionalSecretOutputsList(),
    lifecycle: {
      ignored: options.getIgnoreChangesList(),
      replacing: options.getReplaceOnChangesList(),
      trigger: options.getReplacementTrigger()?.toJavaScript(),
      replacedWith: options.getReplaceWithList(),
      deletedWith: options.getDeletedWith(),
      deletedFirst: options.hasDeleteBeforeReplace() ? options.getDeleteBeforeReplace() : undefined,
      isProtected: options.hasProtect() ? options.getProtect() : undefined,
      isRetained: options.hasRetainOnDelete() ? options.getRetainOnDelete() : undefined,
    },
    aliases: options.getAliasesList().map(aliasOf),
  };
}

function aliasOf(message: AliasMessage): Alias {
  const spec = message.getSpec();
  if (spec === undefined) return { urn: message.getUrn() };
  const isElsewhere = spec.hasParenturn() || spec.getNoparent();
  return {
    name: spec.getName(),
    type: spec.getType(),
    ...(isElsewhere ? { parent: spec.getParenturn() } : {}),
  };
}
