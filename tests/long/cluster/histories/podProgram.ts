import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { ContainerRef } from "../../../support/kubernetes/kubectl";
import { eventually } from "../../../support/util/eventually";

/** A line-oriented program that runs in a pod. */
export class PodProgram {
  readonly lines: string[] = [];
  private readonly child: ChildProcessWithoutNullStreams;
  private code: number | null | undefined;

  constructor({ namespace, pod, container = "oned" }: ContainerRef, command: readonly string[]) {
    const exec = ["exec", "-i", "-n", namespace, pod, "-c", container];
    this.child = spawn("kubectl", [...exec, "--", ...command]);
    for (const stream of [this.child.stdout, this.child.stderr]) {
      createInterface(stream).on("line", (line) => this.lines.push(line));
    }
    this.child.on("close", (code) => (this.code = code));
  }

  /** Sends a command and waits for its confirmation. */
  async send(text: string, answer = `done: ${text}`): Promise<void> {
    const known = this.lines.length;
    this.write(text);
    await this.waitForOutput(answer, known);
  }

  write(text: string): void {
    this.child.stdin.write(`${text}\n`);
  }

  /** Waits for an output line that contains `text`. */
  waitForOutput(text: string, after = 0, seconds = 60): Promise<void> {
    const isPrinted = (): Promise<boolean> => {
      const found = this.lines.slice(after).some((line) => line.includes(text));
      if (!found && this.code !== undefined) {
        throw new Error(`The program in the pod has exited: ${this.lines.slice(-5).join("\n")}`);
      }
      return Promise.resolve(found);
    };
    return eventually(`the program in the pod prints "${text}"`, isPrinted, seconds, 50);
  }

  readonly end = (): void => {
    this.child.stdin.end();
    this.child.kill();
  };
}
