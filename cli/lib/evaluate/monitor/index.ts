// Adapter for the Pulumi SDK's internals: its gRPC protocol, mock hooks and program runner. Nothing else in the CLI may use them.
import { commandFor, type Launch } from "../runtime/languages";
import { type Ending, run } from "../runtime/runProgram";
import { listen } from "./listener";
import { Monitor } from "./mockMonitor";

/** Runs a program in a child process, and serves the mock monitor to it over gRPC. */
export async function runWithMonitorServer(launch: Launch, output: number): Promise<Ending> {
  const endpoint = await listen();
  const { address } = endpoint;
  const command = commandFor(launch, address);
  const result =
    "host" in command
      ? import("./languageHost.js").then(({ runByHost }) =>
          runByHost(command.host, launch, address),
        )
      : run(command, launch, output);
  // The server's modules load while the program starts.
  const monitor = new Monitor(launch);
  const server = import("./server.js").then(({ serve }) => serve(monitor, endpoint));
  try {
    return { ...(await result), findings: monitor };
  } finally {
    (await server).close();
  }
}
