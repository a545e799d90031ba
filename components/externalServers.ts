import * as pulumi from "@pulumi/pulumi";
import { listRepositoryServers } from "./backup";
import { getExternalDatabase } from "./database";
import { listMasterServers } from "./federation";
import { listFencingServers, defaultSshPort } from "./hypervisors";
import { listLdapServers } from "./login";
import { type EgressServer, resolveServerUrl } from "./network";
import type { Settings } from "./resolve";
import { concatInputs, mapInput } from "./validation";

/** Lists the external servers that the pods connect to, such as the database, backup repositories and LDAP. */
export function listExternalServers(
  settings: Settings,
): pulumi.Input<pulumi.Input<EgressServer>[]> {
  const { backup, vmBackup, restore, recovery, internetProxy, hypervisors = [] } = settings;
  const connection = getExternalDatabase(settings.database);
  const services = [
    ...(connection ? [pulumi.output({ host: connection.host, port: connection.port })] : []),
    ...[
      backup?.repository,
      vmBackup?.repository,
      backup?.copy,
      vmBackup?.copy,
      restore?.repository,
    ].flatMap(listRepositoryServers),
    ...listLdapServers(settings.login?.ldap),
    ...listMasterServers(settings.federation),
    ...(internetProxy ? [resolveServerUrl(internetProxy.url)] : []),
  ];
  const sshServers = mapInput(hypervisors, (hosts) =>
    hosts.flatMap(({ name, address = name, sshPort }) =>
      sshPort === defaultSshPort ? [] : [pulumi.output({ host: address, port: sshPort })],
    ),
  );
  return concatInputs<pulumi.Input<EgressServer>>(
    services,
    sshServers,
    listFencingServers({ recovery, hypervisors }),
  );
}
