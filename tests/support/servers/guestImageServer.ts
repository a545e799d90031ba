import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { ExternalHost } from "../hosts/externalHost";
import { getWorkstationAddress } from "../hosts/testbed";
import type { Cleanup } from "../mocha/cleanup";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";
import { closeServer } from "./fakeHttpServer";

/** Serves a host's test guest as a qcow2 file that the front-end can download, and returns its URL. */
export async function serveGuestImage(cleanup: Cleanup, { root }: ExternalHost): Promise<string> {
  const disk = join(createTempDir(), "guest.qcow2");
  await runForOutput("qemu-img", ["convert", "-O", "qcow2", join(root, "usr/share/guest"), disk]);
  await runForOutput("qemu-img", ["resize", disk, "2M"]);
  const content = readFileSync(disk);
  const server = createServer((_, response) => {
    response.setHeader("Content-Length", content.length).end(content);
  });
  cleanup.add(() => {
    closeServer(server);
  });
  await once(server.listen(0, getWorkstationAddress()), "listening");
  const { address, port } = server.address() as AddressInfo;
  return `http://${address}:${port}/guest.qcow2`;
}
