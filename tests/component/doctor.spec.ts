import { expect } from "chai";
import { doctor } from "../../cli/commands/doctor/command";
import type { TitledFinding } from "../../cli/lib/preflight/result";
import type { CommandResult } from "../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../cli/lib/pulumi/desiredState";
import { operationOnCluster } from "../support/apiStub";
import { buildOf, frontEndStack, objectOf } from "../support/declaredStack";
import { RegistryStub } from "../support/registryStub";
import { minimal } from "../support/scenarios";

describe("npm run doctor", () => {
  const { operation, cluster } = operationOnCluster();
  let registry: RegistryStub;
  let host: string;
  let stack: DesiredState;

  before(async () => {
    registry = new RegistryStub();
    host = await registry.start();
    registry.images.push("7.4.0");
    const text = JSON.stringify(await frontEndStack());
    const reference = JSON.stringify(minimal.image.reference).slice(1, -1);
    stack = JSON.parse(text.replaceAll(reference, `${host}/opennebula:7.4.0`)) as DesiredState;
  });
  beforeEach(() => {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    cluster.objects.push(
      objectOf("StorageClass", "fast", { metadata: { annotations }, allowVolumeExpansion: true }),
      objectOf("Service", "other", {
        spec: { type: "LoadBalancer" },
        status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
      }),
    );
  });
  after(() => {
    registry.stop();
  });

  function look(line = "", env: NodeJS.ProcessEnv = {}, declared = stack): Promise<CommandResult> {
    return operation.look(doctor, declared, line, env);
  }

  it("ends with 0 where all is well, and asks of each kind that the stack has", async () => {
    const { code, text } = await look();
    expect(code, text).to.equal(0);
    expect(text).not.to.match(/^(fails|warning)/m);
    for (const kind of ["Namespace", "PersistentVolumeClaim", "Secret", "Service", "StatefulSet"]) {
      expect(text).to.contain(`Rights: ${kind}`);
    }
    expect(text).to.contain("Docker: isn't needed").and.contain("Pulumi 3.270.0");
    const changes = cluster.requests.filter((one) =>
      /^(PUT|PATCH|DELETE)(?!.*dryRun=All)/.test(one),
    );
    expect(changes).to.deep.equal([]);
  });

  it("shows its findings to a program", async () => {
    const findings = JSON.parse((await look("--json")).text) as TitledFinding[];
    expect(findings.map(({ subject, verdict }) => `${subject} ${verdict}`)).to.include("State ok");
  });

  it("has the pod log in to LDAP servers only if it is asked to", async () => {
    expect((await look()).text).not.to.contain("LDAP");
    for (const [line, env] of [
      ["--ldap", {}],
      ["", { npm_config_ldap: "true" }],
    ] as const) {
      expect((await look(line, env)).text).to.match(
        /^warning {2}LDAP: isn't checked, since one-0/m,
      );
    }
  });

  it("says in one sentence each what isn't there, and goes on", async () => {
    const { code, text } = await look(
      "",
      { KUBECONFIG: "", PATH: "/nowhere" },
      { ...stack, images: [buildOf("a/b")] },
    );
    expect(code).to.equal(1);
    expect(text).to.match(/^fails {4}Cluster: There is no cluster to connect to/m);
    expect(text).to.match(/^fails {4}Docker: there is no docker command on PATH/m);
    expect(text).to.match(/^ok {7}Registry/m);
  });

  it("goes on where the API server refuses one look", async () => {
    cluster.refuses = (request) =>
      request.endsWith("/storageclasses") ? { code: 403, message: "not for you" } : undefined;
    const { code, text } = await look();
    expect(code).to.equal(0);
    expect(text).to.match(/^warning {2}Storage: can't be checked: not for you/m);
    expect(text)
      .to.contain("Rights: StatefulSet")
      .and.to.match(/^ok {7}Namespace/m);
  });
});
