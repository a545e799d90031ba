// Adapter for the Pulumi SDK's internals: its gRPC protocol, mock hooks and program runner. Nothing else in the CLI may use them.
import { buildProgramCommand, type ProgramLaunch } from "../runtime/languages";
import { type ProgramResult, runProgram } from "../runtime/process";
import { ProjectCopy } from "../runtime/projectCopy";
import { openEndpoint } from "./endpoint";
import { MockMonitor } from "./mockMonitor";

/** The runtimes whose programs have a file shield, or can't write files. */
const shieldedLanguages = ["nodejs", "python", "yaml"];

/** Runs a program in a child process, and serves the mock monitor to it over gRPC. */
export async function runWithMonitorServer(
  launch: ProgramLaunch,
  output: number,
): Promise<ProgramResult> {
  const { project, cwd } = launch;
  if (shieldedLanguages.includes(project.language)) {
    return runAgainst(new MockMonitor(launch), launch, output);
  }
  const copy = new ProjectCopy();
  try {
    copy.fill(project.directory);
    const directory = copy.locate(project.directory);
    const inCopy = { ...launch, project: { ...project, directory }, cwd: copy.locate(cwd) };
    const monitor = new MockMonitor({ ...launch, copyRoot: copy.root });
    const result = await runAgainst(monitor, inCopy, output);
    return { ...result, errorOutput: result.errorOutput.replaceAll(copy.root, "") };
  } finally {
    copy.remove();
  }
}

async function runAgainst(
  monitor: MockMonitor,
  launch: ProgramLaunch,
  output: number,
): Promise<ProgramResult> {
  const endpoint = await openEndpoint();
  const { address } = endpoint;
  const command = buildProgramCommand(launch, address);
  const result =
    "host" in command
      ? import("./languageHost.js").then(({ runWithLanguageHost }) =>
          runWithLanguageHost(command.host, launch, address),
        )
      : runProgram(command, launch, output);
  // Import the gRPC server only after launching the program, so that the import overlaps the program's startup.
  const server = import("./server.js").then(({ serveMonitor }) => serveMonitor(monitor, endpoint));
  try {
    return { ...(await result), findings: monitor };
  } finally {
    (await server).close();
  }
}
