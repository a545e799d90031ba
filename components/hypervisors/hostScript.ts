import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { Secrets } from "../credentials";
import type { Addresses } from "../network";
import { packageRoot } from "../util";
import { auto } from "../validation";

/** Source of a host's packages. */
export interface HostSource {
  /** As in `version`. */
  readonly version: string;
  readonly packageRepository: string;
  readonly packageKey: string;
}

export interface HostPackages extends HostSource {
  /** Seconds for a service there to start again. */
  readonly timeoutSeconds: number;
  /** The host is to hold a lease, as in `recovery`. */
  readonly lease?: boolean;
}

/** What a host's oneadmin has to have in these files below ~/.ssh, with every key that is valid. */
function trusted(
  { hostname }: Pick<Addresses, "hostname">,
  { ssh, host }: Secrets,
): pulumi.Output<{ authorized_keys: string[]; known_hosts: string[] }> {
  return pulumi
    .all([pulumi.all(ssh.valid), pulumi.all(host.valid), hostname])
    .apply(([publicKeys, hostKeys, name]) => ({
      authorized_keys: publicKeys,
      known_hosts: name === auto ? [] : hostKeys.map((key) => `${name} ${key}`),
    }));
}

/**
 * A shell script that makes a machine a KVM host of this front-end: packages, libvirt, and every valid key. It may run
 * again. cloud-init takes it as user data.
 */
export function hostScript(
  packages: HostPackages,
  addresses: Pick<Addresses, "hostname">,
  secrets: Secrets,
): pulumi.Output<string> {
  const lease = packages.lease === true ? ["prepare-lease"] : [];
  return trusted(addresses, secrets).apply(({ authorized_keys, known_hosts }) => {
    const variables = {
      authorized_keys: authorized_keys.join("\n"),
      known_hosts: known_hosts.join("\n"),
      timeout: String(packages.timeoutSeconds),
    };
    return scriptFrom(packages, variables, [...lease, "prepare-host"]);
  });
}

/** A shell script that only installs the packages of a host. The whole one may follow or run at the same time. */
export function packagesScript(source: HostSource): string {
  return `${scriptFrom(source, {}, [])}\nset -eu\ncarry_on install_hypervisor\n`;
}

function scriptFrom(
  { version, packageRepository, packageKey }: HostSource,
  more: Readonly<Record<string, string>>,
  files: readonly string[],
): string {
  const folder = join(packageRoot(), "docker/caretaker/enrolment");
  const repository = packageRepository.replace(/\/+$/, "");
  const variables = { version, repository, repository_key: packageKey, ...more };
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`);
  const scripts = ["host-packages", "hypervisor-packages", ...files].map((file) =>
    readFileSync(join(folder, file), "utf8").replaceAll("\r\n", "\n"),
  );
  return ["#!/bin/sh", ...lines, ...scripts].join("\n");
}

/** The same in one line, to be pasted into a shell of root. */
export function prepareCommand(script: pulumi.Input<string>): pulumi.Output<string> {
  return pulumi
    .output(script)
    .apply((text) => `echo ${Buffer.from(text).toString("base64")} | base64 -d | sh`);
}

function quoted(value: string): string {
  return `'${value.replaceAll("'", `'\\''`)}'`;
}

/**
 * One line of shell for a prepared KVM host, as root: lets the front-end's oneadmin in and pins the front-end's host key.
 * Running it again changes nothing.
 */
export function enrolCommand(
  addresses: Pick<Addresses, "hostname">,
  secrets: Secrets,
): pulumi.Output<string> {
  return trusted(addresses, secrets).apply((added) => {
    const files = Object.entries(added).filter(([, lines]) => lines.length > 0);
    const names = files.map(([file]) => file).join(" ");
    return [
      "cd ~oneadmin && install -d -m 0700 -o oneadmin -g oneadmin .ssh && cd .ssh",
      ...files.flatMap(([file, lines]) => lines.map((line) => appendOnce(file, line))),
      `chown oneadmin:oneadmin ${names} && chmod 0600 ${names}`,
    ].join(" && ");
  });
}

// Keys and host names hold no quote: a key is base64, a name is checked. The line break before the line is for a file
// that ends without one, where the last line would be spoilt.
function appendOnce(file: string, line: string): string {
  return `line='${line}' && { grep -qsxF "$line" ${file} || printf '\\n%s\\n' "$line" >> ${file}; }`;
}
