import type { InputPath } from "../../pulumi/componentValues";
import type { StepOperation, PlanStep } from "../compare/step";
import { getFieldChanges, type FrontEndChange, findStep } from "../frontEnd";
import { type PlanRule, type PlanItem, type PlanItems, createItem } from "../item";
import { causesDowntime, hasChangedInputs, listChangedInputs } from "./inputs";
import { isTlsKey } from "./tls";

/** The path of the oneadmin password in the credentials Secret. */
export const passwordField = "stringData.oneadmin-password";

interface Credential {
  readonly secretSuffix: string;
  readonly field: string;
  readonly inputs: readonly InputPath[];
  readonly name: string;
  readonly effect: string;
}

// Each credential, with its Secret field and the inputs that set it. Changes are detected in both, because a preview
// doesn't show a value that the update generates.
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

export const credentialsRule: PlanRule = (change) => {
  // Skip private keys whose change the plan already reports as part of a restart, restore or new certificate.
  const isCovered = (step: PlanStep): boolean =>
    (causesDowntime(change) && hasChangedInputs(change) && step.operation === "create") ||
    hasChangedInputs(change, "restore") ||
    (isTlsKey(change, step) && hasChangedInputs(change, "tls"));
  const keys = change.steps.filter((step) => step.kind === "PrivateKey" && !isCovered(step));
  return [
    ...credentials.map(({ secretSuffix, field, inputs, name, effect }) => {
      const secret = findStep(change, "Secret", secretSuffix);
      const hasNewInput = inputs.some((input) => listChangedInputs(change).includes(input));
      const isNew = secret?.operation === "replace" && hasNewInput;
      if (!secret || (!isNew && getFieldChanges(secret, field).length === 0)) return undefined;
      const text = `The ${name} changes. ${effect}.`;
      return { ...createItem("CredentialChanged", text, [secret], true), restartNote: effect };
    }),
    ...keys.map(describeKey),
    ...describePasswords(change),
  ];
};

type TextsByOperation = Readonly<Partial<Record<StepOperation, string>>>;

function describeKey(key: PlanStep): PlanItem | undefined {
  const texts: TextsByOperation = {
    create: `Private key ${key.name} is generated.`,
    replace: `Private key ${key.name} is replaced, and the old key is lost.`,
    delete: `Private key ${key.name} is deleted.`,
  };
  const text = texts[key.operation];
  return text ? createItem("KeyChanged", text, [key], key.operation !== "create") : undefined;
}

/** What each generated password is used for, and the inputs that affect it. */
const passwordUsers = {
  backup: { label: "the backups", inputs: ["backup", "vmBackup"] },
  database: { label: "the database", inputs: ["database", "keyRotation"] },
  oneadmin: { label: "oneadmin", inputs: ["credentials", "keyRotation", "restore"] },
} as const;

function describePasswords(change: FrontEndChange): PlanItems {
  // Skip passwords whose change the plan already reports as part of a backup change or a restart.
  const isCovered = (step: PlanStep): boolean =>
    hasChangedInputs(change, ...passwordUsers[getUser(step)].inputs) &&
    (causesDowntime(change) || getUser(step) === "backup");
  const steps = change.steps.filter((step) => step.kind === "RandomPassword" && !isCovered(step));
  const generatedFor = steps.filter((step) => step.operation === "create").map(getUser);
  return steps.map((password) => {
    const user = getUser(password);
    const { label } = passwordUsers[user];
    const isSupplied = user === "oneadmin" && !generatedFor.includes(user);
    const note = isSupplied ? " Another password is in use." : "";
    const texts: TextsByOperation = {
      create: `A password is generated for ${label}.`,
      replace: `A new password is generated for ${label}.`,
      delete: `The generated password for ${label} is deleted.${note}`,
    };
    const text = texts[password.operation];
    return text !== undefined && createItem("PasswordChanged", text, [password]);
  });
}

function getUser({ name, before, after }: PlanStep): keyof typeof passwordUsers {
  const suffix = name.slice((after ?? before)?.frontEnd?.length ?? 0);
  if (/^-(vm-)?backup-/.test(suffix)) return "backup";
  return suffix.startsWith("-database-") ? "database" : "oneadmin";
}
