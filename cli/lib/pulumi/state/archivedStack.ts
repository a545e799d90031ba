/** Name under which a stack is kept when its state begins anew. */
export function formerName(stack: string, now: Date): string {
  const time = now.toISOString().slice(0, 19).replace(/\D/g, "");
  return `${stack}-before-${time}`;
}

/** True if a stack is what another one was before its state began anew. */
export function isFormer(name: string, stack: string): boolean {
  const own = stack.split("/").at(-1) ?? stack;
  return new RegExp(`(^|/)${own.replace(/[.]/g, "\\.")}-before-\\d{12}(\\d\\d)?$`).test(name);
}
