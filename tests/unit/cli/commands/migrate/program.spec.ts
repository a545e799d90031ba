import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect } from "chai";
import {
  call,
  connect,
  type Program,
  sendScript,
} from "../../../../../cli/commands/migrate/program";
import { openSource } from "../../../../../cli/commands/migrate/source";
import { useTools } from "../../../../support/mocha/tools";

const shell: Program = {
  place: "the server",
  run: async ([, ...command], { stdin, stdout, stderr }) => {
    const child = spawn("sh", command[0] === "-c" ? command : ["-c", ...command]);
    stdin?.pipe(child.stdin.on("error", () => undefined));
    child.stdout.pipe(stdout);
    child.stderr.pipe(stderr);
    await once(child, "close");
    return child.exitCode ?? 1;
  },
};

const readFailure = (run: () => Promise<unknown>) =>
  Promise.resolve()
    .then(run)
    .then(() => "", String);

describe("The programs of a migration", () => {
  useTools("ruby");

  it("talk in both directions", async () => {
    const client = 'echo 20; read -r answer; [ "$answer" = 21 ]';
    expect(
      await readFailure(() =>
        connect([shell, "serve", 'read -r n; echo "$((n + 1))"'], [shell, "pull", client]),
      ),
    ).to.equal("");
  });

  it("end the receiver, and report the cause, if the sender fails", async () => {
    const failure = await readFailure(() =>
      connect([shell, "send", "echo disk full >&2; exit 1"], [shell, "receive", "cat; exit 2"]),
    );
    expect(failure).to.contain("`send` failed on the server: disk full");
  });

  it("don't block the sender if the receiver fails", async () => {
    const failure = await readFailure(() =>
      connect([shell, "send", "head -c 9000000 /dev/zero"], [shell, "receive", "exit 2"]),
    );
    expect(failure).to.contain("`receive` failed on the server: exit code 2");
  });

  it("return the result or the exit code of a script that was sent", async () => {
    const script = `puts '{"done": true}'; exit Integer(ARGV[0])`;
    const program = sendScript(shell, script);
    expect(await call(program, "0")).to.deep.equal({ done: true });
    expect(await readFailure(() => call(program, "3"))).to.contain("exit code 3");
  });

  it("can't fill the memory", async () => {
    expect(
      await readFailure(() => call(shell, "inspect", "head -c 70000000 /dev/zero")),
    ).to.contain("more than 64 MiB");
  });

  it("don't pass an address from the source to ssh as an option", async () => {
    const source = await openSource("root@one.example.net", { cwd: ".", env: {} });
    expect(() => source.openPeer("-oProxyCommand=x")).to.throw("isn't the address of a server");
  });
});
