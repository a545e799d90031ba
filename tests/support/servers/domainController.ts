import { isPortOpen } from "../cluster/connectivity";
import { buildDomainControllerImage } from "../image/auxiliaryImages";
import { docker } from "../image/docker";
import type { Cleanup } from "../mocha/cleanup";
import { eventually } from "../util/eventually";
import { TestCa } from "../util/testCa";

/** Samba as an Active Directory domain controller, in a container that pods can reach. */
export interface DomainController {
  readonly address: string;
  readonly caCertificate: string;
}

/** Starts the domain corp.example.net. `setUp` is a script that creates users and groups with `samba-tool`. */
export async function startDomainController(
  cleanup: Cleanup,
  setUp: string,
): Promise<DomainController> {
  const id = (await docker(["run", "--detach", await buildDomainControllerImage()])).trim();
  cleanup.add(() => docker(["rm", "--force", id]));
  const template = "{{.NetworkSettings.IPAddress}}";
  const address = (await docker(["inspect", "--format", template, id])).trim();
  const files = await new TestCa().issue([address]);
  const run = (script: string, input?: string) =>
    docker(["exec", "-i", id, "bash", "-ec", script], input);
  for (const name of ["tls.crt", "tls.key"] as const) {
    await run(`umask 077; cat >/etc/samba/${name}`, files[name]);
  }
  await run(`${setUp}\nsamba`);
  await eventually("the domain controller listens", () => isPortOpen(address, 636));
  return { address, caCertificate: files["ca.crt"] };
}
