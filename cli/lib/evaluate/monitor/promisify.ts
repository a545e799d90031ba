import type { ServiceError } from "@grpc/grpc-js";
import { Failure } from "../../util/errors";

/** Turns a gRPC call with a callback into a promise. */
export function answerTo<Answer>(
  call: (done: (error: ServiceError | null, answer: Answer) => void) => unknown,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    call((error, answer) => {
      if (error === null) resolve(answer);
      else reject(new Failure(error.details));
    });
  });
}
