import type { Plugin } from "./plugins";

/** An image in a bundle. */
export interface BundledImage {
  /** Name and tag in the registry of the other side, without host and path. */
  readonly name: string;
  /** Argument of the component that names it. */
  readonly setting: string;
  /** Such as "linux/amd64". */
  readonly platform: string;
}

/** Contents of a bundle. */
export interface Contents {
  readonly stack: string;
  /** Operating system and processor for which Node and Pulumi are, as `uname -sm` names them. */
  readonly platform: string;
  /** Version of Node with which the npm packages were installed. */
  readonly node: string;
  readonly pulumi: string;
  readonly plugins: readonly Plugin[];
  readonly images: readonly BundledImage[];
}

/** The contents for `install`: one thing a line, its kind first. */
export function contentsList({ stack, platform, plugins, images }: Contents): string {
  const lines = [
    `stack ${stack}`,
    `platform ${platform}`,
    ...plugins.map(({ name, version }) => `plugin ${name} ${version}`),
    ...images.map(({ name, setting, platform: nodes }) => `image ${name} ${setting} ${nodes}`),
  ];
  return `${lines.join("\n")}\n`;
}

/** The README of a bundle. */
export function readmeText(contents: Contents): string {
  const { stack, platform, node, pulumi, plugins, images } = contents;
  const rows = [
    ["the project, with npm packages", `installed with Node ${node}`, "project.tar.gz"],
    ["Pulumi", pulumi, "pulumi.tar.gz"],
    ...plugins.map(({ name, version }) => [
      `Pulumi's plugin ${name}`,
      version,
      pluginArchive(name),
    ]),
    ...images.map(({ name, platform: nodes }) => [`image ${name}`, nodes, imageArchive(name)]),
  ];
  return `# OpenNebula's front-end, for an installation without internet

Made for the stack ${stack}. It installs on a machine with ${platform}, Node ${node.split(".")[0] ?? ""} or newer, and Docker:

    bash install registry.example.net:5000/cloud

Write the registry from which your cluster pulls images in its place. \`install\` checks every file, and says at the end what to do next.

| what | version | file |
| - | - | - |
${rows.map((row) => `| ${row.join(" | ")} |\n`).join("")}`;
}

/** File of a plugin. */
export function pluginArchive(name: string): string {
  return `plugin-${name}.tar.gz`;
}

/** File of an image. Not every file system takes a colon. */
export function imageArchive(name: string): string {
  return `${name.replace(":", "-")}.tar.gz`;
}
