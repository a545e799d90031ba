import type { IncomingMessage, ServerResponse } from "node:http";
import { FakeHttpServer } from "./fakeHttpServer";

const systems = "/redfish/v1/Systems";

/** A fake Redfish BMC with vendor quirks that Redfish simulators lack. */
export class FakeRedfishBmc extends FakeHttpServer {
  /** The requests received, each marked if it had credentials. */
  readonly requests: string[] = [];
  state = "On";
  uuid = "4C4C4544-0042-3510-8052-B7C04F305731";
  members = [`${systems}/1`];
  /** The number of upcoming requests that get status 503, as during a power transition. */
  unavailableRequests = 0;
  /** Power states to report instead of `state`, one per request, as after a restart of the BMC. */
  readings: string[] = [];
  /** A custom handler. It returns true if it has responded, or undefined for the default response. */
  quirk: ((request: IncomingMessage, response: ServerResponse) => true | undefined) | undefined;

  protected override handle(request: IncomingMessage, response: ServerResponse): void {
    const { method = "", url = "", headers } = request;
    this.requests.push(
      `${method} ${url}${headers.authorization === undefined ? "" : " with login"}`,
    );
    if (headers.authorization !== `Basic ${btoa("fence:canary")}`) {
      response.writeHead(401).end();
      return;
    }
    if (this.quirk?.(request, response) === true) return;
    if (this.unavailableRequests > 0) {
      this.unavailableRequests -= 1;
      response.writeHead(503).end();
      return;
    }
    if (method === "POST") {
      this.state = "Off";
      this.unavailableRequests = 2;
      // Real BMCs run power actions as asynchronous tasks.
      response.writeHead(202, { location: "/redfish/v1/TaskService/Tasks/7" });
      response.end('{ "@odata.type": "#Task.v1_4_3.Task", "TaskState": "Running" }');
      return;
    }
    response.end(
      JSON.stringify(
        url.replace(/\/$/, "") === systems ? this.listSystems() : this.describeSystem(),
      ),
    );
  }

  private listSystems(): object {
    return { Members: this.members.map((id) => ({ "@odata.id": id })) };
  }

  private describeSystem(): object {
    return { PowerState: this.readings.shift() ?? this.state, UUID: this.uuid };
  }
}

/** Returns a quirk that redirects paths without a trailing slash, or all requests if `origin` is given. */
export function redirectToTrailingSlash(code: number, origin = ""): FakeRedfishBmc["quirk"] {
  return ({ url = "" }, response) => {
    if (url.endsWith("/") && origin === "") return undefined;
    response.writeHead(code, { location: `${origin}${url.replace(/\/$/, "")}/` }).end();
    return true;
  };
}
