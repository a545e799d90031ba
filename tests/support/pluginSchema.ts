import { credentials } from "@grpc/grpc-js";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { GetSchemaRequest, type GetSchemaResponse } from "@pulumi/pulumi/proto/provider_pb";
import { promisifyRpc } from "../../cli/lib/evaluate/monitor/promisify";
import { startPluginProcess } from "../../cli/lib/evaluate/runtime/pluginProcess";

/** The schema that a plugin answers with. */
export async function pluginSchema(...of: Parameters<typeof startPluginProcess>): Promise<string> {
  const service = await startPluginProcess(...of);
  const client = new ResourceProviderClient(service.address, credentials.createInsecure());
  const answer = await promisifyRpc<GetSchemaResponse>((done) =>
    client.getSchema(new GetSchemaRequest(), done),
  );
  service.stop();
  return answer.getSchema();
}
