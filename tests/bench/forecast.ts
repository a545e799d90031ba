import { buildVerificationReader } from "../../cli/commands/upgradeTwin/backupReader";
import type { ImageRelease } from "../../cli/commands/upgradeTwin/targets";
import { testUpgrade } from "../../cli/commands/upgradeTwin/upgrade";
import { monitorDowntime } from "../../cli/lib/frontend/downtime";
import { KubeApi } from "../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../cli/lib/util/json";
import { resolveKubeContext } from "../../components/kubeClient/context";
import { callAsOneadmin, type RpcValue } from "../image/support/xmlRpc";
import { prepareCloneContext } from "../support/cluster/cloneContext";
import { coreServices } from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { pushDatabaseImage } from "../support/image/auxiliaryImages";
import { getConfiguredRepository } from "../support/image/packageRepository";
import { getImageForVersion } from "../support/image/testImage";
import { createRandom } from "../support/util/random";
import type { Benchmark } from "./run";

const formerVersion = process.env["OPENNEBULA_TEST_FORMER_VERSION"];
const first = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);

/** The size of the cloud that is upgraded. */
interface Size {
  readonly hosts: number;
  readonly machines: number;
  readonly users: number;
  readonly hasServer: boolean;
  readonly hasServices: boolean;
}

/** Compares the downtime that `twin` predicts with that of the real upgrade, on clouds of random sizes. */
export const part: Benchmark = {
  runs: 1,
  async measure(runs) {
    if (formerVersion === undefined || getConfiguredRepository() === undefined) {
      return ["Skipped: set OPENNEBULA_TEST_FORMER_VERSION to a version in a real repository."];
    }
    const previous = { version: formerVersion, image: await getImageForVersion(formerVersion) };
    const lines: string[] = [];
    for (let seed = first; seed < first + runs; seed++) {
      lines.push(await compareDowntimes(previous, generateSize(createRandom(seed))));
    }
    return lines;
  },
};

async function compareDowntimes(previous: ImageRelease, size: Size): Promise<string> {
  const { hasServer, hasServices } = size;
  const services = hasServices ? { oneflow: coreServices.oneflow } : coreServices;
  const commonArgs = {
    services,
    backup: { schedule: "0 0 1 1 *", password: "a-password-1" },
    ...(hasServer ? { database: { bundled: { reference: await pushDatabaseImage() } } } : {}),
  };
  const image = { reference: previous.image };
  const frontEnd = await TestFrontEnd.deploy({
    ...commonArgs,
    version: previous.version,
    image,
  });
  try {
    await fill(frontEnd, size);
    const announced = await predictDowntime(frontEnd, previous, commonArgs);
    frontEnd.overrides = commonArgs;
    const real = await measureDowntime(frontEnd);
    const ratio = announced / real;
    const line = `${JSON.stringify(size)}: ${announced.toFixed(1)} s predicted, ${real.toFixed(1)} s real, ratio ${ratio.toFixed(2)}`;
    if (Math.abs(ratio - 1) > 0.2) {
      throw new Error(`The prediction is off by more than 20%. ${line}`);
    }
    return line;
  } finally {
    await frontEnd.remove();
  }
}

function generateSize(chance: () => number): Size {
  const upTo = (max: number): number => Math.ceil(chance() * max);
  return {
    ...{ hosts: upTo(100), machines: upTo(1500), users: upTo(200) },
    ...{ hasServer: chance() < 0.5, hasServices: chance() < 0.5 },
  };
}

/** Fills the database. The hosts are unreachable and the VMs on hold, which makes no difference to an upgrade. */
async function fill(frontEnd: TestFrontEnd, size: Size): Promise<void> {
  const repeatCall = async (count: number, call: (number: number) => [string, ...RpcValue[]]) => {
    for (let number = 0; number < count; number++) await callAsOneadmin(frontEnd, ...call(number));
  };
  await repeatCall(size.hosts, (number) => [
    "host.allocate",
    `kvm${number}.invalid`,
    "kvm",
    "kvm",
    -1,
  ]);
  await repeatCall(size.users, (number) => ["user.allocate", `user${number}`, "a-password-1", ""]);
  const template = "CPU=0.1\nMEMORY=64\nGRAPHICS=[TYPE=VNC]";
  await repeatCall(size.machines, (number) => [
    "vm.allocate",
    `NAME=vm${number}\n${template}`,
    true,
  ]);
}

async function predictDowntime(
  frontEnd: TestFrontEnd,
  running: ImageRelease,
  args: object,
): Promise<number> {
  const { subject, verification, api, user } = await prepareCloneContext(frontEnd, running, args);
  const buildReader = () => Promise.resolve(buildVerificationReader(subject, verification));
  const means = { api, buildReader, keep: false };
  const { forecast } = await testUpgrade(subject, means, user);
  if ("failure" in forecast) throw new Error(forecast.failure.join(" "));
  return forecast.outage ?? 0;
}

/** Upgrades a front-end and measures the downtime as `up` does. */
async function measureDowntime(frontEnd: TestFrontEnd): Promise<number> {
  const api = await KubeApi.open(resolveKubeContext({}, { cwd: ".", env: process.env }));
  const manifests = await frontEnd.renderManifests();
  const objects = JSON.parse(JSON.stringify(manifests)) as readonly JsonObject[];
  const resources = objects.map((inputs) => ({ inputs }));
  const end = await monitorDowntime(api, resources);
  await frontEnd.update();
  const [absence] = await end();
  return absence?.seconds ?? 0;
}
