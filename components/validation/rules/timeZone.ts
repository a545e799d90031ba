import { tryOrUndefined } from "../../util";
import type { Rule } from "../problems";

/** Checks an IANA time zone. The names are case-sensitive, because the daemons and Kubernetes look them up as files. */
export const timeZoneRule: Rule<string> = (value) => {
  const known = resolveTimeZoneName(value);
  if (known === undefined) {
    return 'is not a time zone. Use an IANA name such as "Europe/Berlin" or "America/New_York".';
  }
  const mayBeCorrectCase = known === value || known.toLowerCase() !== value.toLowerCase();
  return mayBeCorrectCase && /^[A-Z]/.test(value) && !/\/[a-z]/.test(value)
    ? undefined
    : `has incorrect capitalization. Use ${mayBeCorrectCase ? 'the form "Europe/Berlin"' : JSON.stringify(known)}.`;
};

// The only three-letter zones that Kubernetes and libc know. ICU accepts more, such as PST.
const shortNames = "CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET".split(" ");

/** Returns ICU's canonical name for a time zone, or undefined for an unknown zone or a UTC offset. */
function resolveTimeZoneName(name: string): string | undefined {
  const isIcuOnly = name.length === 3 && !shortNames.includes(name.toUpperCase());
  if (!/^[A-Za-z]/.test(name) || isIcuOnly) return undefined;
  const format = tryOrUndefined(() => new Intl.DateTimeFormat("en", { timeZone: name }));
  return format?.resolvedOptions().timeZone;
}
