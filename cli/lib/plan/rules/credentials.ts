import type { Operation, Step } from "../compare/step";
import { changesBelow, type FrontEndChange, stepAt } from "../frontEndChange";
import { type Rule, type Sentence, type Sentences, sentence } from "../planItem";
import { isDown } from "./podRestart";
import { changedArguments, hasChangedInputs } from "./restartReasons";
import { isForTls } from "./tls";

/** The path of the oneadmin password in the credentials Secret. */
export const passwordField = "stringData.oneadmin-password";

interface Credential {
  readonly secretSuffix: string;
  readonly field: string;
  /** The inputs that set the field. A preview doesn't show the field if the update generates its value. */
  readonly inputs: readonly string[];
  readonly name: string;
  readonly effect: string;
}

const credentials: readonly Credential[] = [
  {
    secretSuffix: "-credentials",
    field: passwordField,
    inputs: ["credentials.oneadminPassword", "keyRotation.oneadminPasswordGeneration"],
    name: "oneadmin password",
    effect: "Clients that use the old oneadmin password are rejected",
  },
  {
    secretSuffix: "-credentials",
    field: "stringData.ssh-private-key",
    inputs: ["credentials.sshPrivateKey"],
    name: "oneadmin SSH key",
    effect: "Hypervisors reject the front-end until they authorize the new oneadmin SSH key",
  },
  {
    secretSuffix: "-host-key",
    field: "stringData.ssh_host_key",
    inputs: ["credentials.sshHostKey"],
    name: "front-end's SSH host key",
    effect: "Hypervisors can't copy images until they trust the new SSH host key",
  },
];

/** Reports changed passwords and keys. */
export const keysRule: Rule = (change) => {
  // The restart, restore and certificate items already cover these keys.
  const isCovered = (step: Step): boolean =>
    (isDown(change) && hasChangedInputs(change) && step.operation === "create") ||
    hasChangedInputs(change, "restore") ||
    (isForTls(change, step) && hasChangedInputs(change, "tls"));
  return [
    ...credentials.map(({ secretSuffix, field, inputs, name, effect }) => {
      const secret = stepAt(change, "Secret", secretSuffix);
      const hasNewInput = inputs.some((input) => changedArguments(change).includes(input));
      const isNew = secret?.operation === "replace" && hasNewInput;
      if (!secret || (!isNew && changesBelow(secret, field).length === 0)) return undefined;
      const text = `The ${name} changes. ${effect}.`;
      return { ...sentence("CredentialChanged", text, [secret], true), restartNote: effect };
    }),
    ...change.steps
      .filter((step) => step.kind === "PrivateKey" && !isCovered(step))
      .map(describeKey),
    ...describePasswords(change),
  ];
};

type TextsByOperation = Readonly<Partial<Record<Operation, string>>>;

function describeKey(key: Step): Sentence | undefined {
  const texts: TextsByOperation = {
    create: `Private key ${key.name} is generated.`,
    replace: `Private key ${key.name} is replaced, and the old key is lost.`,
    delete: `Private key ${key.name} is deleted.`,
  };
  const text = texts[key.operation];
  return text ? sentence("KeyChanged", text, [key], key.operation !== "create") : undefined;
}

/** The users of generated passwords, and the input groups that affect each password. */
const passwordUsers = {
  backup: { label: "the backups", inputs: ["backup", "vmBackup"] },
  database: { label: "the database", inputs: ["database", "keyRotation"] },
  oneadmin: { label: "oneadmin", inputs: ["credentials", "keyRotation", "restore"] },
};

function describePasswords(change: FrontEndChange): Sentences {
  // The backup and restart items already cover a password that changes because of an input.
  const isCovered = (step: Step): boolean =>
    hasChangedInputs(change, ...passwordUsers[getUser(step)].inputs) &&
    (isDown(change) || getUser(step) === "backup");
  const passwords = change.steps.filter(
    (step) => step.kind === "RandomPassword" && !isCovered(step),
  );
  return passwords.map((password) => {
    const user = getUser(password);
    const { label } = passwordUsers[user];
    const isGenerated = passwords.some(
      (step) => step.operation === "create" && getUser(step) === user,
    );
    const note = user === "oneadmin" && !isGenerated ? " Another password is in use." : "";
    const texts: TextsByOperation = {
      create: `A password is generated for ${label}.`,
      replace: `A new password is generated for ${label}.`,
      delete: `The generated password for ${label} is deleted.${note}`,
    };
    const text = texts[password.operation];
    return text !== undefined && sentence("PasswordChanged", text, [password]);
  });
}

function getUser({ name, before, after }: Step): keyof typeof passwordUsers {
  const suffix = name.slice((after ?? before)?.frontEnd?.length ?? 0);
  if (/^-(vm-)?backup-/.test(suffix)) return "backup";
  return suffix.startsWith("-database-") ? "database" : "oneadmin";
}
