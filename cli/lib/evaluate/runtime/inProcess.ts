import type * as pulumi from "@pulumi/pulumi";
import { Plugin } from "../monitor/componentPlugin";
import { answersOf } from "../monitor/handlers";
import type { Monitor } from "../monitor/mockMonitor";
import { Transforms } from "../monitor/transforms";

/** Runs a program in this process, with the monitor in the place of the engine's. */
export async function runInProcess(
  program: () => unknown,
  sdk: typeof pulumi,
  monitor: Monitor,
): Promise<void> {
  const { project, stack } = monitor.site;
  sdk.runtime.setMockOptions(clientOf(monitor), project.name, stack, true, "organization");
  const noting = (texts: string[]) => (text: string) => Promise.resolve(void texts.push(text));
  // Debug and info messages aren't shown.
  const silent = (): Promise<void> => Promise.resolve();
  const [warn, error] = [noting(monitor.warnings), noting(monitor.errors)];
  Object.assign(sdk.log, { debug: silent, info: silent, warn, error });
  await sdk.runtime.runInPulumiStack(async () => {
    const exported = await program();
    return typeof exported === "function" ? (exported as () => unknown)() : exported;
  });
}

/** The client that the SDK gets instead of a connection to the engine. */
function clientOf(monitor: Monitor): object {
  const address = async (): Promise<string> => {
    const { serve } = await import("../monitor/server.js");
    return (await serve(monitor)).address;
  };
  const plugin = new Plugin(monitor.site, address);
  return { ...answersOf(monitor, plugin, new Transforms(monitor)), close: () => undefined };
}
