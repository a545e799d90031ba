import * as xml from "@rgrove/parse-xml";
import { tryOrUndefined } from "../../../lib/util/errors";

/** An element of the XML that OpenNebula's commands print. */
export class XmlElement {
  readonly name: string;
  readonly content: string;
  readonly children: readonly XmlElement[];

  constructor({ name, text, children }: xml.XmlElement) {
    this.name = name;
    this.content = text;
    this.children = children.flatMap((child) =>
      child instanceof xml.XmlElement ? new XmlElement(child) : [],
    );
  }

  /** Returns the elements at a path of child names, such as "TEMPLATE/NIC". */
  findAll(path: string): XmlElement[] {
    return path
      .split("/")
      .reduce<XmlElement[]>(
        (parents, name) =>
          parents.flatMap(({ children }) => children.filter((child) => child.name === name)),
        [this],
      );
  }

  /** Returns the text of the first element at a path, or "" if there is none. */
  text(path: string): string {
    return this.findAll(path)[0]?.content.trim() ?? "";
  }
}

/** The text is not a complete XML document with the expected root element. */
export class InvalidXml extends Error {}

/** Parses a document whose root element is named `root`. Throws `InvalidXml` otherwise, also if the text is truncated. */
export function parseXml(text: string, root: string): XmlElement {
  const element = tryOrUndefined(() => xml.parseXml(text).root);
  if (element?.name === root) return new XmlElement(element);
  throw new InvalidXml(`expected <${root}>, got ${JSON.stringify(text.slice(0, 80))}`);
}
