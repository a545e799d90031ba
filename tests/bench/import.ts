import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { Pod } from "../image/support/pod";
import { getWorkstationAddress } from "../support/hosts/testbed";
import { baseline } from "../support/image/release";
import { buildImageOfCommit } from "../support/image/testImage";
import { Cleanup } from "../support/mocha/cleanup";
import { closeServer } from "../support/servers/fakeHttpServer";
import { formatFigure, measureRounds } from "./figure";
import { requireRealImage } from "./release";
import type { Benchmark } from "./run";

/** The import of a raw image from a web server, beside the previous release, which doesn't check imports. */
export const part: Benchmark = { runs: 5, measure };

const mebibyte = randomBytes(2 ** 20);

const importImage = `
require "/usr/local/lib/opennebula-kubernetes/runtime/cloud"
cloud = Cloud.new(Oned.new(port: 2633, timeout: 60))
start = Time.now
id = Integer(cloud.call("image.allocate", "NAME=disk PATH=#{ARGV[0]}", 1, true))
sleep 0.05 while (state = cloud.show("image", id).at_xpath("STATE").text) == "4"
abort "The import ended in state #{state}." unless state == "1"
puts Time.now - start
cloud.call("image.delete", id)
sleep 0.2 while cloud.document("imagepool.info", -2, -1, -1).at_xpath("//IMAGE")
system("sync")`;

async function measure(runs: number): Promise<readonly string[]> {
  const image = await requireRealImage();
  const remains = new Cleanup();
  try {
    const origin = await serveDisks(remains);
    const current = await boot(remains, image.reference);
    const previous = await boot(remains, (await buildImageOfCommit(baseline)).reference);
    const lines: string[] = [];
    for (const size of [2048, 16]) {
      const url = `${origin}/${size}`;
      const seconds = await measureRounds(runs, {
        current: () => current(url),
        previous: () => previous(url),
      });
      const earlier = [`commit ${baseline}`, seconds.previous] as const;
      lines.push(formatFigure("s", [`Import of ${size} MiB`, seconds.current], earlier));
    }
    return lines;
  } finally {
    await remains.run();
  }
}

/** Serves a disk of as many MiB as the URL's path says. */
async function serveDisks(remains: Cleanup): Promise<string> {
  const server = createServer(({ url = "" }, response) => {
    const size = Number(url.slice(1));
    response.setHeader("content-length", size * mebibyte.length);
    Readable.from(Array.from({ length: size }, () => mebibyte)).pipe(response);
  });
  await once(server.listen(0, getWorkstationAddress()), "listening");
  remains.add(() => Promise.resolve(server).then(closeServer));
  return `http://${getWorkstationAddress()}:${(server.address() as AddressInfo).port}`;
}

/** Starts a front-end, and returns a function that times an import there. */
async function boot(remains: Cleanup, image: string): Promise<(url: string) => Promise<number>> {
  const pod = new Pod();
  remains.add(() => pod.remove());
  await pod.create(image);
  const oned = await pod.boot();
  return async (url) => {
    const { code, stdout, stderr } = await oned.run("ruby", "-e", importImage, url);
    if (code !== 0) throw new Error(`The import of ${url} failed: ${stderr}`);
    return Number(stdout);
  };
}
