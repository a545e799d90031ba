import { docker, tryDocker } from "../../support/image/docker";
import { eventually } from "../../support/util/eventually";
import type { CommandResult } from "../../support/util/runCommand";

/** Health checks for services that the image's `healthy` command doesn't cover. */
const checks: Readonly<Record<string, readonly string[]>> = {
  sshd: ["nc", "-z", "127.0.0.1", "22"],
};

const getHealthCheck = (service: string): readonly string[] =>
  checks[service] ?? ["healthy", service];

const retryUntilSuccess = 'until "$@" >/dev/null 2>&1; do sleep 0.3; done';

/** A container that runs an entrypoint command. */
export class RunningContainer {
  constructor(readonly container: string) {}

  async log(): Promise<string> {
    const { stdout, stderr } = await tryDocker(["logs", this.container]);
    return stdout + stderr;
  }

  run(...command: string[]): Promise<CommandResult> {
    return tryDocker(["exec", this.container, ...command]);
  }

  async isHealthy(service: string): Promise<boolean> {
    return (await this.run(...getHealthCheck(service))).code === 0;
  }

  async waitUntilHealthy(service: string): Promise<void> {
    try {
      // Poll inside the container, because `docker exec` is slower than the check. A container restart ends the poll,
      // so retry it.
      const poll = [
        "timeout",
        "180",
        "bash",
        "-c",
        retryUntilSuccess,
        "bash",
        ...getHealthCheck(service),
      ];
      const hasPassed = async (): Promise<boolean> => (await this.run(...poll)).code === 0;
      await eventually(`${service} is healthy`, hasPassed, 180);
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      throw new Error(`${message}\n${await this.log()}`, { cause: error });
    }
  }

  async state(field: string): Promise<string> {
    return (await docker(["inspect", "-f", `{{.State.${field}}}`, this.container])).trim();
  }

  /** Stops the container as a kubelet does, and returns its exit code. */
  async stop(graceSeconds = 60): Promise<number> {
    await docker(["stop", "-t", String(graceSeconds), this.container]);
    return Number(await this.state("ExitCode"));
  }

  async kill(): Promise<void> {
    await docker(["kill", this.container]);
  }
}
