import type { IncomingMessage, ServerResponse } from "node:http";
import { escaped, plain } from "../image/xmlRpc";
import { Stub } from "./listen";

/** A call of oned's XML-RPC API. `method` omits the prefix "one.". */
export interface Call {
  /** The session string, "USER:PASSWORD". */
  readonly login: string;
  readonly method: string;
  /** The parameters after the session string. */
  readonly values: readonly string[];
}

/** Returns the result of a call, or throws to make the call fail. */
type CallHandler = (call: Call) => string;

/** A fake of oned's XML-RPC API. */
export class OnedStub extends Stub {
  private constructor(private readonly answerTo: CallHandler) {
    super();
  }

  /** Runs a server for the duration of the suite. */
  static forChapter(handler: CallHandler): OnedStub {
    const server = new OnedStub(handler);
    before(() => server.start());
    after(() => {
      server.stop();
    });
    return server;
  }

  get port(): string {
    return this.address.split(":")[1] ?? "";
  }

  protected override answer(_: IncomingMessage, response: ServerResponse, body: string): void {
    const method = /<methodName>one\.(.*?)</.exec(body)?.[1] ?? "";
    const found = body.matchAll(/<value>\s*<(?:string|i4|boolean)(?:\/>|>([^<]*)<)/g);
    const [login = "", ...values] = [...found].map(([, value = ""]) => plain(value));
    const [succeeded, value] = attempt(() => this.answerTo({ login, method, values }));
    const fields = `<value><boolean>${succeeded ? 1 : 0}</boolean></value><value><string>${escaped(value)}</string></value>`;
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
