import { credentials } from "@grpc/grpc-js";
import * as pulumi from "@pulumi/pulumi";
import { CallbacksClient } from "@pulumi/pulumi/proto/callback_grpc_pb";
import {
  type Callback,
  CallbackInvokeRequest,
  type CallbackInvokeResponse,
} from "@pulumi/pulumi/proto/callback_pb";
import {
  type RegisterResourceHookRequest,
  ResourceHookRequest,
} from "@pulumi/pulumi/proto/resource_pb";
import { expect } from "chai";
import { answerTo } from "../../../../cli/lib/evaluate/monitor/promisify";
import { toStruct } from "../../../../cli/lib/evaluate/monitor/protoStruct";
import { marked } from "../../../../cli/lib/evaluate/resources/secrets";
import {
  beforeUpdate,
  type Inputs,
  isSameAt,
  onFailure,
  plainValues,
  valueAt,
} from "../../../../components/validation/resourceHooks";
import { withOwnState } from "../../../support/settle";
import type { JsonObject } from "../../../support/wire";

/** Declares a hook with the SDK set up as in a plugin, and returns the callback that the engine would invoke. */
async function registered(declare: () => unknown): Promise<Callback> {
  pulumi.runtime.resetOptions("project", "dev", -1, "127.0.0.1:1", "", false, "");
  await pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) });
  return new Promise((resolve) => {
    const registerResourceHook = (hook: RegisterResourceHookRequest, done: (e: null) => void) => {
      const callback = hook.getCallback();
      if (callback) resolve(callback);
      done(null);
    };
    Object.assign(pulumi.runtime.getMonitor() ?? {}, { registerResourceHook });
    declare();
  });
}

/** Runs a hook as the engine does before an update. */
async function runHook(declare: () => unknown, inputs: JsonObject): Promise<void> {
  const callback = await registered(declare);
  const request = new ResourceHookRequest().setOldInputs(toStruct(inputs)).serializeBinary();
  const message = new CallbackInvokeRequest().setToken(callback.getToken()).setRequest(request);
  const client = new CallbacksClient(callback.getTarget(), credentials.createInsecure());
  await answerTo<CallbackInvokeResponse>((done) => client.invoke(message, done));
  client.close();
}

describe("hooks", () => {
  it("are left out where there is no engine, so that users can test their programs on mocks", () => {
    expect(beforeUpdate("look", () => undefined)).to.deep.equal({});
    expect(onFailure("tell", () => undefined)).to.deep.equal({});
  });

  it("show a check the text of a secret, which the SDK hides", async () => {
    const seen: Inputs[] = [];
    const look = (inputs: Inputs): unknown => seen.push(inputs);
    const given = { credentials: { oneadminPassword: marked("canary") }, version: "7.4.0" };
    await withOwnState(() => runHook(() => beforeUpdate("look", look), given));
    const oldInputs = { credentials: { oneadminPassword: "canary" }, version: "7.4.0" };
    expect(seen).to.deep.equal([{ name: "", oldInputs, newInputs: {}, oldOutputs: {} }]);
  });

  it("show an Output where something is known later", async () => {
    const endpoint = pulumi.output(new Promise<string>(() => undefined));
    const inputs = await plainValues({ restore: pulumi.secret({ endpoint, force: true }) });
    expect(pulumi.Output.isInstance(inputs["restore"])).to.equal(true);
    expect(valueAt(inputs, ["restore", "force"])).to.equal(inputs["restore"]);
  });
});

describe("a value deep inside others", () => {
  const later = pulumi.output(new Promise<string>(() => undefined));

  it("is found by its path, or isn't there", () => {
    expect(valueAt({ a: { b: 1 } }, ["a", "b"])).to.equal(1);
    expect(valueAt({ a: "text" }, ["a", "b"])).to.equal(undefined);
    expect(valueAt(undefined, ["a"])).to.equal(undefined);
  });

  it("is the same in two places, or another one, whatever its form", () => {
    expect(isSameAt(["a"], { a: { b: [1] } }, { a: { b: [1] } })).to.equal(true);
    expect(isSameAt(["a"], {}, {})).to.equal(true);
    expect(isSameAt(["a"], { a: 1 }, {})).to.equal(false);
    expect(isSameAt(["a", "b"], { a: { b: "x" } }, { a: { b: "y" } })).to.equal(false);
  });

  it("is neither where it is known later", () => {
    expect(isSameAt(["a", "b"], { a: { b: "x" } }, { a: later })).to.equal(undefined);
    expect(isSameAt(["a"], { a: "x" }, { a: pulumi.unknown })).to.equal(undefined);
  });
});
