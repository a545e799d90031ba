import { expect } from "chai";
import { runDoctor } from "../../../../cli/commands/doctor";
import type { TitledFinding } from "../../../../cli/lib/preflight/check";
import type { CommandResult } from "../../../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../../../cli/lib/pulumi/desiredState";
import {
  buildImageBuild,
  getFrontEndDesiredState,
  buildKubeObject,
} from "../../../support/cli/desiredState";
import { useCliWithFakeCluster } from "../../../support/kubernetes/fakeApiServer";
import { minimal } from "../../../support/scenarios";
import { FakeRegistry } from "../../../support/servers/fakeRegistry";

describe("the `doctor` command", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  let registry: FakeRegistry;
  let host: string;
  let stack: DesiredState;

  before(async () => {
    registry = new FakeRegistry();
    host = await registry.start();
    registry.images.push("7.4.0");
    const text = JSON.stringify(await getFrontEndDesiredState());
    const reference = JSON.stringify(minimal.image.reference).slice(1, -1);
    stack = JSON.parse(text.replaceAll(reference, `${host}/opennebula:7.4.0`)) as DesiredState;
  });
  beforeEach(() => {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    cluster.objects.push(
      buildKubeObject("StorageClass", "fast", {
        metadata: { annotations },
        allowVolumeExpansion: true,
      }),
      buildKubeObject("Service", "other", {
        spec: { type: "LoadBalancer" },
        status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
      }),
    );
  });
  after(() => {
    registry.stop();
  });

  function invokeDoctor(
    line = "",
    env: NodeJS.ProcessEnv = {},
    declared = stack,
  ): Promise<CommandResult> {
    return operation.runWithState(runDoctor, declared, line, env);
  }

  it("exits with 0 on a healthy cluster, checks permissions for each kind, and changes nothing", async () => {
    const { code, text } = await invokeDoctor();
    expect(code, text).to.equal(0);
    expect(text).not.to.match(/^(fails|warning)/m);
    for (const kind of ["Namespace", "PersistentVolumeClaim", "Secret", "Service", "StatefulSet"]) {
      expect(text).to.contain(`Permissions: ${kind}`);
    }
    expect(text).to.contain("Docker: Not needed").and.contain("Pulumi 3.270.0");
    const changes = cluster.requests.filter((request) =>
      /^(PUT|PATCH|DELETE)(?!.*dryRun=All)/.test(request),
    );
    expect(changes).to.deep.equal([]);
  });

  it("prints its findings as JSON", async () => {
    const findings = JSON.parse((await invokeDoctor("--json")).text) as TitledFinding[];
    expect(findings.map(({ subject, verdict }) => `${subject} ${verdict}`)).to.include("State ok");
  });

  it("tests the LDAP login only with --ldap", async () => {
    expect((await invokeDoctor()).text).not.to.contain("LDAP");
    expect((await invokeDoctor("--ldap")).text).to.match(/^warning {2}LDAP: Skipped: pod one-0/m);
  });

  it("reports a missing cluster and a missing Docker CLI, and runs the other checks", async () => {
    const { code, text } = await invokeDoctor(
      "",
      { KUBECONFIG: "", PATH: "/nowhere" },
      { ...stack, images: [buildImageBuild(`${host}/a/b`)] },
    );
    expect(code).to.equal(1);
    expect(text).to.match(/^fails {4}Cluster: No cluster to connect to/m);
    expect(text).to.match(/^fails {4}Docker: .*docker was not found on PATH/m);
    expect(text).to.match(/^ok {7}Registry/m);
  });

  it("continues if the API server denies a request", async () => {
    cluster.rejects = (request) =>
      request.endsWith("/storageclasses") ? { code: 403, message: "not for you" } : undefined;
    const { code, text } = await invokeDoctor();
    expect(code).to.equal(0);
    expect(text).to.match(/^warning {2}Storage: .*: not for you/m);
    expect(text)
      .to.contain("Permissions: StatefulSet")
      .and.to.match(/^ok {7}Namespace/m);
  });
});
