import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { median } from "simple-statistics";
import { buildUserInfoCall } from "../image/support/xmlRpc";
import { UserCloud } from "../long/engine/hosts/userCloud";
import { baseline } from "../support/image/release";
import { deleteNamespace } from "../support/kubernetes/kubectl";
import { Cleanup } from "../support/mocha/cleanup";
import { formatFigure, measureRounds, measureSeconds, repeat } from "./figure";
import { buildReleases, type Release } from "./release";
import type { Benchmark } from "./run";

/** The first `pulumi up` with a prebuilt image and a host, an update without changes, and an API call, beside an earlier commit. */
export const part: Benchmark = { runs: 3, measure };

const namespace = "bench-up";
const figures = [
  ["s", "first `pulumi up`"],
  ["s", "`pulumi up` without changes"],
  ["ms", "API call on a kept connection"],
] as const;

async function measure(runs: number): Promise<readonly string[]> {
  const [release, earlierRelease] = await buildReleases(baseline);
  const [current, earlier]: [number[][], number[][]] = [[], []];
  await measureRounds(runs, {
    current: async () => current.push(await deploy(release)),
    earlier: async () => earlier.push(await deploy(earlierRelease)),
  });
  return figures.map(([unit, name], index) => {
    const select = (rounds: number[][]) => rounds.map((values) => values[index] ?? NaN);
    return formatFigure(unit, [name, select(current)], [`commit ${baseline}`, select(earlier)]);
  });
}

/** Returns a value for each of `figures`. */
async function deploy({ checkout, image }: Release): Promise<number[]> {
  const remains = new Cleanup();
  try {
    const cloud = await UserCloud.create(remains, namespace);
    await cloud.project.install(checkout);
    const first = await measureSeconds(() => cloud.up({ image }));
    return [
      first,
      await measureSeconds(() => cloud.up({}, "--expect-no-changes")),
      await timeCalls(cloud),
    ];
  } finally {
    await remains.run();
    await deleteNamespace(namespace);
  }
}

/** Returns the median duration of a small call in milliseconds, with TLS if the front-end has a CA. */
async function timeCalls(cloud: UserCloud): Promise<number> {
  const { oneadminPassword = "", caCertificate: ca } = await cloud.readOutputs();
  const { Agent, request } = ca ? https : http;
  const agent = new Agent({ keepAlive: true, ca });
  const options = {
    host: cloud.address,
    port: 2633,
    path: "/RPC2",
    method: "POST",
    headers: { "content-type": "text/xml" },
    agent,
  };
  const call = async () => {
    const [response] = (await once(
      request(options).end(buildUserInfoCall(oneadminPassword)),
      "response",
    )) as [http.IncomingMessage];
    if (!(await text(response)).includes("<boolean>1<")) throw new Error("oned rejected the call.");
  };
  const seconds = await repeat(2000, () => measureSeconds(call));
  agent.destroy();
  return median(seconds) * 1000;
}
