import type { IncomingMessage, ServerResponse } from "node:http";
import { escapeXml, unescapeXml } from "../../image/support/xmlRpc";
import { FakeHttpServer } from "./fakeHttpServer";

/** A call of oned's XML-RPC API. `method` omits the prefix "one.". */
export interface OnedCall {
  /** The session string, "USER:PASSWORD". */
  readonly login: string;
  readonly method: string;
  /** The parameters after the session string. */
  readonly values: readonly string[];
}

/** Returns the result of a call, or throws to make the call fail. */
type CallHandler = (call: OnedCall) => string;

/** A fake of oned's XML-RPC API. */
export class FakeOned extends FakeHttpServer {
  private constructor(private readonly handleCall: CallHandler) {
    super();
  }

  /** Runs a server for the duration of the suite. */
  static forSuite(handler: CallHandler): FakeOned {
    const server = new FakeOned(handler);
    before(() => server.start());
    after(() => {
      server.stop();
    });
    return server;
  }

  get port(): string {
    return this.address.split(":")[1] ?? "";
  }

  protected override handle(_: IncomingMessage, response: ServerResponse, body: string): void {
    const method = /<methodName>one\.(.*?)</.exec(body)?.[1] ?? "";
    const found = body.matchAll(/<value>\s*<(?:string|i4|boolean)(?:\/>|>([^<]*)<)/g);
    const [login = "", ...values] = [...found].map(([, value = ""]) => unescapeXml(value));
    const [succeeded, value] = attempt(() => this.handleCall({ login, method, values }));
    const fields = `<value><boolean>${succeeded ? 1 : 0}</boolean></value><value><string>${escapeXml(value)}</string></value>`;
    response.end(
      `<?xml version="1.0"?><methodResponse><params><param><value><array><data>${fields}</data></array></value></param></params></methodResponse>`,
    );
  }
}

function attempt(handler: () => string): [boolean, string] {
  try {
    return [true, handler()];
  } catch (error) {
    return [false, error instanceof Error ? error.message : String(error)];
  }
}
