// The front-end's passwords and SSH keys, and their rotation.
export { type Credentials, resolveCredentials } from "./settings";
export { privateKeyInput, publicKeyRule } from "./sshKeyValidation";
export * from "./keyRotation";
export { derivePublicKey } from "./publicKey";
export {
  createCredentials,
  createRandomPassword,
  createRandomPasswords,
  type FrontEndSecrets,
} from "./secrets";
export { type RestoredCredentials, readRestoredCredentials } from "./restoredCredentials";
