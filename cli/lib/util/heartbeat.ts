/** Awaits `promise`, calling `onTick` with the elapsed seconds every 20 seconds until it settles. */
export async function withHeartbeat<T>(
  promise: Promise<T>,
  onTick: (seconds: number) => void,
): Promise<T> {
  const startedAt = performance.now();
  const timer = setInterval(() => {
    onTick(Math.round((performance.now() - startedAt) / 1000));
  }, 20_000);
  try {
    return await promise;
  } finally {
    clearInterval(timer);
  }
}
