import type { ServiceError } from "@grpc/grpc-js";
import { UsageError } from "../../util/errors";

export function promisifyRpc<Response>(
  call: (done: (error: ServiceError | null, response: Response) => void) => unknown,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    call((error, response) => {
      if (error === null) resolve(response);
      else reject(new UsageError("RpcFailed", error.details));
    });
  });
}
