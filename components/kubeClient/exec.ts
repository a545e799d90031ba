import { IncomingMessage } from "node:http";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { attachCommand, openChannels } from "./channels";
import { readResponse, type RestClient } from "./restClient";
import { parseStatus } from "./status";

/** A command without input, and the container that runs it. */
export interface ExecRequest {
  /** API path of the pod. */
  readonly pod: string;
  readonly container: string;
  readonly command: readonly string[];
  readonly timeoutSeconds: number;
}

/** Runs a command in a container, and returns its standard output. Throws if the command fails or times out. */
export async function execCommand(client: RestClient, request: ExecRequest): Promise<string> {
  const { pod, container, command, timeoutSeconds } = request;
  const query = new URLSearchParams({ container, stdout: "true", stderr: "true" });
  for (const argument of command) query.append("command", argument);
  const socket = await client.connect(`${pod}/exec?${query.toString()}`, ({ url, options }) =>
    openChannels({ url, options }, 30_000),
  );
  if (socket instanceof IncomingMessage) {
    const { status, body } = await readResponse(socket);
    throw new Error(parseStatus(body).message ?? `HTTP status ${status}`);
  }
  const streams = { stdout: new PassThrough(), stderr: new PassThrough() };
  const outputs = Promise.all([text(streams.stdout), text(streams.stderr)]);
  const timer = setTimeout(() => {
    socket.terminate();
  }, timeoutSeconds * 1000);
  const status = await attachCommand(socket, streams);
  clearTimeout(timer);
  if (status === undefined) throw new Error("the connection to the pod timed out or was lost");
  const [stdout, stderr] = await outputs;
  if (status.isSuccess) return stdout;
  throw new Error(/.+/.exec(stderr)?.[0] ?? status.message);
}
