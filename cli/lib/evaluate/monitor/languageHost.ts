import { credentials } from "@grpc/grpc-js";
import { LanguageRuntimeClient } from "@pulumi/pulumi/proto/language_grpc_pb";
import { ProgramInfo, RunRequest, type RunResponse } from "@pulumi/pulumi/proto/language_pb";
import { environmentFor, type Launch } from "../runtime/languages";
import { startService } from "../runtime/pluginProcess";
import type { Ending } from "../runtime/runProgram";
import { answerTo } from "./promisify";
import { toStruct } from "./protoStruct";

/** Runs a program with Pulumi's language host, as the engine does. */
export async function runByHost(host: string, launch: Launch, address: string): Promise<Ending> {
  const env = environmentFor(launch);
  const service = await startService(host, [address], launch.project.folder, env);
  const client = new LanguageRuntimeClient(service.address, credentials.createInsecure());
  try {
    const response = await answerTo<RunResponse>((done) =>
      client.run(buildRequest(launch, address), done),
    );
    const failed = response.getError() !== "" || response.getBail();
    return { code: failed ? 1 : 0, errorOutput: response.getError() || service.errorOutput() };
  } finally {
    client.close();
    service.stop();
  }
}

function buildRequest(launch: Launch, address: string): RunRequest {
  const { project, stack, config, secretKeys, folder, program } = launch;
  const info = new ProgramInfo()
    .setRootDirectory(project.folder)
    .setProgramDirectory(folder)
    .setEntryPoint(program)
    .setOptions(toStruct(project.options));
  const request = new RunRequest()
    .setProject(project.name)
    .setStack(stack)
    .setOrganization("organization")
    .setPwd(folder)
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
