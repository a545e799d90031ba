// The front-end's passwords and SSH keys, and their rotation.
export { type Credentials, resolveCredentials } from "./credentials";
export { privateKeyInput, publicKeyRule } from "./sshKeys";
export * from "./keyRotation";
export { publicKeyOf } from "./publicKey";
export { createCredentials, randomPassword, randomPasswords, type Secrets } from "./secrets";
export { type RestoredCredentials, restoredCredentials } from "./restored";
