import type { Operation, Step } from "../compare/step";
import { changesBelow, type FrontEndChange, stepAt } from "../frontEndChange";
import { type Rule, type Sentence, type Sentences, sentence } from "../planItem";
import { isDown } from "./podRestart";
import { because, changedArguments } from "./restartReasons";
import { isForTls } from "./tls";

/** Field of oneadmin's password in the Secret with the credentials. */
export const passwordField = "stringData.oneadmin-password";

interface ChangedKey {
  readonly secret: string;
  readonly field: string;
  /** Its arguments. Where a value is only made by the update, the engine doesn't show the field. */
  readonly names: readonly string[];
  readonly head: string;
  readonly clause: string;
}

const changed: readonly ChangedKey[] = [
  {
    secret: "-credentials",
    field: passwordField,
    names: ["credentials.oneadminPassword", "keyRotation.oneadminPasswordGeneration"],
    head: "oneadmin's password changes",
    clause: "clients with oneadmin's former password are refused",
  },
  {
    secret: "-credentials",
    field: "stringData.ssh-private-key",
    names: ["credentials.sshPrivateKey"],
    head: "oneadmin's SSH key changes",
    clause: "hypervisors that don't know oneadmin's new SSH key refuse the front-end",
  },
  {
    secret: "-host-key",
    field: "stringData.ssh_host_key",
    names: ["credentials.sshHostKey"],
    head: "The front-end's SSH host key changes",
    clause: "hypervisors that don't know its new SSH host key refuse to copy images",
  },
];

/** Passwords and keys that change. */
export const keysRule: Rule = (change) => {
  const isSaid = (step: Step): boolean =>
    (isDown(change) && because(change) !== "" && step.operation === "create") ||
    because(change, "restore") !== "" ||
    (isForTls(change, step) && because(change, "tls") !== "");
  return [
    ...changed.map(({ secret: suffix, field, names, head, clause }) => {
      const secret = stepAt(change, "Secret", suffix);
      const isChosen = names.some((name) => changedArguments(change).includes(name));
      const isNew = secret?.operation === "replace" && isChosen;
      if (!secret || (!isNew && changesBelow(secret, field).length === 0)) return undefined;
      return { ...sentence("keys", `${head}: ${clause}.`, [secret], true), clause };
    }),
    ...change.steps
      // Sentences about the restart, the backup or the certificate say what these keys are for.
      .filter((step) => step.kind === "PrivateKey" && !isSaid(step))
      .map((key) =>
        said(key, key.operation !== "create", {
          create: `A key is made: ${key.name}.`,
          replace: `The key ${key.name} is replaced, and the former one is lost.`,
          delete: `The key ${key.name} is deleted.`,
        }),
      ),
    ...passwordSentences(change),
  ];
};

function passwordSentences(change: FrontEndChange): Sentences {
  // The sentences about backups, and about oneadmin's password, say what an argument does to these.
  const isSaid = (step: Step): boolean =>
    because(change, ...(groups[userOf(step)] ?? [])) !== "" &&
    (isDown(change) || userOf(step) === "the backups");
  const passwords = change.steps.filter((step) => step.kind === "RandomPassword" && !isSaid(step));
  const isMadeFor = (user: string): boolean =>
    passwords.some((one) => one.operation === "create" && userOf(one) === user);
  return passwords.map((password) => {
    const user = userOf(password);
    const outcome = user === "oneadmin" && !isMadeFor(user) ? "; another one is in use" : "";
    return said(password, false, {
      create: `A password is made for ${user}.`,
      replace: `Another password is made for ${user}.`,
      delete: `The generated password of ${user} is deleted${outcome}.`,
    });
  });
}

/** User of a generated password. */
function userOf({ name, before, after }: Step): string {
  const suffix = name.slice((after ?? before)?.frontEnd?.length ?? 0);
  if (/^-(vm-)?backup-/.test(suffix)) return "the backups";
  return suffix.startsWith("-database-") ? "the database" : "oneadmin";
}

const groups: Readonly<Record<string, readonly string[]>> = {
  "the backups": ["backup", "vmBackup"],
  "the database": ["database", "keyRotation"],
  oneadmin: ["credentials", "keyRotation", "restore"],
};

function said(
  step: Step,
  grave: boolean,
  texts: Readonly<Partial<Record<Operation, string>>>,
): Sentence | undefined {
  const text = texts[step.operation];
  return text === undefined ? undefined : sentence("keys", text, [step], grave);
}
