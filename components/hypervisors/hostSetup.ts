import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { FrontEndSecrets } from "../credentials";
import { removeTrailingSlashes } from "../image";
import type { Addresses } from "../network";
import { packageRoot, quoteLiteral } from "../util";
import { auto } from "../validation";

/** The OpenNebula version and package repository for a host. */
export interface HostPackageSource {
  /** OpenNebula version to install, in the same format as the `version` input. */
  readonly version: string;
  readonly packageRepository: string;
  readonly packageKey: string;
  /** True if the repository requires a login. The script never contains the login, and reads OPENNEBULA_PACKAGE_LOGIN. */
  readonly needsPackageLogin?: boolean;
}

export interface HostSetupOptions extends HostPackageSource {
  /** Time allowed for a service on the host to restart. */
  readonly timeoutSeconds: number;
  /** True if the host must hold a sanlock lease. See `recovery.lease`. */
  readonly lease?: boolean;
}

/** Returns the lines that a host's authorized_keys and known_hosts files need in order to trust the front-end. */
function getTrustedLines(
  { hostname }: Pick<Addresses, "hostname">,
  { ssh, host }: FrontEndSecrets,
): pulumi.Output<{ authorized_keys: string[]; known_hosts: string[] }> {
  return pulumi
    .all([pulumi.all(ssh.valid), pulumi.all(host.valid), hostname])
    .apply(([publicKeys, hostKeys, name]) => ({
      authorized_keys: publicKeys,
      known_hosts: name === auto ? [] : hostKeys.map((key) => `${name} ${key}`),
    }));
}

/** Builds an idempotent script, usable as cloud-init user data, that sets up packages, libvirt and keys on a host. */
export function buildHostSetupScript(
  packages: HostSetupOptions,
  addresses: Pick<Addresses, "hostname">,
  secrets: FrontEndSecrets,
): pulumi.Output<string> {
  const lease = packages.lease === true ? ["prepare-lease"] : [];
  const appArmor = ["confinement-probe", "prepare-apparmor"];
  return getTrustedLines(addresses, secrets).apply(({ authorized_keys, known_hosts }) => {
    const variables = {
      authorized_keys: authorized_keys.join("\n"),
      known_hosts: known_hosts.join("\n"),
      timeout: String(packages.timeoutSeconds),
      helper_wrapper: readScript("virt-aa-helper"),
    };
    const files = ["storage-clients", ...lease, ...appArmor, "prepare-host"];
    return assembleScript(packages, variables, files);
  });
}

/** Builds a shell script that only installs a host's packages. The full script can run later or concurrently. */
export function buildPackageInstallScript(source: HostPackageSource): string {
  return `${assembleScript(source, {}, [])}\nset -eu\ncarry_on install_hypervisor\n`;
}

/** Returns the shell variables that docker/caretaker/enrolment/package-source reads. */
export function buildPackageSourceVariables({
  version,
  packageRepository,
  packageKey,
  needsPackageLogin,
}: HostPackageSource): Record<string, string> {
  return {
    version,
    repository: removeTrailingSlashes(packageRepository),
    repository_key: packageKey,
    needs_login: needsPackageLogin === true ? "yes" : "no",
  };
}

function assembleScript(
  source: HostPackageSource,
  extraVariables: Readonly<Record<string, string>>,
  files: readonly string[],
): string {
  const variables = { ...buildPackageSourceVariables(source), ...extraVariables };
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${quoteLiteral(value)}`);
  const common = ["host-packages", "package-login", "package-source", "hypervisor-packages"];
  const scripts = [...common, ...files].map(readScript);
  return ["#!/bin/sh", ...lines, ...scripts].join("\n");
}

function readScript(file: string): string {
  const path = join(packageRoot(), "docker/caretaker/enrolment", file);
  return readFileSync(path, "utf8");
}

/**
 * Wraps a script in a one-line command to paste into a root shell. Its last word is ignored, because PowerShell appends
 * a carriage return to a line that it pipes. A comment wouldn't do: interactive zsh has none.
 */
export function buildPrepareCommand(script: pulumi.Input<string>): pulumi.Output<string> {
  return pulumi
    .output(script)
    .apply((text) => `echo ${Buffer.from(text).toString("base64")} | base64 -d | sh -s prepare`);
}

/** Builds an idempotent root command that authorizes oneadmin and pins the front-end's host key on a prepared host. */
export function buildEnrollCommand(
  addresses: Pick<Addresses, "hostname">,
  secrets: FrontEndSecrets,
): pulumi.Output<string> {
  return getTrustedLines(addresses, secrets).apply((linesByFile) => {
    const files = Object.entries(linesByFile).filter(([, lines]) => lines.length > 0);
    const names = files.map(([file]) => file).join(" ");
    return [
      "cd ~oneadmin && install -d -m 0700 -o oneadmin -g oneadmin .ssh && cd .ssh",
      ...files.flatMap(([file, lines]) => lines.map((line) => appendOnce(file, line))),
      `chown oneadmin:oneadmin ${names} && chmod 0600 ${names}`,
      // Absorbs the carriage return that PowerShell appends.
      ": done",
    ].join(" && ");
  });
}

// Returns a command that appends a line to a file once. Single quotes suffice, because keys are base64 and host names are
// validated. The leading newline is for a file whose last line has no newline.
function appendOnce(file: string, line: string): string {
  return `line='${line}' && { grep -qsxF "$line" ${file} || printf '\\n%s\\n' "$line" >> ${file}; }`;
}
