import { program } from "../../frontend/inlineScript";
import { commandingPod } from "../../kubernetes/frontEndLabels";
import { frontEndsOf } from "../../pulumi/desiredState";
import { errorText } from "../../util/errors";
import type { Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

/** Result of a login to an LDAP server, as doctor/login.rb prints it. */
export interface Attempt {
  /** Name in ldap_auth.conf. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly base: string;
  /** Step that failed; undefined if none did. */
  readonly failed?: "connection" | "certificate" | "login" | "base";
  readonly reason?: string;
}

/** Makes the pod of each front-end log in to its LDAP servers. */
export async function ldapFindings({ api, stack }: Subject): Promise<Finding[]> {
  const frontEnds = frontEndsOf(stack);
  const found = frontEnds.map(async (statefulSet) => {
    const pod = await commandingPod(api, statefulSet);
    const { name } = pod;
    try {
      return attemptFindings(name, await api.exec(pod, "oned", program("library/doctor/login.rb")));
    } catch (error) {
      const reason = errorText(error).split("\n")[0] ?? "";
      return [warning(`isn't checked, since ${name} can't do it (${reason}); run \`up\` first.`)];
    }
  });
  return (await Promise.all(found)).flat();
}

/** A finding for each line that the pod printed. */
export function attemptFindings(pod: string, output: string): Finding[] {
  const lines = output.split("\n").filter((line) => line !== "");
  if (lines.length === 0) {
    return [warning(`${pod} has no LDAP server; set login.ldap, and run \`up\`.`)];
  }
  return lines.map((line) => attemptFinding(JSON.parse(line) as Attempt));
}

function attemptFinding({ name, host, port, base, failed, reason = "" }: Attempt): Finding {
  const server = `${name} (${host}:${port})`;
  switch (failed) {
    case undefined:
      return ok(`${server} lets the front-end search ${base}.`);
    case "connection":
      return fails(
        `${server} can't be reached from the pod (${reason}); start it, or correct hosts, port and encryption in login.ldap.`,
      );
    case "certificate":
      return fails(
        `the certificate of ${server} isn't trusted (${reason}); set caCertificate to that of its authority, and hosts to a name in the certificate.`,
      );
    case "login":
      return fails(
        `${server} refuses the login (${reason}); correct user and password in login.ldap.`,
      );
    case "base":
      return fails(
        `${server} can't search ${base} (${reason}); correct base, or give a user who may.`,
      );
  }
}
