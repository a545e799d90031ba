import { type ChildProcess, spawn } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { expect } from "chai";
import {
  buildEngineEnv,
  useEngineProject,
  type EngineProject,
} from "../../support/engine/engineProject";
import { recordResourceChanges } from "../../support/engine/resourceChanges";
import { eventually } from "../../support/util/eventually";
import { killSession } from "../../support/util/processSession";
import { runCommand } from "../../support/util/runCommand";

const namespace = "interruption-test";

/** The resources during whose creation an update is killed. */
const killPoints = [
  `StatefulSet ${namespace}`,
  `Service ${namespace}`,
  `Job ${namespace}-hypervisors`,
  `Secret ${namespace}-credentials`,
  `PersistentVolumeClaimPatch ${namespace}-data`,
];

interface UpdateResult {
  readonly code: number | null;
  readonly output: string;
}

/** A `pulumi up` in a separate session, so that it can be killed with all its children. */
class Update {
  private output = "";
  private readonly state: string;
  private readonly child: ChildProcess;
  private readonly exitCode: Promise<number | null>;

  constructor(project: EngineProject) {
    this.state = project.stateFile;
    const args = ["up", "--yes", "--skip-preview", "--non-interactive", "--color", "never"];
    this.child = spawn("pulumi", [...args, "--stack", project.stack.name], {
      cwd: project.directory,
      detached: true,
      env: {
        ...process.env,
        ...buildEngineEnv(project.directory),
      },
      stdio: ["ignore", "pipe", "pipe"],
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on("data", (data: Buffer) => (this.output += data.toString()));
    }
    this.exitCode = new Promise((resolve) => this.child.on("close", resolve));
  }

  /** Lists the pending operations in the state, such as "Service one". */
  private listPending(): string[] {
    const state = readCheckpoint(this.state);
    return (state?.latest?.pending_operations ?? []).map(({ resource }) => {
      const [type = "", name = ""] = resource.urn.split("::").slice(-2);
      return `${type.split(":").at(-1) ?? ""} ${name}`;
    });
  }

  /**
   * Kills the update at the first kill point that isn't in `known`. Returns that resource, or undefined if the
   * update finished.
   */
  async killAtNextResource(known: ReadonlySet<string>): Promise<string | undefined> {
    let found: string | undefined;
    const isCreatingOrDone = (): Promise<boolean> => {
      found = this.listPending().find(
        (resource) => killPoints.includes(resource) && !known.has(resource),
      );
      return Promise.resolve(found !== undefined || this.child.exitCode !== null);
    };
    await eventually("the update creates a resource or exits", isCreatingOrDone, 600, 5);
    if (found !== undefined && this.child.pid !== undefined) {
      await killSession(this.child.pid);
    }
    await this.exitCode;
    // The local backend doesn't write atomically. If the state file is truncated, use the backend's backup of it.
    if (readCheckpoint(this.state) === undefined) copyFileSync(`${this.state}.bak`, this.state);
    return found;
  }

  async waitForExit(): Promise<UpdateResult> {
    return { code: await this.exitCode, output: this.output };
  }
}

interface Checkpoint {
  readonly latest?: { readonly pending_operations?: { readonly resource: { urn: string } }[] };
}

/** Reads a state file. Returns undefined if it is being written or was truncated. */
function readCheckpoint(file: string): Checkpoint | undefined {
  try {
    return (JSON.parse(readFileSync(file, "utf8")) as { checkpoint: Checkpoint }).checkpoint;
  } catch {
    return undefined;
  }
}

describe("`pulumi up` that is killed while it creates resources", () => {
  const engine = useEngineProject(namespace, {
    "hypervisors[0].name": "kvm1",
    "enrolment.onFailure": "warn",
    "enrolment.timeoutSeconds": "10",
  });
  const killedAt = new Set<string>();
  const adopted: string[] = [];

  after(() => engine.project.stack.cancel().catch(() => undefined));

  /** Runs the command that a failed update advises, limited to the object that exists already. */
  async function adopt(output: string): Promise<boolean> {
    const [, urn = ""] = /resource "(urn:[^"]+)" was not successfully created/.exec(output) ?? [];
    if (urn === "" || adopted.includes(urn)) return false;
    expect(output).to.contain("npx opennebula-kubernetes up");
    const { directory, stack } = engine.project;
    const args = ["bin/cli/main.js", "up", "--yes", "--stack", stack.name, "--target", urn];
    const env = { ...process.env, ...buildEngineEnv(directory) };
    const { code, stdout, stderr } = await runCommand("node", args, {
      cwd: directory,
      env,
      seconds: 600,
    });
    expect(code, stdout + stderr).to.equal(0);
    adopted.push(urn);
    return true;
  }

  it("resumes, or prints the command that resumes it", async function () {
    this.timeout(1_800_000);
    for (;;) {
      const current = new Update(engine.project);
      const found = await current.killAtNextResource(killedAt);
      if (found !== undefined) {
        killedAt.add(found);
        await engine.project.stack.cancel();
        continue;
      }
      const { code, output } = await current.waitForExit();
      if (code === 0) break;
      expect(await adopt(output), output).to.equal(true);
    }
    expect([...killedAt]).to.have.members(killPoints);
  });

  it("ends with a front-end that the next `up` doesn't change", async () => {
    expect(
      await recordResourceChanges((options) => engine.project.stack.up(options)),
    ).to.deep.equal([]);
  });
});
