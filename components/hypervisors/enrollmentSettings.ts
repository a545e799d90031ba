import type * as pulumi from "@pulumi/pulumi";
import { privateKeyInput } from "../credentials";
import { FailurePolicy } from "../daemons";
import { checkPackageUrl, isLoginFor, officialPackages, type PackageLoginSettings } from "../image";
import {
  checkFields,
  type Problems,
  userNameRule,
  wholeNumberRule,
  type WithDefaults,
} from "../validation";

/** SSH credentials of a user who can install packages on the hosts. */
export interface HostLogin {
  /** Username: "root", or a user with passwordless sudo. Default: "root". */
  user?: string;
  /**
   * The user's private SSH key, in PEM or OpenSSH format, without a passphrase. Only the enrollment Job and the patch
   * CronJob mount it. The front-end and the hosts never receive it.
   */
  privateKey: pulumi.Input<string>;
}

/** Enrollment of hypervisors, which runs after the front-end has started. */
export interface Enrolment {
  /**
   * What `up` does if a hypervisor is not monitored within `timeoutSeconds`: "fail" or "warn". If unset, `up` fails
   * unless the host has worked before and is now unreachable. Such a host is reported, and receives the missed changes
   * when it is reachable again. With "fail", it also fails `up`. Default: unset.
   */
  onFailure?: FailurePolicy;
  /** Seconds, from 10 to 3600, for each hypervisor to be monitored and each service to restart. Default: 300. */
  timeoutSeconds?: number;
  /**
   * How `up` treats a host that can't reach `hostname`, `monitorAddress` or a `tproxy` target. If unset, `up` fails
   * before the restart if it would break a path that works, and otherwise warns. If true, `up` fails for any broken path.
   * If false, `up` skips the test. Default: unset.
   */
  preflight?: boolean;
  /**
   * SSH credentials that `up` uses to set up new `hypervisors` as KVM hosts, and to upgrade all hosts when `version`
   * changes. Without them, run the `prepareCommand` output on each host. Default: none.
   */
  login?: HostLogin;
  /** Number of hosts that are upgraded concurrently, from 1 to 100. Their VMs keep running. Default: 1. */
  updatesAtOnce?: number;
  /** Base URL of the hosts' package repository. Default: that of `image.build` or `packageLogin`, or the Community Edition's repository. */
  packageRepository?: string;
  /** URL of the package repository's signing key. Default: the key of `image.build`, or the official key. */
  packageKey?: string;
}

export interface EnrollmentSettings extends WithDefaults<
  Enrolment,
  "timeoutSeconds" | "updatesAtOnce" | "packageRepository" | "packageKey"
> {
  readonly login?: Required<HostLogin>;
  /** True if the hosts' package repository requires `packageLogin`. */
  readonly needsPackageLogin: boolean;
}

/** Validates `enrolment` and applies its defaults. `packages` is the package source of the image build. */
export function resolveEnrollment(
  problems: Problems,
  { login, ...enrollment }: Enrolment = {},
  packages: Pick<Enrolment, "packageRepository" | "packageKey"> = {},
  packageLogin?: PackageLoginSettings,
): EnrollmentSettings {
  const { packageRepository, packageKey } = {
    ...officialPackages,
    ...(packageLogin && { packageRepository: packageLogin.repository }),
    ...packages,
  };
  const defaults = { timeoutSeconds: 300, updatesAtOnce: 1 };
  const settings = { ...defaults, packageRepository, packageKey, ...enrollment };
  for (const key of ["packageRepository", "packageKey"] as const) {
    const url = enrollment[key];
    if (url !== undefined) checkPackageUrl(problems, `enrolment.${key}`, url);
  }
  return {
    ...checkFields(problems, "enrolment", settings, {
      timeoutSeconds: wholeNumberRule("a timeout", 10, 3600, "seconds"),
      updatesAtOnce: wholeNumberRule("a number of hosts", 1, 100),
    }),
    needsPackageLogin: isLoginFor(packageLogin, settings.packageRepository),
    ...(login && { login: resolveLogin(problems, login) }),
  };
}

function resolveLogin(problems: Problems, login: HostLogin): Required<HostLogin> {
  const rules = { user: userNameRule, privateKey: privateKeyInput };
  return checkFields(problems, "enrolment.login", { user: "root", ...login }, rules);
}
