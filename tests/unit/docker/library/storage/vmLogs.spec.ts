import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The logs of VMs", () => {
  const scripts = ScriptSandbox.forSuite();
  const formatLine = (vm: number, text: string) =>
    `Wed Dec 30 12:00:00 2026 [VM ${vm}][Z0][VM][I]: ${text}\n`;

  async function run(script: string, input: string, variables = {}): Promise<string> {
    const text = `. $LIBRARY/load storage/vm-logs; grep "$VM_LINE" | spool_vm_lines; ${script}`;
    const { code, stdout, stderr } = await scripts.script(text, input, variables);
    expect(code, stderr).to.equal(0);
    return stdout;
  }

  it("contain only the lines that oned wrote for the VM, whatever a name in them says", async () => {
    const own = formatLine(7, "own");
    const forged = `${formatLine(70, "[VM 7][Z0] $(false)")}Wed Dec 30 12:00:00 2026 [Z0][ReM][D]: [VM 7][Z0]\n`;
    expect(await run("print_vm_log 7; print_vm_log 8", own + forged + own)).to.equal(own + own);
  });

  it("omit a line into which another thread of oned has written", async () => {
    const own = formatLine(7, "own");
    expect(
      await run("print_vm_log 7", own + formatLine(7, formatLine(8, "other").trim())),
    ).to.equal(own);
  });

  it("keep the newest whole lines within 128 KiB", async () => {
    const lines = Array.from({ length: 200 }, (_, number) =>
      formatLine(1, String(number).padEnd(1000, "x")),
    );
    expect(await run("print_vm_log 1", lines.join(""))).to.equal(lines.slice(-62).join(""));
  });

  it("lose no line when storing was interrupted", async () => {
    const script = `mv $VM_LOG_SPOOL{,.batch}; spool_vm_lines <<<'${formatLine(1, "b").trim()}'; store_vm_lines; print_vm_log 1`;
    expect(await run(script, formatLine(1, "a"))).to.equal(formatLine(1, "a") + formatLine(1, "b"));
  });

  it("are deleted, least recently changed first, beyond their total size", async () => {
    const input = [1, 2, 3].map((vm) => formatLine(vm, "x".repeat(4000)).repeat(25)).join("");
    const script = "store_vm_lines; touch -d yesterday $VM_LOGS/2.log; prune_vm_logs; ls $VM_LOGS";
    expect(await run(script, input, { OPENNEBULA_VM_LOGS_BYTES: "280000" })).to.equal(
      "1.log\n3.log\n",
    );
  });
});
