// The WebSocket protocol of Kubernetes' exec and port forwarding APIs. Each message starts with its channel's number.

// Pulumi's ts-node loads a declaration file only if a source refers to it.
/// <reference path="./ws.d.ts" />
import type { IncomingMessage } from "node:http";
import { type Duplex, type Readable, Writable } from "node:stream";
import { tryParseJson } from "../util";
import type { Destination } from "./restClient";
import { type ApiStatus, parseStatus } from "./status";

/** An open WebSocket. It is paused until a command or a port is attached. */
export interface Channels {
  readonly protocol: string;
  on(event: "open" | "close", listener: () => void): this;
  on(event: "error", listener: (error: Error) => void): this;
  on(event: "message", listener: (data: Buffer) => void): this;
  on(event: "unexpected-response", listener: (_: unknown, response: IncomingMessage) => void): this;
  send(data: Buffer, onSent?: () => void): void;
  pause(): void;
  resume(): void;
  close(): void;
  terminate(): void;
}

/** Standard streams of a command that runs in a container. */
export interface ExecStreams {
  readonly stdin?: Readable | undefined;
  readonly stdout: Writable;
  readonly stderr: Writable;
  /** Allocates a TTY, which merges stderr into stdout. Default: false. */
  readonly isTerminal?: boolean;
}

const channel = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4, close: 255 } as const;

/** The protocol that can close stdin, from Kubernetes 1.30 on. */
const closingProtocol = "v5.channel.k8s.io";

/** Opens a WebSocket. Returns the response instead if the server rejects the upgrade. */
export async function openChannels(
  { url, options }: Destination,
  handshakeTimeout?: number,
): Promise<Channels | IncomingMessage> {
  const { WebSocket } = await import("ws");
  const address = url.href.replace(/^http/, "ws");
  const socket = new WebSocket(address, [closingProtocol, "v4.channel.k8s.io"], {
    ...options,
    handshakeTimeout,
  });
  return new Promise((resolve, reject) => {
    // After the upgrade, an error also closes the socket.
    socket.on("error", reject);
    socket.on("unexpected-response", (_, response) => {
      resolve(response);
    });
    socket.on("open", () => {
      socket.pause();
      resolve(socket);
    });
  });
}

/** Connects streams to a command. Returns the command's Status object, or undefined if the connection is lost. */
export function attachCommand(
  socket: Channels,
  { stdin, stdout, stderr, isTerminal }: ExecStreams,
): Promise<ApiStatus | undefined> {
  return new Promise((resolve) => {
    socket.on("close", () => {
      resolve(undefined);
    });
    socket.on("message", (message) => {
      const data = message.subarray(1);
      if (data.length === 0) return;
      if (message[0] === channel.stdout) receive(socket, stdout, data);
      if (message[0] === channel.stderr) receive(socket, stderr, data);
      if (message[0] !== channel.status) return;
      for (const output of [stdout, stderr]) {
        if (output !== process.stdout && output !== process.stderr) output.end();
      }
      resolve(parseStatus(tryParseJson(data.toString())));
      socket.resume();
      socket.close();
    });
    if (stdin !== undefined) sendInput(socket, stdin);
    if (isTerminal === true) sendTerminalSize(socket, stdout);
    socket.resume();
  });
}

/** Connects a local socket to a forwarded port. */
export function attachPort(socket: Channels, local: Duplex): void {
  // The data channel's first two bytes are the port number.
  let offset = 3;
  socket.on("message", (message) => {
    if (message[0] !== 0) return;
    receive(socket, local, message.subarray(offset));
    offset = 1;
  });
  socket.on("close", () => local.end());
  const close = (): void => {
    socket.resume();
    socket.close();
  };
  local.on("close", close);
  if (local.destroyed) close();
  local.pipe(createWriter(socket), { end: false });
  socket.resume();
}

/** Writes received data, and pauses the socket while the output is full. */
function receive(socket: Channels, output: Writable, data: Buffer): void {
  const isFull = output.writableNeedDrain;
  if (output.write(data) || isFull || output.destroyed) return;
  socket.pause();
  const resume = (): void => {
    output.off("drain", resume).off("close", resume);
    socket.resume();
  };
  output.on("drain", resume).on("close", resume);
}

function sendInput(socket: Channels, stdin: Readable): void {
  const writer = stdin.pipe(createWriter(socket));
  writer.on("finish", () => {
    if (socket.protocol === closingProtocol) socket.send(Buffer.of(channel.close, channel.stdin));
    else socket.close();
  });
}

/** Returns a stream that writes to channel 0. It discards data once the socket has closed. */
function createWriter(socket: Channels): Writable {
  return new Writable({
    write: (chunk: Buffer, _, done) => {
      socket.send(Buffer.concat([Buffer.of(channel.stdin), chunk]), () => {
        done();
      });
    },
  });
}

function sendTerminalSize(socket: Channels, terminal: Writable): void {
  if (!("rows" in terminal && "columns" in terminal)) return;
  const send = (): void => {
    const size = JSON.stringify({ Width: terminal.columns, Height: terminal.rows });
    socket.send(Buffer.concat([Buffer.of(channel.resize), Buffer.from(size)]));
  };
  terminal.on("resize", send);
  send();
}
