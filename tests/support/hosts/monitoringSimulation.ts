import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { ContainerRef } from "../kubernetes/kubectl";
import type { ExternalHost } from "./externalHost";

/** Follows a pod's log for the monitor daemon's reports of messages from unknown hosts. */
export class MonitorLog {
  /** Sequence numbers of the received messages. The simulation sends them in place of the host ID. */
  readonly numbers = new Set<number>();
  private readonly child: ChildProcessByStdio<null, Readable, null>;

  constructor({ namespace, pod, container = "oned" }: ContainerRef) {
    const args = ["logs", "--follow", "-n", namespace, pod, "-c", container];
    this.child = spawn("kubectl", args, { stdio: ["ignore", "pipe", "ignore"] });
    createInterface(this.child.stdout).on("line", (line) => {
      const number = /unknown host (\d+)/.exec(line)?.[1];
      if (number !== undefined) this.numbers.add(Number(number));
    });
  }

  stop(): void {
    this.child.kill();
  }
}

/** A message that a simulated hypervisor sent. */
export interface SentMessage {
  readonly number: number;
  readonly host: number;
  readonly type: string;
  /** The send time in epoch milliseconds. */
  readonly time: number;
}

export interface SimulationSettings {
  readonly address: string;
  readonly port?: number;
  readonly hosts: number;
  readonly seconds: number;
  /** The message rate as a multiple of OpenNebula's default. Default: 1. */
  readonly factor?: number;
  /** The first sequence number. Concurrent simulations need disjoint ranges. */
  readonly firstNumber?: number;
  /**
   * If true, messages carry host IDs from 0 upward, so OpenNebula stores them. Otherwise all hosts are unknown to it.
   */
  readonly areHosts?: boolean;
}

/** The default first sequence number: above any real host ID, but within the range that OpenNebula parses. */
export const firstSequenceNumber = 1_000_000_000;

/** Simulated hypervisors that send monitoring messages from a host outside the cluster. */
export class MonitoringSimulation {
  readonly sent: SentMessage[] = [];
  /** Sequence numbers of the messages whose TCP connection failed. */
  readonly refused = new Set<number>();
  /** Settles when all messages have been sent. */
  readonly finished: Promise<void>;

  constructor(host: ExternalHost, settings: SimulationSettings) {
    const defaults = { port: 4124, factor: 1, firstNumber: firstSequenceNumber, areHosts: false };
    const resolved: Required<SimulationSettings> = { ...defaults, ...settings };
    this.finished = host.runProgram("simulate", [JSON.stringify(resolved)], (line) => {
      this.recordLine(line);
    });
  }

  /** Counts the sent datagrams, and those that appear in none of the logs. */
  countDatagrams(logs: readonly MonitorLog[]): { readonly sent: number; readonly lost: number } {
    // VM state messages use TCP.
    const sent = this.sent.filter(({ type }) => type !== "STATE_VM");
    const lost = sent.filter(({ number }) => !logs.some(({ numbers }) => numbers.has(number)));
    return { sent: sent.length, lost: lost.length };
  }

  private recordLine(line: string): void {
    const [number = "", host = "", type = "", time = ""] = line.split(" ");
    if (host === "failed") this.refused.add(Number(number));
    else this.sent.push({ number: Number(number), host: Number(host), type, time: Number(time) });
  }
}
