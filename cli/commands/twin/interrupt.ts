import { once } from "node:events";

/** The user of the command. */
export interface User {
  /** Tells what goes on. */
  readonly say: (text: string) => void;
  /** Aborted when the user interrupts the command. */
  readonly signal: AbortSignal;
}

class Interruption extends Error {
  override readonly message = "Interrupted; the copy is deleted.";
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Works until the end, or until the user interrupts it. Signals after the first one change nothing: npm repeats those of
 * the terminal, and the copy is being deleted then.
 */
export async function attended<T>(say: User["say"], work: (user: User) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const abort = (): void => {
    stop.abort(new Interruption());
  };
  for (const one of signals) process.on(one, abort);
  try {
    return await work({ say, signal: stop.signal });
  } finally {
    for (const one of signals) process.off(one, abort);
  }
}

/** Waits until the user interrupts the command. */
export async function interrupted({ signal }: User): Promise<void> {
  if (!signal.aborted) await once(signal, "abort");
}

/** The result of a task that nobody can stop, unless the user interrupts it. */
export function unlessInterrupted<T>(task: Promise<T>, user: User): Promise<T> {
  const interruption = interrupted(user).then(() => {
    throw new Interruption();
  });
  return Promise.race([task, interruption]);
}
