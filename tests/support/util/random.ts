/** Returns a seeded generator of pseudorandom numbers in [0, 1) (mulberry32). */
export function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Returns a separate generator, for a consumer whose number of draws depends on timing. */
export function forkRandom(random: () => number): () => number {
  return createRandom(Math.floor(random() * 2 ** 32));
}

/** Picks a random item. */
export function pickRandom<T>(items: readonly T[], random: () => number): T {
  const found = items[Math.floor(random() * items.length)];
  if (found === undefined) throw new Error("Cannot pick from an empty list");
  return found;
}

/** Picks up to `count` distinct random items. */
export function sampleRandom<T>(items: readonly T[], count: number, random: () => number): T[] {
  const remaining = [...items];
  return Array.from({ length: Math.min(count, items.length) }, () => {
    const item = pickRandom(remaining, random);
    remaining.splice(remaining.indexOf(item), 1);
    return item;
  });
}
