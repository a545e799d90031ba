import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { formatCode, renderGeneratedPage, renderTable } from "./markdown";

type Metric = readonly [name: string, type: string, help: string];

/** Returns the name and help text of every metric in the exporter's Ruby sources. */
export function readMetrics(): Metric[] {
  const directory = join(packageRoot(), "docker", "library", "metrics");
  return readdirSync(directory)
    .filter((file) => file.endsWith(".rb"))
    .flatMap((file) => parseMetrics(file, readFileSync(join(directory, file), "utf8")))
    .map(([name, ...rest]): Metric => [`opennebula_${name}`, ...rest])
    .sort(([first], [second]) => (first < second ? -1 : 1));
}

/** Returns the reference of Prometheus metrics as Markdown. */
export function renderMetricReference(): string {
  const rows = readMetrics().map(([name, type, help]) => [
    formatCode(name),
    type === "counter" ? `${help} (counter)` : help,
  ]);
  return renderGeneratedPage("Metrics reference", [
    "The [Prometheus exporter](../operations/monitoring.md) serves these metrics, which are gauges unless marked. Each has the label `front_end`, in the form `namespace/name`.",
    "",
    ...renderTable(["Metric", "Description"], rows),
  ]);
}

/** Reads `gauge('name', 'help', …)`, and `gauge("prefix_#{key}", …)` with the file's `key: ['help', …]` entries. */
function parseMetrics(file: string, source: string): Metric[] {
  const calls = [...source.matchAll(/\.(gauge|counter)\(\s*(?=(.*\n?.*))/g)];
  return calls.flatMap(([, type = "", call = ""]): Metric[] => {
    const [, name, , help] = /^'(\w+)',\s*(['"])(.+?)\2,/.exec(call) ?? [];
    if (name !== undefined && help !== undefined) return [[name, type, help]];
    const prefix = /^"(\w+)#\{\w+\}",/.exec(call)?.[1];
    const entries = [...source.matchAll(/^ +(\w+): \['([^']+)',/gm)];
    if (prefix === undefined || entries.length === 0) {
      throw new Error(
        `Can't read a gauge in docker/library/metrics/${file}. Write its name and help as string literals.`,
      );
    }
    return entries.map(([, key = "", text = ""]) => [`${prefix}${key}`, type, text]);
  });
}
