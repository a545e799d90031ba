import { COLLECTION_STYLE, EVENT_ID, parseEvents, SCALAR_STYLE, type ScalarEvent } from "./jsYaml";

interface Collection {
  readonly isMapping: boolean;
  readonly isFlow: boolean;
  /** True if the next node is a key rather than a value. */
  isKeyNext: boolean;
  hasMerge: boolean;
}

/** Rejects nodes that Go's YAML parser, which Pulumi uses, reads differently from js-yaml. */
export function checkGoYamlCompatibility(text: string): void {
  const collections: Collection[] = [];
  let offset = 0;
  for (const event of parseEvents(text, {})) {
    const parent = collections.at(-1);
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) {
      collections.pop();
      continue;
    }
    const isKey = parent?.isKeyNext === true;
    if (event.type === EVENT_ID.SCALAR) {
      offset = Math.max(offset, event.valueStart);
      const problem = checkScalar(text, event, isKey, parent);
      if (problem !== undefined) {
        throw new Error(`Line ${text.slice(0, offset).split(/\r\n?|\n/).length} ${problem}`);
      }
    }
    if (parent?.isMapping === true) parent.isKeyNext = !isKey;
    if (event.type === EVENT_ID.SCALAR || event.type === EVENT_ID.ALIAS) continue;
    const isMapping = event.type === EVENT_ID.MAPPING;
    const isFlow = event.style === COLLECTION_STYLE.FLOW;
    collections.push({ isMapping, isFlow, isKeyNext: isMapping, hasMerge: false });
  }
}

function checkScalar(
  text: string,
  { valueStart, valueEnd, style }: ScalarEvent,
  isKey: boolean,
  parent: Collection | undefined,
): string | undefined {
  const value = valueStart < 0 ? "" : text.slice(valueStart, valueEnd);
  const isPlain = style === SCALAR_STYLE.PLAIN;
  if (style === SCALAR_STYLE.DOUBLE_QUOTED && /(^|[^\\])(\\\\)*\\u[dD][89a-fA-F]/.test(value)) {
    return "has a character escaped as a surrogate pair, as in JSON. Type the character itself.";
  }
  if (isPlain && parent?.isFlow === true && value.startsWith(":")) {
    if (isKey) return "has a key that begins with a colon. Remove the colon.";
    return "has a value that begins with a colon. Put it in quotes.";
  }
  if (!isKey || parent === undefined) return undefined;
  if (value === "<<") {
    if (!isPlain) return "has << in quotes. Remove the quotes.";
    if (parent.hasMerge) return "has a second <<. Combine them, such as `<<: [*a, *b]`.";
    parent.hasMerge = true;
  }
  if (isPlain && /^(~|null|Null|NULL|)$/.test(value)) {
    return "has a key that YAML reads as null. Put the key in quotes.";
  }
  return value.length > 1000 ? "has a key of over 1,000 characters. Shorten it." : undefined;
}
