import { credentials } from "@grpc/grpc-js";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { GetSchemaRequest, type GetSchemaResponse } from "@pulumi/pulumi/proto/provider_pb";
import { answerTo } from "../../cli/lib/evaluate/monitor/promisify";
import { startService } from "../../cli/lib/evaluate/runtime/pluginProcess";

/** The schema that a plugin answers with. */
export async function pluginSchema(...of: Parameters<typeof startService>): Promise<string> {
  const service = await startService(...of);
  const client = new ResourceProviderClient(service.address, credentials.createInsecure());
  const answer = await answerTo<GetSchemaResponse>((done) =>
    client.getSchema(new GetSchemaRequest(), done),
  );
  service.stop();
  return answer.getSchema();
}
