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
import { promisifyRpc, toStruct } from "../../../../cli/lib/evaluate/monitor/protocol";
import { markSecret } from "../../../../cli/lib/evaluate/resources/secrets";
import { getValue } from "../../../../components/util";
import {
  beforeUpdate,
  type HookInputs,
  isSameAt,
  onFailure,
  reserveHookName,
  unwrapProperties,
} from "../../../../components/validation/hooks";
import { withIsolatedSdkState } from "../../../support/pulumi/sdkInternals";
import type { JsonObject } from "../../../support/util/jsonPath";

/** Declares a hook with the SDK set up as in a plugin, and returns the callback that the engine would invoke. */
async function registerHook(declare: () => unknown): Promise<Callback> {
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
  const callback = await registerHook(declare);
  const request = new ResourceHookRequest().setOldInputs(toStruct(inputs)).serializeBinary();
  const message = new CallbackInvokeRequest().setToken(callback.getToken()).setRequest(request);
  const client = new CallbacksClient(callback.getTarget(), credentials.createInsecure());
  await promisifyRpc<CallbackInvokeResponse>((done) => client.invoke(message, done));
  client.close();
}

describe("resource hooks", () => {
  it("are omitted without an engine, so that users can test their programs with mocks", () => {
    expect(beforeUpdate("look", () => undefined)).to.deep.equal({});
    expect(onFailure("tell", () => undefined)).to.deep.equal({});
  });

  it("pass the plain value of a secret to the guard", async () => {
    const seen: HookInputs[] = [];
    const guard = (inputs: HookInputs): unknown => seen.push(inputs);
    const inputs = { credentials: { oneadminPassword: markSecret("canary") }, version: "7.4.0" };
    await withIsolatedSdkState(() => runHook(() => beforeUpdate("look", guard), inputs));
    const oldInputs = { credentials: { oneadminPassword: "canary" }, version: "7.4.0" };
    expect(seen).to.deep.equal([{ name: "", urn: "", oldInputs, newInputs: {}, oldOutputs: {} }]);
  });

  it("get names that are unique within a deployment", () => {
    const reserve = (monitor: string) =>
      withIsolatedSdkState(() => {
        pulumi.runtime.resetOptions("project", "dev", -1, "", monitor, false, "");
        return reserveHookName("one-is-new");
      });
    // gRPC connects only for a call, so nothing is contacted.
    const names = [1, 1, 2].map((port) => reserve(`127.0.0.1:${port}`));
    expect(names).to.deep.equal(["one-is-new", "one-is-new-2", "one-is-new"]);
  });

  it("pass an Output for a property that isn't known yet", async () => {
    const endpoint = pulumi.output(new Promise<string>(() => undefined));
    const inputs = await unwrapProperties({ restore: pulumi.secret({ endpoint, force: true }) });
    expect(pulumi.Output.isInstance(inputs["restore"])).to.equal(true);
    expect(getValue(inputs, "restore", "force")).to.equal(inputs["restore"]);
  });
});

describe("access by property path", () => {
  const unknown = pulumi.output(new Promise<string>(() => undefined));

  it("returns the value at the path, or undefined", () => {
    expect(getValue({ a: { b: 1 } }, "a", "b")).to.equal(1);
    expect(getValue({ a: "text" }, "a", "b")).to.equal(undefined);
    expect(getValue(undefined, "a")).to.equal(undefined);
  });

  it("compares the values at a path deeply", () => {
    expect(isSameAt(["a"], { a: { b: [1] } }, { a: { b: [1] } })).to.equal(true);
    expect(isSameAt(["a"], {}, {})).to.equal(true);
    expect(isSameAt(["a"], { a: 1 }, {})).to.equal(false);
    expect(isSameAt(["a", "b"], { a: { b: "x" } }, { a: { b: "y" } })).to.equal(false);
  });

  it("returns undefined for a comparison with an unknown value", () => {
    expect(isSameAt(["a", "b"], { a: { b: "x" } }, { a: unknown })).to.equal(undefined);
    expect(isSameAt(["a"], { a: "x" }, { a: pulumi.unknown })).to.equal(undefined);
  });
});
