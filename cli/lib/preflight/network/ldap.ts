import * as v from "valibot";
import { getPodName } from "../../../../components/kubernetes";
import { getLibraryPath } from "../../../../components/util";
import { findCommandPod } from "../../kubernetes/frontEnd";
import { getName } from "../../kubernetes/objects";
import { listFrontEndStatefulSets } from "../../pulumi/desiredState";
import { getErrorMessage } from "../../util/errors";
import { maybe, maybeString, parseShape } from "../../util/shape";
import { fail, pass, type PreflightContext, type PreflightFinding, warn } from "../check";

/** The result of connecting to an LDAP server, as printed by the image's doctor/login.rb. */
export type LdapTestResult = v.InferOutput<typeof resultShape>;

// A custom ldap_auth.conf may omit a setting, or give it either type.
const setting = maybe(v.union([v.string(), v.number()]));

const resultShape = v.object({
  /** The server's name in ldap_auth.conf. */
  name: setting,
  host: setting,
  port: setting,
  base: setting,
  /** The step that failed, if any. */
  failed: maybe(v.picklist(["connection", "certificate", "login", "base"])),
  reason: maybeString,
});

/** Tests the LDAP servers from inside each front-end's pod. */
export async function checkLdap({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  const findings = listFrontEndStatefulSets(stack).map(async (statefulSet) => {
    let name = getPodName(getName(statefulSet) ?? "");
    try {
      const pod = await findCommandPod(api, statefulSet);
      ({ name } = pod);
      const command = ["ruby", getLibraryPath("doctor/login.rb")];
      return parseLdapResults(name, await api.exec(pod, "oned", command));
    } catch (error) {
      const reason = getErrorMessage(error).split("\n")[0] ?? "";
      return [warn(`Skipped: pod ${name} can't run the test (${reason}). Run \`up\` first.`)];
    }
  });
  return (await Promise.all(findings)).flat();
}

/** Converts each line of the pod's output to a finding. */
export function parseLdapResults(pod: string, output: string): PreflightFinding[] {
  const lines = output.split("\n").filter((line) => line !== "");
  if (lines.length === 0) {
    return [warn(`Pod ${pod} has no LDAP server. Set login.ldap and run \`up\`.`)];
  }
  return lines.map((line) => toFinding(parseShape(resultShape, line, "the LDAP test's result")));
}

function toFinding(result: LdapTestResult): PreflightFinding {
  const { name, host, port, base, failed, reason = "" } = result;
  const server = `${name} (${host}:${port})`;
  if (failed === undefined) return pass(`The front-end can search ${base} on ${server}.`);
  const messages = {
    connection: `The pod can't reach ${server}: ${reason}. Start the server, or correct hosts, port and encryption in login.ldap.`,
    certificate: `The certificate of ${server} isn't trusted: ${reason}. Set caCertificate to its CA certificate, and hosts to a name in the certificate.`,
    login: `The bind to ${server} failed: ${reason}. Correct user and password in login.ldap.`,
    base: `Searching ${base} on ${server} failed: ${reason}. Correct base, or specify a user with read access.`,
  };
  return fail(messages[failed]);
}
