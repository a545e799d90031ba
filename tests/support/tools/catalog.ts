/** A command on PATH, or `gem:` followed by the feature that Ruby code requires. */
export type Tool = string;

/** The commands that every test can use: Node.js, and utilities that every Unix has. */
export const baseCommands = `node npm npx
  awk basename cat chmod cp cut date dirname echo env find grep head id ln ls mkdir mktemp mv printf readlink rm rmdir sed sh
  sleep sort tail tee touch tr true false uname uniq wc xargs`.split(/\s+/);

/** Tools that a tool includes. The tool counts as missing if one of them is. */
export const companions: Readonly<Record<Tool, readonly string[]>> = {
  // The image's scripts assume Debian's essential commands, and OpenSSL.
  bash: `base64 chown cksum cmp comm dd df diff du fallocate flock getent gzip install md5sum mkfifo nice nproc od openssl paste printenv realpath
    seq setsid sha256sum stat stdbuf sync tac tar timeout truncate yes`.split(/\s+/),
  cc: ["as", "ld"],
  gcc: ["as", "ld"],
  // The SDK needs an XML parser, but doesn't depend on one.
  "gem:aws-sdk-s3": ["gem:rexml/document"],
  "qemu-img": ["qemu-io"],
  tar: ["gzip"],
};

/** Arguments with which a tool exits with 0 only if its version is usable, and that requirement in words. */
export const versionChecks: Readonly<Record<Tool, readonly [needs: string, ...args: string[]]>> = {
  bash: ["version 5 or newer", "-c", "((BASH_VERSINFO >= 5))"],
  ruby: [
    "version 3.1 or newer, with its standard library",
    ...["base64", "benchmark", "json", "openssl", "yaml", "zlib"].map((name) => `-r${name}`),
    "-e",
    "exit (RUBY_VERSION.split('.').map(&:to_i) <=> [3, 1]) >= 0",
  ],
};

/** Compiled commands that start their own plugins or helpers from PATH. */
export const pluginHosts: readonly Tool[] = ["actionlint", "docker", "git", "kubectl", "pulumi"];

/** The tools of the levels that use Docker or a cluster. The runner skips a level that lacks one it needs. */
export const integrationTools: readonly Tool[] = [
  ...["bash", "docker", "dpkg-deb", "gpg", "gpgconf", "kubectl", "openssl", "pulumi"],
  ...["docker", "kubernetes", "random", "tls"].map((name) => `pulumi-resource-${name}`),
  "pulumi-language-nodejs",
];
