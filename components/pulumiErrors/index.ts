// Adapter for the way in which the Pulumi SDK reports errors. Unlike `pulumiInternals`, it doesn't load the SDK.

/**
 * Makes Pulumi print only the message of an uncaught error, as it does for a `RunError`. The error keeps its class, and
 * the CLI needn't load the SDK.
 */
export function markAsRunError(error: Error): void {
  let { message } = error;
  Object.defineProperties(error, {
    __pulumiRunError: { value: true },
    message: {
      get: () => message,
      // The SDK adds this prefix once for each resource that uses a failed Output.
      set: (text: string) => {
        message = text.replace(/^error serializing property "[^"]*": /, "");
      },
    },
  });
}

/** Lets `handle` take an unhandled rejection from the listeners of the SDK's provider server, by returning true. */
export function interceptRejections(handle: (error: unknown) => boolean): void {
  const listeners = process.listeners("unhandledRejection");
  process.removeAllListeners("unhandledRejection").on("unhandledRejection", (error, promise) => {
    if (handle(error)) return;
    // The server prints the stack, even that of a `RunError`.
    if (error instanceof Error && "__pulumiRunError" in error) error.stack = error.message;
    for (const listener of listeners) listener(error, promise);
  });
}
