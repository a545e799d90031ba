import type { OpenNebulaArgs } from "../../index";

type Input = keyof OpenNebulaArgs;

/** The inputs that most deployments need, beginning with the addresses at which hosts reach the front-end. */
export const mainInputs: readonly Input[] = [
  "hostname",
  "monitorAddress",
  "tproxy",
  "version",
  "image",
  "hypervisors",
  "enrolment",
  "expose",
  "publicUrl",
  "tls",
  "storage",
  "backup",
  "vmBackup",
];

/** The headings of all other inputs. Each of those names its heading with a `@group` tag in components/args.ts. */
export const topics: readonly string[] = [
  "Networking",
  "VMs and hosts",
  "Availability and data",
  "Users and credentials",
  "OpenNebula services",
  "Kubernetes",
];
