/** The answer of some work. While it lasts, `tell` gets its seconds, every twenty of them. */
export async function telling<T>(work: Promise<T>, tell: (seconds: number) => void): Promise<T> {
  const begun = performance.now();
  const timer = setInterval(() => {
    tell(Math.round((performance.now() - begun) / 1000));
  }, 20_000);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
