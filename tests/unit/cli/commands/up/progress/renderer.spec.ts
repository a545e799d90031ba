import { expect } from "chai";
import { View } from "../../../../../../cli/commands/up/progress/renderer";
import type { Terminal } from "../../../../../../cli/lib/terminal/interactive";
import { begins, ends, fails, says, type Told, urnOf } from "../../../../../support/engineEvents";

const job: Told = { op: "create-replacement", type: "kubernetes:batch/v1:Job", name: "one-start" };
const pods: Told = { op: "update", type: "kubernetes:apps/v1:StatefulSet", name: "one" };
const role: Told = {
  op: "create",
  type: "kubernetes:rbac.authorization.k8s.io/v1:Role",
  name: "r",
};
const secret = (name: string, op: Told["op"] = "create"): Told => {
  return { op, type: "kubernetes:core/v1:Secret", name };
};

describe("an update while it works", () => {
  let time = 0;
  let said: string[];
  let written: string;
  let window: Terminal & { columns: number };

  function viewOn(isTTY: boolean, columns = 80): View {
    [time, said, written] = [0, [], ""];
    const write = (text: string | Uint8Array): boolean => Boolean((written += String(text)));
    const say = (text: string): void => void said.push(text);
    window = { isTTY, write, columns };
    return new View(say, "Works", new Set(), window, () => time);
  }

  /** What a terminal shows in the end. */
  function screen(): string[] {
    const rows: string[] = [];
    for (const part of written.split(/(?<=\n|\[J)/)) {
      const [, up] = /\[(\d+)A.\[J$/.exec(part) ?? [];
      if (up === undefined) rows.push(part.trimEnd());
      else rows.splice(rows.length - Number(up));
    }
    return rows.filter((row) => row !== "");
  }

  it("writes a line into a log for each thing that took long, and one for all that are alike", () => {
    const view = viewOn(false);
    for (const one of [secret("a"), secret("b"), secret("c", "same"), job, pods]) {
      view.hear(begins(one));
    }
    time = 2000;
    for (const one of [secret("a"), secret("b"), secret("c", "same")]) view.hear(ends(one));
    view.look();
    for (const one of [secret("d"), role]) [begins(one), ends(one)].forEach(view.hear);
    view.look();
    time = 18_000;
    view.hear(ends(pods));
    view.look();
    view.hear(fails(job));
    view.close();
    expect(said).to.deep.equal([
      "  created Secret a, b and d; Role r",
      "  updated StatefulSet one, 18 s",
      "  failed: Job one-start, 18 s",
    ]);
    expect(written).to.equal("");
  });

  it("names no namespace twice, and the patches of other people", () => {
    const view = viewOn(false);
    const patch = { op: "create", type: "kubernetes:core/v1:NamespacePatch" } as const;
    const own = { ...patch, name: "one-namespace-exists", frontEnd: "one" };
    const other = { ...patch, name: "team" };
    [begins(own), begins(other), ends(own), ends(other)].forEach(view.hear);
    view.close();
    expect(said).to.deep.equal(["  created Namespace team"]);
  });

  it("says in a log each minute what it waits for, and what that says of itself", () => {
    const view = viewOn(false);
    view.hear(begins(job));
    for (time = 0; time <= 150_000; time += 1000) {
      if (time === 90_000) {
        view.hear(says("info", "preparing kvm1", { urn: urnOf(job), ephemeral: true }));
      }
      view.look();
    }
    expect(said).to.deep.equal([
      "  waits for Job one-start, 1 min",
      "  waits for Job one-start, 2 min: preparing kvm1",
    ]);
  });

  it("moves a few lines on a terminal, which are gone at the end", () => {
    const view = viewOn(true, 34);
    view.hear(begins(job));
    view.hear(begins(pods));
    time = 61_000;
    view.look();
    expect(screen()).to.deep.equal([
      "Works: 1 min 1 s",
      "  Job one-start, 1 min 1 s",
      "  StatefulSet one, 1 min 1 s",
    ]);
    view.hear(ends(pods));
    view.hear(says("info", "waiting for\nkvm1 and kvm2", { urn: urnOf(job), ephemeral: true }));
    view.look();
    expect(screen()).to.deep.equal([
      "Works: 1 min 1 s, 1 done",
      "  Job one-start, 1 min 1 s: wait…",
    ]);
    view.close();
    expect([screen(), said]).to.deep.equal([[], []]);
  });

  it("takes its lines away also from a window that has become narrower", () => {
    const view = viewOn(true, 30);
    view.hear(begins({ ...pods, name: "a-long-name" }));
    view.look();
    window.columns = 20;
    view.close();
    // "  StatefulSet a-long-name, 0…" fills two rows now.
    expect(written).to.match(/\r.\[3A.\[J$/);
  });

  it("takes them away on a terminal that doesn't know its width", () => {
    const view = viewOn(true, 0);
    view.hear(begins(pods));
    view.look();
    view.close();
    expect(written)
      .to.contain("StatefulSet one")
      .and.match(/\r.\[2A.\[J$/);
  });

  it("gives the time of a replacement to its last step, which is no change of its own", () => {
    const view = viewOn(false);
    const former: Told = { ...pods, op: "delete-replaced" };
    view.hear(begins(former));
    time = 60_000;
    view.look();
    view.hear(ends(former));
    view.close();
    expect(said).to.deep.equal(["  waits for former StatefulSet one, 1 min"]);
  });

  it("begins to wait anew for what is deleted at the end of a replacement", () => {
    const view = viewOn(false);
    view.hear(begins(job));
    for (time = 0; time <= 70_000; time += 1000) view.look();
    view.hear(ends(job));
    view.hear(begins({ ...job, op: "delete-replaced" }));
    view.look();
    view.close();
    expect(said).to.deep.equal([
      "  waits for Job one-start, 1 min",
      "  replaced Job one-start, 1 min 11 s",
    ]);
  });
});

describe("what an update has to say", () => {
  const told = (...events: Parameters<View["hear"]>[0][]): string[] => {
    const said: string[] = [];
    const terminal = { isTTY: false, write: () => true };
    const view = new View((text) => void said.push(text), "Works", new Set(), terminal);
    events.forEach(view.hear);
    return said;
  };

  it("is said once, with its resource, without colours and without what nobody needs", () => {
    const urn = urnOf(pods);
    const warning = says("warning", "<{%fg 1%}>slow<{%reset%}>\n", { urn });
    expect(
      told(
        warning,
        warning,
        says("error", "update failed"),
        says("error", "Preview failed: context canceled\n"),
        says("error", 'Resource operation was cancelled for "one-start-1"'),
        says("info", " "),
      ),
    ).to.deep.equal(["Warning: StatefulSet one: slow"]);
  });

  it("has what to do about a provider that is too old", () => {
    const text =
      "resource plugin kubernetes is expected to have version >=4.34.2, but has 4.25.0; the wrong version may be on your path";
    const [said = ""] = told(says("warning", text));
    expect(said).to.contain(
      "Pulumi's provider kubernetes is version 4.25.0, and the program needs 4.34.2",
    );
    expect(said).to.contain("Run pulumi plugin install resource kubernetes 4.34.2");
  });
});
