import { expect } from "chai";
import { CodedError } from "../../../components/util";

/** Asserts that `run` throws a `CodedError` with the code, and returns the error. */
export function expectError(run: () => unknown, code: string): CodedError {
  try {
    run();
  } catch (error) {
    return expectCode(error, code);
  }
  expect.fail(`expected an error with code ${code}, but nothing was thrown`);
}

/** Asserts that a promise rejects with a `CodedError` with the code, and returns the error. */
export async function expectRejection(
  run: Promise<unknown> | (() => unknown),
  code: string,
): Promise<CodedError> {
  try {
    await (typeof run === "function" ? run() : run);
  } catch (error) {
    return expectCode(error, code);
  }
  expect.fail(`expected a rejection with code ${code}, but the promise resolved`);
}

function expectCode(error: unknown, code: string): CodedError {
  if (!(error instanceof CodedError)) throw error;
  expect(error.code, error.message).to.equal(code);
  return error;
}
