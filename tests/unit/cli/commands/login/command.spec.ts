import { expect } from "chai";
import { login } from "../../../../../cli/commands/login/command";
import { refusals } from "../../../../../cli/commands/login/verifyPassword";
import { ApiError } from "../../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { componentType } from "../../../../../components/util";
import { operationOnCluster } from "../../../../support/apiStub";
import { frontEndOf, objectOf, stackOf } from "../../../../support/declaredStack";

const placeholder = "http://one.load-balancer.invalid:2616/fireedge/sunstone";

/** A front-end whose pods use the Secret with this name. */
const frontEnd = (name: string, secretName = "one-credentials-0a1b2c3d"): JsonObject =>
  frontEndOf({ volumes: [{ name: "credentials", secret: { secretName } }] }, name);

const ready = { type: "Ready", status: "True" };

describe("login", () => {
  const { operation, cluster } = operationOnCluster();
  const recorded = (name: string, outputs?: JsonObject) => ({
    type: componentType,
    urn: `urn:pulumi:dev::sample::${componentType}::${name}`,
    outputs: outputs ?? {
      endpoints: { fireedge: `https://${name}.example.net/fireedge/sunstone` },
      oneadminPassword: { plaintext: JSON.stringify("pass word") },
    },
  });

  function loginTo(resources: readonly JsonObject[], line = ""): ReturnType<typeof login> {
    operation.pulumi.backends["https://cloud"] = { dev: { resources } };
    const stack = { ...stackOf(frontEnd("one", "")), sunstones: { one: placeholder } };
    return operation.look(login, stack, line);
  }

  /** Has the cluster run the front-end with its password and an address. */
  function run(): void {
    const data = { "oneadmin-password": Buffer.from("from the Secret").toString("base64") };
    const status = { loadBalancer: { ingress: [{ ip: "192.0.2.50" }] } };
    cluster.objects.push(
      frontEnd("one"),
      objectOf("Secret", "one-credentials-0a1b2c3d", { data }),
      objectOf("Service", "one", { status }),
    );
  }

  it("shows address, user and password, which the program need not export", async () => {
    const { text, code } = await loginTo([recorded("one")]);
    expect(code).to.equal(0);
    expect(text).to.equal(
      "Sunstone   https://one.example.net/fireedge/sunstone\nUser       oneadmin\nPassword   pass word\n",
    );
  });

  it("names the front-ends if there are several", async () => {
    const two = [recorded("one"), recorded("two")];
    expect((await loginTo(two)).text).to.contain("Front-end  two");
    const found = JSON.parse((await loginTo(two, "--json")).text) as object[];
    expect(found[1]).to.include({ frontEnd: "two", password: "pass word" });
  });

  it("asks the cluster where an `up` failed, or the state or its passphrase is lost", async () => {
    run();
    const shown =
      "Sunstone   http://192.0.2.50:2616/fireedge/sunstone\nUser       oneadmin\nPassword   from the Secret\n";
    expect(await loginTo([recorded("one", {})])).to.deep.equal({ text: shown, code: 0 });
    expect(await loginTo([])).to.deep.equal({ text: shown, code: 0 });
    operation.pulumi.answer = { code: 1, stdout: "", stderr: "error: incorrect passphrase" };
    expect(await loginTo([recorded("one")])).to.deep.equal({ text: shown, code: 0 });
    operation.pulumi.answer = undefined;
  });

  it("says who has the password where this user may not read it", async () => {
    run();
    cluster.refuses = (request) =>
      request.includes("/secrets/") ? { code: 403, message: "secrets is forbidden" } : undefined;
    const { text, code } = await loginTo([]);
    expect(code).to.equal(1);
    expect(text).to.match(
      /^oneadmin's password is in the Secret one-credentials-0a1b2c3d of namespace one, which you may not read \(secrets is forbidden\); ask .*\n$/,
    );
  });

  it("says what to do before the first deployment, and where other front-ends are", async () => {
    const first = await loginTo([]);
    expect(first.code).to.equal(1);
    expect(first.text).to.match(
      /^Stack "dev" has no front-end yet .*; deploy it with npx opennebula-kubernetes up\.\n$/,
    );
    cluster.objects.push(frontEnd("other"));
    expect((await loginTo([])).text).to.match(
      /other in namespace one runs there: choose its stack/,
    );
  });

  it("says in a sentence that the cluster doesn't answer", async () => {
    operation.writeKubeconfig("http://127.0.0.1:1");
    expect((await loginTo([])).text).to.match(/^kube context "sample" .* doesn't answer: .*\n$/);
  });

  it("says that somebody has changed the password in OpenNebula", async () => {
    const asked = (error?: string) =>
      refusals({
        logins: [],
        statefulSets: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "one", namespace: "n" }],
        connect: () =>
          Promise.resolve({
            find: () => Promise.resolve({ ...frontEnd("one"), status: { conditions: [ready] } }),
            list: () => Promise.resolve([]),
            exec: () =>
              error === undefined ? Promise.resolve("") : Promise.reject(new ApiError(0, error)),
          }),
      });
    expect(await asked()).to.deep.equal([]);
    expect(await asked("container not found")).to.deep.equal([]);
    const [note, ...others] = await asked(
      "[one.user.info] User couldn't be authenticated, aborting call.",
    );
    expect(note).to.match(/^OpenNebula on one refuses this password: somebody has changed it/);
    expect(others).to.deep.equal([]);
  });
});
