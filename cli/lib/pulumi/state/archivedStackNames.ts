/** Returns the name under which a stack's old state is kept when the state is recreated. */
export function getArchiveName(stack: string, now: Date): string {
  const time = now.toISOString().slice(0, 19).replace(/\D/g, "");
  return `${stack}-before-${time}`;
}

export function isArchiveOf(name: string, stack: string): boolean {
  const shortName = stack.split("/").at(-1) ?? stack;
  return new RegExp(`(^|/)${shortName.replace(/[.]/g, "\\.")}-before-\\d{12}(\\d\\d)?$`).test(name);
}
