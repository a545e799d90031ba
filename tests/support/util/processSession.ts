import { runCommand } from "./runCommand";

/** Kills a detached process and everything in its session. Pulumi's plugins have their own process groups. */
export async function killSession(leader: number): Promise<void> {
  // The leader's group goes first, so that the engine can't react to the loss of a plugin.
  process.kill(-leader, "SIGKILL");
  const { code, stderr } = await runCommand("pkill", ["-KILL", "-s", String(leader)]);
  // pkill exits with 1 if no process is left.
  if (code !== 0 && code !== 1) throw new Error(`Failed to kill session ${leader}: ${stderr}`);
}
