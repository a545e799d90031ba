import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { ObjectLockStore } from "../../../support/backups/objectLockStore";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { closeServer } from "../../../support/servers/fakeHttpServer";

/** An S3 server behind a proxy that pods and hosts can reach, and that logs every request. */
export class LoggingObjectStore {
  /** The method and path of each request so far, such as "GET /bucket/config". */
  readonly requests: string[] = [];
  private endpoint = "";

  private constructor(private readonly store: ObjectLockStore) {}

  static async start(remains: Cleanup): Promise<LoggingObjectStore> {
    const store = await ObjectLockStore.start("weed");
    remains.add(() => store.stop());
    const logged = new LoggingObjectStore(store);
    const proxy = createServer((incoming, response) => {
      const { method = "", url = "", headers } = incoming;
      logged.requests.push(`${method} ${url}`);
      const outgoing = request(`${store.endpoint}${url}`, { method, headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      incoming.pipe(outgoing).on("error", (error) => response.destroy(error));
    });
    const address = getWorkstationAddress();
    await once(proxy.listen(0, address), "listening");
    remains.add(() => {
      closeServer(proxy);
    });
    logged.endpoint = `http://${address}:${(proxy.address() as AddressInfo).port}`;
    return logged;
  }

  /** Returns the component's `s3` argument for a bucket. */
  bucket(name: string, accessKeyId: string) {
    return { ...this.store.bucket(name), endpoint: this.endpoint, accessKeyId };
  }

  /** Lists the requests from index `start` on that could change a bucket whose name starts with `prefix`. */
  listWrites(prefix: string, start: number): string[] {
    return this.requests
      .slice(start)
      .filter((line) => line.includes(` /${prefix}`) && !/^(GET|HEAD) /.test(line));
  }
}
