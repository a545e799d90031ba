import { join } from "node:path";
import { expect } from "chai";
import * as fc from "fast-check";
import { selectAppliance } from "../../../../../../cli/commands/quickstart/vm/appliance";
import { OneClient } from "../../../../../../cli/commands/quickstart/vm/client";
import {
  ensureFirstVm,
  type VmOptions,
} from "../../../../../../cli/commands/quickstart/vm/firstVm";
import { InvalidXml, parseXml } from "../../../../../../cli/commands/quickstart/vm/xml";
import { FakeOneCommands, readText } from "../../../../../support/cli/fakeOneCommands";
import { useTools } from "../../../../../support/mocha/tools";
import { runForOutput } from "../../../../../support/util/runCommand";
import { createTempDir } from "../../../../../support/util/tempDir";

const key = "ssh-ed25519 AAAAuser";

function start(one: FakeOneCommands, options: Partial<VmOptions> = {}) {
  return ensureFirstVm(one.client, {
    architecture: "x86_64",
    driver: "kvm",
    publicKeys: [key],
    upload: undefined,
    network: {
      bridge: "virbr0",
      gateway: "192.168.122.1",
    },
    ...options,
  });
}

const listAppliances = (one: FakeOneCommands) =>
  one.all("image").map((image) => readText(image, "TEMPLATE/FROM_APP_NAME"));

describe("the first VM of quickstart", () => {
  useTools("bash");

  for (const [architecture, name] of [
    ["x86_64", "Alpine Linux 3.24"],
    ["aarch64", "Alpine Linux 3.24 (aarch64)"],
  ] as const) {
    it(`is ${name} on ${architecture}, with the user's key and autostart`, async () => {
      const one = new FakeOneCommands(architecture);
      const vm = await start(one, { architecture });
      expect(vm).to.include({
        address: "192.168.122.100",
        needsRestart: false,
      });
      expect(listAppliances(one)).to.deep.equal([name]);
      expect(readText(one.all("vm")[0], "TEMPLATE/CONTEXT/SSH_PUBLIC_KEY")).to.equal(key);
      expect(readText(one.all("vm")[0], "USER_TEMPLATE/AUTOSTART")).to.equal("yes");
      expect(readText(one.all("hook")[0], "TEMPLATE/COMMAND")).to.equal("autostart/vm");
      one.changes.length = 0;
      expect(await start(one, { architecture })).to.deep.equal(vm);
      expect(one.changes).to.deep.equal([]);
    });
  }

  it("is the newest release, and never another user's or a disabled appliance", async () => {
    const one = new FakeOneCommands();
    one.add("marketapp", { NAME: "Alpine Linux 3.9", STATE: "1" });
    one.add("marketapp", { NAME: "Alpine Linux 9.0", STATE: "1", UID: "5" });
    one.add("marketapp", { NAME: "Alpine Linux 8.0", STATE: "4" });
    one.add("marketapp", {
      NAME: "Alpine Linux 7.0",
      STATE: "1",
      TEMPLATE: { ARCHITECTURE: "aarch64" },
    });
    one.all("marketapp").reverse();
    const app = selectAppliance(await one.client.list("marketapp"), "x86_64");
    expect(app?.text("NAME")).to.equal("Alpine Linux 3.24");
  });

  it("replaces the pending ARM VM that an earlier run left on x86", async () => {
    const one = new FakeOneCommands();
    one.export("Alpine Linux 3.24 (aarch64)", "alpine");
    one.instantiate("alpine", "first");
    await start(one);
    expect(listAppliances(one)).to.deep.equal(["Alpine Linux 3.24"]);
    expect(one.all("vm").map((vm) => vm["STATE"])).to.deep.equal(["6", "3"]);
    expect(one.all("template")).to.have.length(1);
  });

  for (const [name, fields] of [
    ["second", {}],
    ["first", { HISTORY_RECORDS: { HISTORY: { SEQ: "0" } } }],
  ] as const) {
    it(`keeps a wrong image whose VM ${name === "first" ? "has run" : "is the user's"}`, async () => {
      const one = new FakeOneCommands();
      one.export("Alpine Linux 3.24 (aarch64)", "alpine");
      Object.assign(one.instantiate("alpine", name), fields);
      expect(await start(one).catch(String)).to.match(/is for aarch64, but this host is x86_64/);
      expect(one.changes.join()).not.to.match(/delete|terminate/);
    });
  }

  it("reports why it doesn't boot, and keeps its disks when it is started again", async () => {
    const one = new FakeOneCommands();
    one.bootError = "cannot allocate memory";
    expect(await start(one).catch(String)).to.contain("doesn't start: cannot allocate memory");
    one.bootError = "";
    one.changes.length = 0;
    await start(one);
    expect(one.changes).to.deep.equal([
      `onevm recover --retry ${readText(one.all("vm")[0], "ID")}`,
    ]);
  });

  it("downloads the image again after a failed download", async () => {
    const one = new FakeOneCommands();
    one.imageState = "5";
    expect(await start(one).catch(String)).to.contain("the download failed");
    one.imageState = "1";
    await start(one);
    expect(one.all("image").map((image) => image["STATE"])).to.deep.equal(["1"]);
  });

  it("refreshes an empty marketplace, and reports a missing appliance", async () => {
    const one = new FakeOneCommands();
    one.all("marketapp").length = 0;
    expect(await start(one).catch(String)).to.match(/no Alpine Linux for x86_64.*--disk/);
    one.add("market", { MARKET_MAD: "one", STATE: "0" });
    expect(await start(one)).to.include({ isAppliance: true });
  });

  it("uploads the user's disk once, and ignores another user's objects with the same names", async () => {
    const one = new FakeOneCommands();
    for (const [kind, NAME] of [
      ["vm", "first"],
      ["image", "disk"],
      ["template", "disk"],
      ["vnet", "private"],
    ] as const) {
      one.add(kind, { NAME, UID: "5" });
    }
    const paths: string[] = [];
    const upload = (path: string) => Promise.resolve(void paths.push(path));
    await start(one, { upload });
    expect(await start(one, { upload })).to.include({
      isAppliance: false,
    });
    expect(paths).to.have.length(1);
    expect(readText(one.all("vm")[1], "TEMPLATE/CONTEXT/SSH_PUBLIC_KEY")).to.equal(key);
  });

  it("passes a template to a command as a file, without shell expansion", async () => {
    const api = {
      output: (_: unknown, __: string, [command = "", ...args]: readonly string[]) =>
        runForOutput(command, args),
    };
    const target = join(createTempDir(), "copy");
    const one = new OneClient(api, { apiVersion: "v1", kind: "Pod", name: "quick-0" });
    await one.runWithTemplate(["sh", "-c", 'cat "$1" >"$0"', target], {
      A: '"$(id)"',
      B: { C: "$USER[X]" },
    });
    expect(await runForOutput("cat", [target])).to.equal('A="\\"$(id)\\""\nB=[C="$USER[X]"]\n');
  });
});

describe("the XML parser of quickstart", () => {
  it("reads any text in CDATA or with entities", async () => {
    const escape = (text: string) =>
      text.replaceAll("&", "&amp;").replaceAll("<", "&#60;").replaceAll(">", "&#x3E;");
    const property = fc.property(fc.string(), (text) => {
      fc.pre(!text.includes("]]>"));
      const xml = `<?xml version="1.0"?>\n<VM><E/><A><![CDATA[${text}]]></A><B>${escape(text)}</B></VM>\n`;
      expect(parseXml(xml, "VM").children.map(({ content }) => content)).to.deep.equal([
        "",
        text,
        text,
      ]);
    });
    await fc.assert(property, { seed: 1 });
  });

  it("rejects every truncated document", () => {
    const xml = "<VM_POOL><VM><NAME><![CDATA[</NAME></VM></VM_POOL>]]></NAME></VM></VM_POOL>";
    for (let length = 0; length < xml.length; length++) {
      expect(() => parseXml(xml.slice(0, length), "VM_POOL"), String(length)).to.throw(InvalidXml);
    }
  });
});
