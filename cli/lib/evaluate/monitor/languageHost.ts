import { credentials } from "@grpc/grpc-js";
import { LanguageRuntimeClient } from "@pulumi/pulumi/proto/language_grpc_pb";
import { ProgramInfo, RunRequest, type RunResponse } from "@pulumi/pulumi/proto/language_pb";
import { getInheritedEnvironment, type ProgramLaunch } from "../runtime/languages";
import { type ProgramResult, startPluginProcess } from "../runtime/process";
import { promisifyRpc, toStruct } from "./protocol";

/** Runs a program with Pulumi's language host, as the engine does. */
export async function runWithLanguageHost(
  host: string,
  launch: ProgramLaunch,
  address: string,
): Promise<ProgramResult> {
  const env = getInheritedEnvironment(launch);
  const service = await startPluginProcess(host, [address], launch.project.directory, env);
  const client = new LanguageRuntimeClient(service.address, credentials.createInsecure());
  try {
    const response = await promisifyRpc<RunResponse>((done) =>
      client.run(buildRequest(launch, address), done),
    );
    const failed = response.getError() !== "" || response.getBail();
    return { code: failed ? 1 : 0, errorOutput: response.getError() || service.errorOutput() };
  } finally {
    client.close();
    service.stop();
  }
}

function buildRequest(launch: ProgramLaunch, address: string): RunRequest {
  const { project, stack, config, secretKeys, cwd, program } = launch;
  const info = new ProgramInfo()
    .setRootDirectory(project.directory)
    .setProgramDirectory(cwd)
    .setEntryPoint(program)
    .setOptions(toStruct(project.rawOptions));
  const request = new RunRequest()
    .setProject(project.name)
    .setStack(stack)
    .setOrganization("organization")
    .setPwd(cwd)
    .setProgram(program)
    .setDryrun(true)
    .setParallel(16)
    .setMonitorAddress(address)
    .setLoaderTarget(address)
    .setConfigsecretkeysList([...secretKeys])
    .setInfo(info);
  for (const [key, value] of Object.entries(config)) request.getConfigMap().set(key, value);
  return request;
}
