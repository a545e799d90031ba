import { expect } from "chai";
import { runLogin, verifyLogins } from "../../../../cli/commands/login";
import { ApiError } from "../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../cli/lib/util/json";
import { componentType } from "../../../../components/util";
import {
  buildFrontEndStatefulSet,
  buildKubeObject,
  createDesiredState,
} from "../../../support/cli/desiredState";
import { useCliWithFakeCluster } from "../../../support/kubernetes/fakeApiServer";

const placeholder = "http://one.load-balancer.invalid:2616/fireedge/sunstone";

/** Builds a front-end whose pods mount the named credentials Secret. */
const buildFrontEnd = (name: string, secretName = "one-credentials-0a1b2c3d"): JsonObject =>
  buildFrontEndStatefulSet({ volumes: [{ name: "credentials", secret: { secretName } }] }, name);

const ready = { type: "Ready", status: "True" };

describe("login", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  const buildStateResource = (name: string, outputs?: JsonObject) => ({
    type: componentType,
    urn: `urn:pulumi:dev::sample::${componentType}::${name}`,
    outputs: outputs ?? {
      endpoints: { fireedge: `https://${name}.example.net/fireedge/sunstone` },
      oneadminPassword: { plaintext: JSON.stringify("pass word") },
    },
  });

  function runWithState(resources: readonly JsonObject[], line = ""): ReturnType<typeof runLogin> {
    operation.pulumi.backends["https://cloud"] = { dev: { resources } };
    const stack = {
      ...createDesiredState(buildFrontEnd("one", "")),
      sunstones: { one: placeholder },
    };
    return operation.runWithState(runLogin, stack, line);
  }

  /** Adds a running front-end with a password and a load balancer address to the cluster. */
  function deploy(): void {
    const data = { "oneadmin-password": Buffer.from("from the Secret").toString("base64") };
    const status = { loadBalancer: { ingress: [{ ip: "192.0.2.50" }] } };
    cluster.objects.push(
      buildFrontEnd("one"),
      buildKubeObject("Secret", "one-credentials-0a1b2c3d", { data }),
      buildKubeObject("Service", "one", { status }),
    );
  }

  it("shows the URL, user and password, even if the program doesn't export them", async () => {
    const { text, code } = await runWithState([buildStateResource("one")]);
    expect(code).to.equal(0);
    expect(text).to.equal(
      "Sunstone   https://one.example.net/fireedge/sunstone\nUser       oneadmin\nPassword   pass word\n",
    );
  });

  it("labels each login if there are several front-ends", async () => {
    const two = [buildStateResource("one"), buildStateResource("two")];
    expect((await runWithState(two)).text).to.contain("Front-end  two");
    const found = JSON.parse((await runWithState(two, "--json")).text) as object[];
    expect(found[1]).to.include({ frontEnd: "two", password: "pass word" });
  });

  it("falls back to the cluster if `up` failed, or if the state or its passphrase is lost", async () => {
    deploy();
    const expected =
      "Sunstone   http://192.0.2.50:2616/fireedge/sunstone\nUser       oneadmin\nPassword   from the Secret\n";
    expect(await runWithState([buildStateResource("one", {})])).to.deep.equal({
      text: expected,
      code: 0,
    });
    expect(await runWithState([])).to.deep.equal({ text: expected, code: 0 });
    operation.pulumi.queryResult = { code: 1, stdout: "", stderr: "error: incorrect passphrase" };
    expect(await runWithState([buildStateResource("one")])).to.deep.equal({
      text: expected,
      code: 0,
    });
    operation.pulumi.queryResult = undefined;
  });

  it("names the Secret if the user isn't allowed to read it", async () => {
    deploy();
    cluster.rejects = (request) =>
      request.includes("/secrets/") ? { code: 403, message: "secrets is forbidden" } : undefined;
    const { text, code } = await runWithState([]);
    expect(code).to.equal(1);
    expect(text).to.match(
      /^You don't have permission .* Secret one-credentials-0a1b2c3d in namespace one \(secrets is forbidden\)\. Ask .*\n$/,
    );
  });

  it("suggests `up` before the first deployment, or --stack if other front-ends exist", async () => {
    const first = await runWithState([]);
    expect(first.code).to.equal(1);
    expect(first.text).to.match(
      /^Stack "dev" has no deployed front-end .*\. Deploy it with npx opennebula-kubernetes up\.\n$/,
    );
    cluster.objects.push(buildFrontEnd("other"));
    expect((await runWithState([])).text).to.match(
      /runs other in namespace one\. Select .* --stack/,
    );
  });

  it("reports an unreachable cluster in one line", async () => {
    operation.writeKubeconfig("http://127.0.0.1:1");
    expect((await runWithState([])).text).to.match(/^[^\n]*"sample" .*ECONNREFUSED.*\n$/);
  });

  it("warns if the password was changed in OpenNebula", async () => {
    const verify = (error?: string) =>
      verifyLogins({
        logins: [],
        statefulSets: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "one", namespace: "n" }],
        connect: () =>
          Promise.resolve({
            find: () =>
              Promise.resolve({
                ...buildFrontEnd("one"),
                kind: "StatefulSet",
                status: { conditions: [ready] },
              }),
            list: () => Promise.resolve([]),
            exec: () =>
              error === undefined ? Promise.resolve("") : Promise.reject(new ApiError(0, error)),
          }),
      });
    expect(await verify()).to.deep.equal([]);
    expect(await verify("container not found")).to.deep.equal([]);
    const [warning, ...others] = await verify(
      "[one.user.info] User couldn't be authenticated, aborting call.",
    );
    expect(warning).to.match(/^OpenNebula on one rejects this password because it was changed/);
    expect(others).to.deep.equal([]);
  });
});
