"use strict";

// Stores each login as a document of serveradmin, which Raft replicates and tenants can't access.
const { callAsServer, parseXml, readServerLogin } = require("./oned");
const { seal, unseal } = require("./seal");

// database/restore-sql.sh deletes the documents of this type from a restored database.
const documentType = 9869;
const ownObjects = -3;

// Replicas share serveradmin's password, but not FireEdge's key. Rotating either one must end all logins.
const purpose = `login ${process.env.FIREEDGE_KEY_GENERATION}`;

async function listDocuments() {
  const { DOCUMENT = [] } = parseXml(
    await callAsServer("documentpool.info", ownObjects, -1, -1, documentType),
  );
  return [DOCUMENT].flat().sort((a, b) => a.ID - b.ID);
}

/** Returns the stored logins as `[name, login]`, oldest first. A login from before a key rotation has expired. */
async function readLogins() {
  // A new leader lists documents before it has applied the last logouts, but rejects this call until then.
  await callAsServer("userquota.info");
  return (await listDocuments()).map(({ ID, NAME, TEMPLATE }) => {
    try {
      return [NAME, unseal(`${purpose} ${NAME}`, TEMPLATE.LOGIN, readServerLogin())];
    } catch (error) {
      process.stdout.write(`ending login ${ID}, which has another key: ${error.message}\n`);
      return [NAME, { expiry: 0 }];
    }
  });
}

async function saveLogin(name, login) {
  const sealed = seal(`${purpose} ${name}`, login, readServerLogin());
  await callAsServer("document.allocate", `NAME="${name}"\nLOGIN="${sealed}"`, documentType);
}

/** Deletes by name, because a save that has timed out can have created a document without returning its ID. */
async function deleteLogins(names) {
  for (const { ID, NAME } of await listDocuments()) {
    if (names.has(NAME)) await callAsServer("document.delete", Number(ID));
  }
}

module.exports = { deleteLogins, readLogins, saveLogin };
