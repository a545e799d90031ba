// The front-end's passwords and SSH keys, and their rotation.
export { type Credentials, resolveCredentials } from "./settings";
export { privateKeyInput, publicKeyRule } from "./sshKeyValidation";
export * from "./keyRotation";
export { derivePublicKey } from "./derivePublicKey";
export * from "./generateCredentials";
export { type RestoredCredentials, readRestoredCredentials } from "./readRestoredCredentials";
