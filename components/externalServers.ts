import * as pulumi from "@pulumi/pulumi";
import { repositoryServers } from "./backup";
import { externalDatabase } from "./database";
import { masterServer } from "./federation";
import { powerServers, usualSshPort } from "./hypervisors";
import { ldapServers } from "./login";
import { type Server, serverAt } from "./network";
import type { Settings } from "./resolve";
import { concatInputs, mapInput } from "./validation";

/** Lists the external servers that the pods connect to, such as the database, backup repositories and LDAP. */
export function externalServers({
  database,
  backup,
  vmBackup,
  restore,
  login,
  federation,
  recovery,
  internetProxy,
  hypervisors = [],
}: Settings): pulumi.Input<pulumi.Input<Server>[]> {
  const connection = externalDatabase(database);
  const services = [
    ...(connection ? [pulumi.output({ host: connection.host, port: connection.port })] : []),
    ...[
      backup?.repository,
      vmBackup?.repository,
      backup?.copy,
      vmBackup?.copy,
      restore?.repository,
    ].flatMap(repositoryServers),
    ...ldapServers(login?.ldap),
    ...masterServer(federation),
    ...(internetProxy ? [serverAt(internetProxy.url)] : []),
  ];
  const sshServers = mapInput(hypervisors, (hosts) =>
    hosts.flatMap(({ name, address = name, sshPort }) =>
      sshPort === usualSshPort ? [] : [pulumi.output({ host: address, port: sshPort })],
    ),
  );
  return concatInputs<pulumi.Input<Server>>(
    services,
    sshServers,
    powerServers({ recovery, hypervisors }),
  );
}
