/** Returns a Bash command that applies these patches of the image to one file. */
export function patchFile(file: string, ...names: readonly string[]): string {
  const scripts = names.map((name) => `-f $LIBRARY/changes/patches/${name}.sed`);
  return `sed -Ei ${scripts.join(" ")} ${file}`;
}
