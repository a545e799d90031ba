import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { basename, join } from "node:path";
import { expect } from "chai";
import { lowCpuServices } from "../../../support/cluster/replicaSettings";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { Cleanup } from "../../../support/mocha/cleanup";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { closeServer } from "../../../support/servers/fakeHttpServer";
import { eventually } from "../../../support/util/eventually";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import { hostDriver } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { UserCloud } from "../hosts/userCloud";
import { SourceServer } from "../migration/sourceServer";
import { createInventory, password, writeSources } from "./inventory";
import { administrator, type Cloud, member, Trial } from "./trial";
import { divergentWork, type Origins, work } from "./work";

const port = 28_097;

/** Returns the last column of the manual's table: for each intended difference, parts of the names of its observations. */
function readIntendedDifferences(): string[] {
  const page = readFileSync(join(projectRoot, "docs/reference/opennebula-changes.md"), "utf8");
  const table = /^## Differences that users see$(.*?)^## /ms.exec(page)?.[1] ?? "";
  const cells = table.match(/[^|]+(?=\|$)/gm) ?? [];
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name));
}

// The tests share both clouds and run in order, so that their objects have the same IDs.
describe("Ordinary work, compared with OpenNebula as packaged", function () {
  this.timeout(1_800_000);
  useTools("bzip2", "qemu-img", "xz");
  const remains = new Cleanup();
  const intended = readIntendedDifferences();
  const seen = new Set<string>();
  let clouds: readonly Cloud[];
  let origins: Origins;

  function serve(directory: TempDir): void {
    const server = createServer(({ url = "" }, response) => {
      const content = readFileSync(directory.resolve(basename(url)));
      if (url.startsWith("/moved/")) response.writeHead(302, { location: url.slice(6) }).end();
      else response.writeHead(200, { "content-length": content.length }).end(content);
    }).listen(port, getWorkstationAddress());
    remains.add(() => Promise.resolve(server).then(closeServer));
  }

  const runClient = (source: SourceServer, url: string) => (user: string, command: string) =>
    source.run(`echo ${user}:${password} >/tmp/auth
      ONE_AUTH=/tmp/auth ONE_XMLRPC=${url}:2633/RPC2 SSL_CERT_FILE=/tmp/ca.crt ${command} 2>&1 || true`);

  async function startPackaged(source: SourceServer): Promise<Cloud> {
    const server = await addServer(remains, 1, createDatastoreDirectory());
    server.host.write(".ssh/known_hosts", await source.readKnownHost());
    await source.runAsRoot(`echo ${server.host.address} kvm1 >>/etc/hosts`);
    await source.start();
    await source.run(`onehost create kvm1 -i ${hostDriver} -v ${hostDriver}`);
    const access = { address: source.address, password };
    const client = runClient(source, `http://${source.address}`);
    return { access, server, run: (script) => source.run(script), runClient: client };
  }

  async function startOurs(cloud: UserCloud, source: SourceServer): Promise<Cloud> {
    const { server, address } = cloud;
    server.host.addHostsEntry("kvm1", server.host.address);
    await cloud.up({
      hypervisors: [{ ...server.toHypervisorArgs(), name: "kvm1" }],
      importRanges: [`${getWorkstationAddress()}/32`],
      services: lowCpuServices,
      // The packages don't offer OneGate to VMs by default.
      tproxy: { enabled: false },
    });
    const { caCertificate } = await cloud.readOutputs();
    await source.run(`echo '${caCertificate}' >/tmp/ca.crt`);
    const client = runClient(source, `https://${address}`);
    const access = { address, password, caCertificate };
    return { access, server, run: (script) => cloud.run(script), runClient: client };
  }

  before(async function () {
    await requireRealHosts(this);
    const cloud = await UserCloud.create(remains, "one");
    const directory = new TempDir(createTempDir());
    await writeSources(directory);
    serve(directory);
    const source = await SourceServer.boot(remains, [`${directory.path}:/srv/files:ro`]);
    await source.runAsRoot(`systemd-run python3 -m http.server --directory /srv/files ${port}`);
    const [allowed = "", other = ""] = [getWorkstationAddress(), source.address].map(
      (address) => `http://${address}:${port}`,
    );
    origins = { allowed, other };
    clouds = [await startOurs(cloud, source), await startPackaged(source)];
    for (const each of clouds) {
      const isOn = async () => (await each.run("onehost list --no-header -l STAT")) === "on";
      await eventually("the host is monitored", isOn, 180);
      await createInventory(each, allowed);
    }
  });

  after(() => remains.run());

  for (const table of [work, divergentWork]) {
    for (const user of [member, administrator]) {
      for (const [title, perform] of Object.entries(table)) {
        it(`${user}: ${title}`, async () => {
          const trials = clouds.map((cloud) => new Trial(cloud, user));
          const outcomes = await Promise.allSettled(trials.map((trial) => perform(trial, origins)));
          await Promise.all(trials.map((trial) => trial.finish()));
          const errors = outcomes.map((each) => ("reason" in each ? String(each.reason) : ""));
          expect(errors.join(""), `here: ${errors.join(", packaged: ")}`).to.equal("");

          const differences = [];
          for (const name of new Set(trials.flatMap(({ results }) => [...results.keys()]))) {
            const [ours, packaged] = trials.map(({ results }) => results.get(name));
            if (ours === packaged) continue;
            const reason = intended.find((part) => `${user}: ${title}: ${name}`.includes(part));
            if (reason === undefined) differences.push(`${name}: ${ours} instead of ${packaged}`);
            else seen.add(reason);
          }
          expect(differences).to.deep.equal([]);
        });
      }
    }
  }

  it("differs in each way that the manual lists", () => {
    expect([...seen]).to.have.members(intended);
  });
});
