// The component's inputs and outputs as the CLI receives them: serialized by Pulumi, and not always readable.
import type * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "../../../components/args";
import type { OpenNebula } from "../../../components/opennebula";
import { isObject, type Json, type JsonObject } from "../util/json";
import type { SerializedFields } from "../util/serialized";

/** A front-end's inputs, with each secret revealed or masked by a string. */
export type FrontEndInputs = SerializedFields<OpenNebulaArgs>;

/** A front-end's inputs in a registration, a plan or the state, where each secret is an object. */
export type RecordedInputs = SerializedFields<OpenNebulaArgs, JsonObject>;

/** A front-end's outputs in a registration or the state, where each secret is an object. */
export type RecordedOutputs = SerializedFields<
  Omit<OpenNebula, keyof pulumi.ComponentResource>,
  JsonObject
>;

/** The name of a top-level input. */
export type InputName = keyof OpenNebulaArgs;

export type { InputPath } from "../../../components/updateGuards";

/** Types the inputs of a front-end whose secrets are revealed or masked. The component has validated them. */
export function toFrontEndInputs(inputs: Json | undefined): FrontEndInputs {
  return isObject(inputs) ? inputs : {};
}

/** Returns the inputs of a resource that is a front-end. */
export function getRecordedInputs(component?: { readonly inputs?: Json }): RecordedInputs {
  return isObject(component?.inputs) ? component.inputs : {};
}

/** Returns the outputs of a resource that is a front-end. */
export function getRecordedOutputs(component?: { readonly outputs?: Json }): RecordedOutputs {
  return isObject(component?.outputs) ? component.outputs : {};
}
