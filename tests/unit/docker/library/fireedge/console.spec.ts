import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";
import { createTempDir, TempDir } from "../../../../support/util/tempDir";

/** Calls functions of one of the guard's files in a new process, and returns each result or error message. */
function evaluate(
  file: string,
  key: string,
  ...calls: (readonly [name: string, ...args: unknown[]])[]
): unknown[] {
  const home = new TempDir(createTempDir());
  home.write(".one/fireedge_key", key);
  const program = `const functions = require(process.argv[1]);
    console.log(JSON.stringify(JSON.parse(process.argv[2]).map(([name, ...args]) => {
      try { return functions[name](...args.map((arg) => arg?.query ? new URLSearchParams(arg.query) : arg)); } catch (error) { return error.message; }
    })));`;
  const args = [
    "-e",
    program,
    join(projectRoot, "docker/library/fireedge", file),
    JSON.stringify(calls),
  ];
  const env = { ...process.env, HOME: home.path };
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", env })) as unknown[];
}

describe("A sealed console token", () => {
  it("opens only unaltered, with its key and for its purpose", () => {
    const value = { vmId: 7 };
    const token = String(evaluate("seal.js", "key", ["seal", "console", value])[0]);
    const altered = Array.from(
      token,
      (digit, index) =>
        token.slice(0, index) + (digit === "0" ? "1" : "0") + token.slice(index + 1),
    );
    const calls = [token, ...altered, token.slice(0, 40), ""].map(
      (text) => ["unseal", "console", text] as const,
    );
    const [opened, ...others] = evaluate("seal.js", "key", ...calls, ["unseal", "session", token]);
    expect(opened).to.deep.equal(value);
    for (const result of [
      ...others,
      ...evaluate("seal.js", "other", ["unseal", "console", token]),
    ]) {
      expect(result).to.be.a("string");
    }
  });
});

describe("guacd's parameters", () => {
  const build = (type: string, ...templates: object[]) =>
    evaluate(
      "console_parameters.js",
      "",
      ...templates.map((TEMPLATE) => ["buildParameters", type, { TEMPLATE }, {}] as const),
    );

  it("come from an allow-list, whatever the VM's template contains", () => {
    const NIC = {
      IP: "192.0.2.1",
      RDP: "yes",
      RDP_ENABLE_THEMING: "YES",
      RDP_ENABLE_DRIVE: "YES",
      RDP_DRIVE_PATH: "/",
    };
    expect(build("rdp", { NIC })).to.deep.equal([
      {
        hostname: "192.0.2.1",
        "enable-theming": "true",
      },
    ]);
    expect(
      build("vnc", { GRAPHICS: { PASSWD: "a", LISTEN: "192.0.2.1", PORT: "22" } }),
    ).to.deep.equal([{ password: "a" }]);
    expect(build("constructor", {})[0]).to.contain("console type");
  });

  it("name no host name, and no address of the pod or its node", () => {
    const addresses = [
      "localhost",
      "127.0.0.2",
      "0.0.0.0",
      "169.254.1.1",
      "::1",
      "::",
      "::ffff:127.0.0.1",
      "fe80::1",
      "0x7f.1",
    ];
    for (const result of build(
      "ssh",
      ...addresses.map((EXTERNAL_IP) => ({ NIC: [{ IP: "192.0.2.1", EXTERNAL_IP, SSH: "YES" }] })),
    )) {
      expect(result).to.contain("can't connect");
    }
  });

  it("take only display settings from the browser", () => {
    const query = "width=800&height=1;a&hostname=localhost&recording-path=/tmp";
    expect(
      evaluate("console_parameters.js", "", ["completeParameters", "ssh", {}, { query }]),
    ).to.deep.equal([{ width: "800", height: 768, dpi: 96, port: 22 }]);
  });

  it("follow the administrator's defaults, and put the administrator's rules last", () => {
    const enforced = { common: { width: 640 }, rdp: { security: "nla" } };
    const policy = { common: { dpi: 120 }, rdp: { port: 1, "disable-audio": true }, enforced };
    const own = { port: "2", security: "any" };
    const call = ["completeParameters", "rdp", own, { query: "width=800" }, policy] as const;
    const expected = { dpi: 120, "disable-audio": true, port: "2", security: "nla", width: 640 };
    expect(evaluate("console_parameters.js", "", call)[0]).to.include(expected);
  });
});
