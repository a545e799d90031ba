import { getString } from "../util";

/** A Kubernetes Event. */
export interface ObjectEvent {
  /** Kind of the object that the event is about. */
  readonly kind: string;
  /** Name of the object that the event is about. */
  readonly name: string;
  readonly reason: string;
  readonly message: string;
  /** Time of the latest occurrence, in milliseconds since the epoch. */
  readonly time: number;
}

// The two Events APIs record the time in different fields.
const timePaths = [["series", "lastObservedTime"], ["lastTimestamp"], ["eventTime"]];

/** Parses the items of an EventList, and sorts them by their latest occurrence, the oldest first. */
export function parseEvents(items: readonly unknown[]): ObjectEvent[] {
  const events = items.map((item) => ({
    kind: getString(item, "involvedObject", "kind") ?? "",
    name: getString(item, "involvedObject", "name") ?? "",
    reason: getString(item, "reason") ?? "",
    message: getString(item, "message") ?? "",
    time: Date.parse(timePaths.map((path) => getString(item, ...path)).find(Boolean) ?? "") || 0,
  }));
  return events.sort((a, b) => a.time - b.time);
}
