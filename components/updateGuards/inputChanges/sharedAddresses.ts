import { isIP } from "node:net";
import { getArray, getString, getValue } from "../../util";
import { type HookInputs, isSameAt } from "../../validation";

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
  const annotations = Object.keys(getValue(inputs, "expose", "annotations") ?? {});
  const exposed = [
    ...getArray(inputs, "expose", "externalIPs"),
    ...annotations.flatMap((key) => getString(inputs, "expose", "annotations", key)?.split(",")),
  ];
  const url = getString(inputs, "onegateEndpoint") ?? "";
  const candidates: (readonly [string, unknown[]])[] = [
    ["expose", isSameAt(["expose"], inputs, inputs) ? exposed : []],
    ...["hostname", "monitorAddress", "tproxy.onegateRemoteAddr"].map(
      (path) => [path, [getValue(inputs, ...path.split("."))]] satisfies [string, unknown[]],
    ),
    ["onegateEndpoint", URL.canParse(url) ? [new URL(url).hostname.replace(/[[\]]/g, "")] : []],
    ...getArray(inputs, "tproxy", "entries").map(
      (entry) =>
        [
          `tproxy.entries (port ${JSON.stringify(getValue(entry, "servicePort"))})`,
          [getValue(entry, "remoteAddr")],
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
