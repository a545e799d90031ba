/**
 * Polls until `check` returns true, and throws with `description` on timeout. A slow check lengthens the pause, so that
 * polling doesn't starve the awaited process on a busy machine.
 */
export async function eventually(
  description: string,
  check: () => Promise<boolean>,
  seconds = 60,
  pauseMs = 300,
): Promise<void> {
  const deadline = Date.now() + seconds * 1000;
  for (let start = Date.now(); !(await check()); start = Date.now()) {
    if (Date.now() > deadline) {
      throw new Error(`Timed out after ${seconds} s waiting until ${description}`);
    }
    const backoffMs = Math.min(2 * (Date.now() - start), 2000);
    await new Promise((resolve) => setTimeout(resolve, Math.max(pauseMs, backoffMs)));
  }
}
