import { claimSuffix } from "../../../../components/storage";
import { amountOf } from "../../../../components/validation";
import type { Json } from "../../util/json";
import { quoted } from "../../util/text";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, objectName, stepAt, textsAt } from "../frontEndChange";
import { composed, type Rule, type Sentence, type Sentences, sentence } from "../planItem";
import { isKept } from "./auxiliaryResources";
import { calm, explained, restartsDatabase } from "./podRestart";
import { because } from "./restartReasons";

/** Changes of the volumes and the database. */
export const dataRule: Rule = (change) => {
  const statefulSet = stepAt(change, "StatefulSet", "");
  const data = stepAt(change, "PersistentVolumeClaim", claimSuffix.data);
  const datastores = stepAt(change, "PersistentVolumeClaim", claimSuffix.datastores);
  return [
    ...change.steps.flatMap((step) => {
      // The sentence about the copy mentions a new claim.
      const isOwn = step === data || (step === datastores && step.operation !== "create");
      if (isOwn) return claimSentences(change, step);
      const isOther = step.kind === "PersistentVolumeClaim" && step.operation === "update";
      return isOther ? sizeSentences(change, step) : [];
    }),
    ...(statefulSet ? volumeSentences(statefulSet) : []),
    serverSentence(change),
  ];
};

/** Sentence about the bundled database's own pod. */
function serverSentence(change: FrontEndChange): Sentence | undefined {
  const server = stepAt(change, "StatefulSet", "-database");
  if (server === undefined || !restartsDatabase(change)) return undefined;
  const text = explained(change, "the database restarts", [
    "API and Sunstone answer with errors until it is back",
    "virtual machines keep running",
  ]);
  return { ...sentence("restart", text, [server]), clause: "the database restarts as well" };
}

function volumeSentences(statefulSet: Step): Sentences {
  const volume = (name: string): string => `spec.template.spec.volumes[${name}]`;
  const claims = (name: string, outcome: string): Sentence[] =>
    changesBelow(statefulSet, `${volume(name)}.persistentVolumeClaim.claimName`).map(
      ({ before, after }) => {
        const head = `The front-end changes from the volume ${quoted(before)} to ${quoted(after)}`;
        const clause = `nothing is copied from the volume ${quoted(before)} to ${quoted(after)}`;
        return { ...grave(statefulSet, `${head}${outcome}`), clause };
      },
    );
  const isCopied = changesBelow(statefulSet, volume("datastores")).some(
    ({ before }) => before === undefined,
  );
  return [
    isCopied && {
      ...grave(
        statefulSet,
        "Images and disks are copied from the data volume to one of their own before the front-end starts, which takes as long as that; those on the data volume are kept aside.",
      ),
      clause: "images and disks get a volume of their own",
      work: "a copy of all images and disks",
    },
    ...claims(
      "datastores",
      " for images and disks: nothing is copied, so the new one must hold them already.",
    ),
    ...claims(
      "data",
      ": nothing is copied, so on an empty one it starts without users, hosts and images. The former volume stays as it is.",
    ),
    databaseSentence(statefulSet),
  ];
}

function grave(step: Step, text: string): Sentence {
  return sentence("data", text, [step], true);
}

function claimSentences(change: FrontEndChange, claim: Step): Sentences {
  const name = objectName(claim);
  // The sentence about the volumes names both claims.
  if (claim.operation === "delete" && isKept(claim) && hasOtherVolume(change)) return [];
  const empty = grave(
    claim,
    `The front-end gets the claim ${name}: if there is no such claim yet, it starts on an empty volume, without users, hosts and images, unless one waits for the claim.`,
  );
  if (claim.operation === "create") return [change.existed && empty];
  if (claim.operation === "delete" && change.unusedClaims?.includes(name) === true) {
    return [sentence("object", `The claim ${name} is deleted, which never got a volume.`, [claim])];
  }
  if (claim.operation === "delete") return [deleted(claim, name)];
  const place = ["metadata.name", "metadata.namespace"];
  if (claim.isMoved || claim.changes.some(({ path }) => place.includes(path))) {
    return [empty, deleted(claim, textsAt(claim, ["metadata", "name"])[0] ?? name)];
  }
  if (claim.operation === "replace") return [claimReplaced(claim, name)];
  return sizeSentences(change, claim);
}

function hasOtherVolume(change: FrontEndChange): boolean {
  const path = "spec.template.spec.volumes[data].persistentVolumeClaim.claimName";
  return changesBelow(stepAt(change, "StatefulSet", ""), path).length > 0;
}

function sizeSentences(change: FrontEndChange, claim: Step): Sentences {
  const name = objectName(claim);
  return changesBelow(claim, "spec.resources.requests.storage").map(({ before, after }) => {
    const [from, to] = [before, after].map((size) =>
      amountOf(typeof size === "string" ? size : ""),
    );
    // Without numbers it isn't known which is larger, and one size may be written in two ways.
    if (from === undefined || to === undefined || !(from < to || to < from)) return undefined;
    return to < from
      ? grave(
          claim,
          `The update will fail: the claim ${name} has ${quoted(before)}, and a volume can't shrink to ${quoted(after)}.`,
        )
      : sentence(
          "data",
          composed(
            `the claim ${name} grows from ${sizeOf(before)} to ${sizeOf(after)}${because(change, groupOf(claim))}`,
            [...calm(change), "its storage class has to allow that"],
          ),
          [claim],
        );
  });
}

/** The argument that a claim belongs to. */
function groupOf({ name }: Step): string {
  const [, user = ""] = /-(vm-backup|backup|database)(-\d+)?$/.exec(name) ?? [];
  return user === "" ? "storage" : user.replace("vm-backup", "vmBackup");
}

function sizeOf(value: Json | undefined): string {
  return typeof value === "string" ? value : "another size";
}

function deleted(claim: Step, name: string): Sentence {
  const text = isKept(claim)
    ? `The stack no longer manages the claim ${name}, which stays in the cluster with all data.`
    : `The claim ${name} is deleted, and database, keys and images with it.`;
  return grave(claim, text);
}

function claimReplaced(claim: Step, name: string): Sentence {
  const fields = claim.replacedBy.join(", ");
  const property = claim.name.endsWith(claimSuffix.datastores) ? "storage.datastores" : "storage";
  const text = isKept(claim)
    ? `The update will fail: ${fields} of the claim ${name} can't be changed on a claim that exists. Make a new claim, copy the data and name it in ${property}.existingClaim.`
    : `The claim ${name} is replaced (${fields}), and all data is lost with the old one.`;
  return grave(claim, text);
}

function databaseSentence(statefulSet: Step): Sentence | undefined {
  const variable = (name: string) =>
    changesBelow(
      statefulSet,
      `spec.template.spec.initContainers[prepare].env[OPENNEBULA_DB_${name}]`,
    );
  const changes = ["BACKEND", "HOST", "PORT", "NAME"].flatMap(variable);
  if (changes.length === 0) return undefined;
  const [backend] = variable("BACKEND");
  const [host] = variable("HOST");
  const sides = (["before", "after"] as const).map((end) =>
    backend && backend[end] === undefined ? "SQLite" : quoted((host ?? backend)?.[end]),
  );
  const values = backend
    ? [sides.join(" to ")]
    : changes.map(({ before, after }) => `${quoted(before)} to ${quoted(after)}`);
  const isMoved = variable("MIGRATE_FROM").some(({ after }) => after !== undefined);
  const outcome = isMoved
    ? "what is in SQLite is moved there at the start, row by row, and its file is kept on the volume"
    : "nothing is copied, the former one stays as it is";
  const text = `The front-end changes to another database (${values.join(", ")}): ${outcome}.`;
  const clause = isMoved
    ? "SQLite's file is kept on the volume"
    : "nothing is copied to the other database";
  const work = isMoved ? { work: "the move from SQLite to the new database" } : {};
  return { ...grave(statefulSet, text), clause, ...work };
}
