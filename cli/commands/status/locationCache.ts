import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as v from "valibot";
import {
  formatKubeContext,
  type KubeContext,
  resolveKubeContext,
} from "../../../components/kubeClient";
import { packageName } from "../../../components/util";
import { KubeApi } from "../../lib/kubernetes/client";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import { writeFileAtomically } from "../../lib/util/atomicWrite";
import { tryOrUndefined } from "../../lib/util/errors";
import { tryParseJson } from "../../lib/util/json";
import { matchShape, maybeString } from "../../lib/util/shape";
import { type Health, readHealth } from "./health";

const statefulSetShape = v.object({
  apiVersion: v.literal("apps/v1"),
  kind: v.literal("StatefulSet"),
  metadata: v.object({ name: v.string(), namespace: v.string(), uid: v.string() }),
});

const cacheShape = v.object({
  settings: v.object({ kubeconfig: maybeString, context: maybeString, cluster: maybeString }),
  directory: v.string(),
  location: v.object({ cluster: v.string(), frontEnds: v.array(statefulSetShape) }),
});

/** Remembers where `status` last found a stack's front-ends. The file holds no credentials. */
export class LocationCache {
  private readonly file: string;

  constructor(
    private readonly stack: string,
    private readonly execOptions: ExecOptions,
  ) {
    const { cwd, env } = execOptions;
    const root = env["XDG_CACHE_HOME"] || join(env["HOME"] ?? homedir(), ".cache");
    const key = JSON.stringify([cwd, stack, env["PULUMI_BACKEND_URL"]]);
    this.file = join(root, packageName, `${createHash("sha256").update(key).digest("hex")}.json`);
  }

  /** Reads the health at the remembered location. Returns undefined unless the same front-ends are still there. */
  async readHealth(): Promise<Health | undefined> {
    const text = tryOrUndefined(() => readFileSync(this.file, "utf8")) ?? "";
    const cached = matchShape(cacheShape, tryParseJson(text));
    if (cached === undefined || cached.location.frontEnds.length === 0) return undefined;
    const { settings, directory: cwd, location } = cached;
    const login = resolveKubeContext(settings, { cwd, env: this.execOptions.env });
    if (formatKubeContext(login) !== location.cluster) return undefined;
    const api = await KubeApi.open(login);
    const health = await readHealth(this.stack, { api, login }, location.frontEnds);
    return isDeepStrictEqual(health.location, location) ? health : undefined;
  }

  /** Remembers a location, unless its kubeconfig is given inline. A failure only slows down the next run. */
  save({ settings = {}, files = [], environment }: KubeContext, { location }: Health): void {
    const isInline = settings.kubeconfig !== undefined && files.length === 0;
    const cached = isInline ? {} : { settings, directory: environment?.cwd, location };
    tryOrUndefined(() => {
      mkdirSync(dirname(this.file), { recursive: true, mode: 0o700 });
      writeFileAtomically(this.file, JSON.stringify(cached));
    });
  }
}
