// Runs the installed SDK against a resource monitor that speaks its gRPC protocol, because mocks bypass that code.
import * as grpc from "@grpc/grpc-js";
import * as pulumi from "@pulumi/pulumi";
import { ResourceMonitorService } from "@pulumi/pulumi/proto/resource_grpc_pb";
import {
  type ResourceInvokeRequest,
  ResourceInvokeResponse,
  type SupportsFeatureRequest,
  SupportsFeatureResponse,
} from "@pulumi/pulumi/proto/resource_pb";
import { expect } from "chai";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import {
  awaitKnownString,
  containsUnknowns,
  createUnknownString,
  getDeploymentId,
  isEngineAttached,
  isOfflineEvaluation,
  readResourceState,
  referToResource,
} from "../../../components/pulumiInternals";
import { expectRejection } from "../../support/mocha/errors";
import { isKnown, resolveOutput, withIsolatedSdkState } from "../../support/pulumi/sdkInternals";

const urn = "urn:pulumi:dev::cloud::pulumi:providers:kubernetes::site";

interface Engine {
  readonly isPreview?: boolean;
  readonly features?: readonly string[];
  /** The state of the resource `urn`. */
  readonly state?: Record<string, string>;
}

/** Runs `program` with the settings that the SDK has in a deployment, and passes it the monitor's address. */
async function deploy<T>(
  { isPreview = false, features = [], state }: Engine,
  program: (address: string) => T | Promise<T>,
): Promise<T> {
  const server = new grpc.Server();
  const supportsFeature: grpc.handleUnaryCall<SupportsFeatureRequest, unknown> = (call, reply) => {
    reply(
      null,
      new SupportsFeatureResponse().setHassupport(features.includes(call.request.getId())),
    );
  };
  const invoke: grpc.handleUnaryCall<ResourceInvokeRequest, unknown> = ({ request }, reply) => {
    const isFound =
      request.getTok() === "pulumi:pulumi:getResource" &&
      request.getArgs()?.toJavaScript()["urn"] === urn;
    const result = Struct.fromJavaScript(isFound && state ? { urn, state } : { urn });
    reply(null, new ResourceInvokeResponse().setReturn(result));
  };
  server.addService(ResourceMonitorService, { supportsFeature, invoke });
  const address = await new Promise<string>((resolve) => {
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (_, port) => {
      resolve(`127.0.0.1:${port}`);
    });
  });
  try {
    return await withIsolatedSdkState(() => {
      pulumi.runtime.resetOptions("cloud", "dev", 1, address, address, isPreview, "organization");
      return program(address);
    });
  } finally {
    server.forceShutdown();
  }
}

describe("Pulumi's private interfaces in the installed SDK", () => {
  it("tell an engine from mocks", async () => {
    expect(await deploy({}, isEngineAttached)).to.equal(true);
    await withIsolatedSdkState(async () => {
      await pulumi.runtime.setMocks({
        newResource: () => ({ id: "", state: {} }),
        call: () => ({}),
      });
      expect([isEngineAttached(), getDeploymentId()]).to.deep.equal([false, ""]);
    });
  });

  it("identify a deployment by its resource monitor", async () => {
    await deploy({}, (address) => expect(getDeploymentId()).to.contain(address));
  });

  it("tell the CLI's offline evaluation from a deployment", async () => {
    expect(await deploy({}, isOfflineEvaluation)).to.equal(false);
    expect(await deploy({ features: ["offlineEvaluation"] }, isOfflineEvaluation)).to.equal(true);
  });

  it("fail without a resource monitor, instead of skipping the guards", async () => {
    await withIsolatedSdkState(async () => {
      pulumi.runtime.resetOptions("cloud", "dev", 1, "", "", false, "organization");
      await expectRejection(isOfflineEvaluation, "UnsupportedSdkVersion");
    });
  });

  it("read a resource's state, which only a preview may lack", async () => {
    const read = () => readResourceState(urn);
    expect(await deploy({ state: { context: "a" } }, read)).to.deep.equal({ context: "a" });
    const unknown = { context: pulumi.runtime.unknownValue };
    expect(await deploy({ isPreview: true, state: unknown }, read)).to.equal(undefined);
    expect(await deploy({}, read).catch(String)).to.contain("didn't return the settings");
  });

  it("refer to a resource by its URN", async () => {
    expect(await resolveOutput(referToResource(urn).urn)).to.equal(urn);
  });

  it("create, recognize and await unknown values", async () => {
    await deploy({ isPreview: true }, async () => {
      expect(await isKnown(createUnknownString())).to.equal(false);
      const inputs = [createUnknownString(), pulumi.secret("a"), "b", undefined];
      const values = await Promise.all(inputs.map(awaitKnownString));
      expect(values).to.deep.equal([undefined, "a", "b", undefined]);
    });
    const unknown: unknown = Reflect.get(pulumi, "unknown");
    expect(containsUnknowns({ a: [1, unknown] })).to.equal(true);
    expect(containsUnknowns({ a: [1, null, "a"] })).to.equal(false);
  });
});
