import { COLLECTION_STYLE, EVENT_ID, parseEvents, SCALAR_STYLE, type ScalarEvent } from "./jsYaml";

interface Group {
  readonly isMapping: boolean;
  readonly isFlow: boolean;
  /** The next node is a name, not a value. */
  isNameNext: boolean;
  hasMerge: boolean;
}

/** Refuses what Go's YAML, by which Pulumi reads, takes for something else than the parser here. */
export function checkNodes(text: string): void {
  const groups: Group[] = [];
  let place = 0;
  for (const event of parseEvents(text, {})) {
    const group = groups.at(-1);
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) {
      groups.pop();
      continue;
    }
    const isName = group?.isNameNext === true;
    if (event.type === EVENT_ID.SCALAR) {
      place = Math.max(place, event.valueStart);
      const words = wrongNode(text, event, isName, group);
      if (words !== undefined) {
        throw new Error(`Line ${text.slice(0, place).split(/\r\n?|\n/).length} ${words}`);
      }
    }
    if (group?.isMapping === true) group.isNameNext = !isName;
    if (event.type === EVENT_ID.SCALAR || event.type === EVENT_ID.ALIAS) continue;
    const isMapping = event.type === EVENT_ID.MAPPING;
    const isFlow = event.style === COLLECTION_STYLE.FLOW;
    groups.push({ isMapping, isFlow, isNameNext: isMapping, hasMerge: false });
  }
}

function wrongNode(
  text: string,
  { valueStart, valueEnd, style }: ScalarEvent,
  isName: boolean,
  group: Group | undefined,
): string | undefined {
  const value = valueStart < 0 ? "" : text.slice(valueStart, valueEnd);
  const isPlain = style === SCALAR_STYLE.PLAIN;
  if (style === SCALAR_STYLE.DOUBLE_QUOTED && /(^|[^\\])(\\\\)*\\u[dD][89a-fA-F]/.test(value)) {
    return "has a character as two codes, as JSON writes it; type that character itself.";
  }
  if (isPlain && group?.isFlow === true && value.startsWith(":")) {
    if (isName) return "has a name that begins with a colon; leave out that colon.";
    return "has a value that begins with a colon; put it in quotes.";
  }
  if (!isName || group === undefined) return undefined;
  if (value === "<<") {
    if (!isPlain) return "has << in quotes; leave out the quotes.";
    if (group.hasMerge) return "has a second <<; write one for all, such as `<<: [*a, *b]`.";
    group.hasMerge = true;
  }
  if (isPlain && /^(~|null|Null|NULL|)$/.test(value)) {
    return "has a name that YAML takes for no name; put the name in quotes.";
  }
  return value.length > 1000 ? "has a name of over 1,000 characters; shorten it." : undefined;
}
