import { Problems } from "../validation";
import { type KeyRotation, resolveKeyRotation, type SecretInputs } from "./keyRotation";
import { resolveCredentials } from "./settings";

/** The inputs that determine the front-end's passwords and keys. */
interface CredentialArgs extends SecretInputs {
  readonly keyRotation?: KeyRotation;
  readonly forwardSshKey?: boolean;
  readonly authenticateMonitoring?: boolean;
  readonly encryptMonitoring?: boolean;
}

/** Resolves the inputs that supply, rotate or enable passwords and keys. */
export function resolveCredentialArgs(problems: Problems, args: CredentialArgs) {
  return {
    credentials: resolveCredentials(problems, args.credentials),
    keyRotation: resolveKeyRotation(problems, args.keyRotation, args),
    forwardSshKey: args.forwardSshKey ?? false,
    authenticateMonitoring: args.authenticateMonitoring ?? true,
    encryptMonitoring: args.encryptMonitoring ?? false,
  };
}
