import { isIP } from "node:net";
import type { ProxiedService } from "../../network";
import { getArray, getString, getValue } from "../../util";
import { type HookInputs } from "../../validation";
import { getInput, isSameInput } from "./inputPath";

/** Returns a warning if inputs that had the same IP address get different ones, as when a move omits one of them. */
export function checkSharedAddresses({ oldInputs, newInputs }: HookInputs): string | undefined {
  const [before, after] = [listAddresses(oldInputs), listAddresses(newInputs)];
  const agree = (addresses: typeof before, first: string, second: string): boolean =>
    addresses.get(first)?.some((address) => addresses.get(second)?.includes(address)) === true;
  const inputs = [...after.keys()];
  for (const input of inputs.filter(
    (name) => before.get(name)?.join() !== after.get(name)?.join(),
  )) {
    const others = inputs.filter(
      (other) => other !== input && agree(before, input, other) && !agree(after, input, other),
    );
    if (others.length === 0) continue;
    // The addresses themselves may be secret.
    return `${input}: no longer has the same IP address as \`${others.join("`, `")}\`. Hosts or VMs lose the front-end unless each address leads to it. Change them together.`;
  }
  return undefined;
}

/** Returns the IP addresses in each input that can name the front-end. Omits DNS names and unknown values. */
function listAddresses(inputs: unknown): Map<string, string[]> {
  const annotations = Object.values(getInput(inputs, "expose.annotations") ?? {});
  const exposed = [
    ...getArray(getInput(inputs, "expose.externalIPs")),
    ...annotations.flatMap((value) => getString(value)?.split(",")),
  ];
  const url = getString(getInput(inputs, "onegateEndpoint")) ?? "";
  const candidates: (readonly [string, unknown[]])[] = [
    ["expose", isSameInput("expose", inputs, inputs) ? exposed : []],
    ...(["hostname", "monitorAddress", "tproxy.onegateRemoteAddr"] as const).map(
      (path) => [path, [getInput(inputs, path)]] satisfies [string, unknown[]],
    ),
    ["onegateEndpoint", URL.canParse(url) ? [new URL(url).hostname.replace(/[[\]]/g, "")] : []],
    ...getArray(getInput(inputs, "tproxy.entries")).map(
      (entry) =>
        [
          `tproxy.entries (port ${JSON.stringify(getEntryField(entry, "servicePort"))})`,
          [getEntryField(entry, "remoteAddr")],
        ] satisfies [string, unknown[]],
    ),
  ];
  return new Map(
    candidates.flatMap(([input, values]) => {
      const addresses = values.flatMap((value) =>
        typeof value === "string" && isIP(value.trim()) !== 0 ? value.trim() : [],
      );
      return addresses.length === 0 ? [] : [[input, addresses] as const];
    }),
  );
}

function getEntryField(entry: unknown, key: keyof ProxiedService): unknown {
  return getValue(entry, key);
}
