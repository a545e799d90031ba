import * as fs from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect } from "chai";
import { bringPackages } from "../../../../../../cli/commands/diff/git/dependencies";
import { scratchForEach } from "../../../../../support/scratch";

describe("the packages of another commit", () => {
  const folder = scratchForEach();
  let here: string;
  let there: string;

  beforeEach(() => {
    [here, there] = [folder.at("here"), folder.at("there")];
    for (const side of [here, there]) fs.mkdirSync(side);
  });

  function write(side: string, name: string, content = "", mode?: number): void {
    folder.write(join(side === here ? "here" : "there", name), content, mode);
  }

  /** Brings the packages of a folder; `different` are those whose content isn't the same on both sides. */
  function bring(within = "", ...different: string[]): void {
    const differs = (one: string): boolean => different.includes(one);
    bringPackages({ root: here, place: there, ref: "other", differs }, within);
  }

  /** Commands that only note how they are called; answers with what they noted. */
  function noting(...names: string[]): () => string {
    const noted = join(here, "noted");
    for (const name of names) {
      write(here, `commands/${name}`, `#!/bin/sh\necho "$PWD: ${name} $*" >>"${noted}"\n`, 0o755);
    }
    process.env["PATH"] = join(here, "commands");
    return () => (fs.existsSync(noted) ? fs.readFileSync(noted, "utf8") : "");
  }

  for (const [language, lock, folder] of [
    ["Node", "package.json", "node_modules"],
    ["Python", "requirements.txt", "venv"],
    ["Python", "requirements.txt", ".venv"],
  ] as const) {
    it(`are this side's where both need the same (${language}, ${folder})`, () => {
      for (const side of [here, there]) write(side, lock, "{}");
      write(here, `${folder}/x`);
      bring();
      expect(fs.readlinkSync(join(there, folder))).to.equal(join(here, folder));
    });
  }

  it("are the same where package.json differs in something else", () => {
    write(here, "package.json", '{ "version": "1", "dependencies": { "a": "1" } }');
    write(there, "package.json", '{ "version": "2", "dependencies": { "a": "1" } }');
    write(here, "node_modules/a/x");
    bring();
    expect(fs.existsSync(join(there, "node_modules", "a", "x"))).to.equal(true);
  });

  for (const [lock, text, command] of [
    ["package-lock.json", "", "npm ci --ignore-scripts --no-audit --no-fund"],
    ["pnpm-lock.yaml", "", "pnpm install --frozen-lockfile --ignore-scripts"],
    ["yarn.lock", "# yarn lockfile v1", "yarn install --frozen-lockfile --ignore-scripts"],
    ["yarn.lock", "__metadata:\n", "yarn install --immutable --mode=skip-build"],
    ["bun.lock", "", "bun install --frozen-lockfile --ignore-scripts"],
    ["requirements.txt", "pulumi==2.0.0", "python3 -m venv venv"],
  ] as const) {
    it(`are installed where they differ: ${command}`, () => {
      const noted = noting(command.split(" ")[0] ?? "");
      write(here, lock, "another");
      write(there, lock, text);
      write(there, "package.json", "{}");
      write(there, "venv/bin/python", "#!/bin/sh\n", 0o755);
      bring();
      expect(noted()).to.equal(`${there}: ${command}\n`);
    });
  }

  it("can't be used where the installation fails", () => {
    noting();
    write(there, "requirements.txt", "pulumi==2.0.0");
    expect(() => {
      bring();
    }).to.throw('The packages of other can\'t be installed: "python3 -m venv venv" fails there.');
  });

  it("are installed where a Python package of the repository differs, to which an environment links", () => {
    const noted = noting("python3");
    for (const side of [here, there]) {
      write(side, "cloud/requirements.txt", "pulumi\n-e ../lib[x]\n");
    }
    write(here, "cloud/venv/x");
    bring("cloud");
    expect(noted()).to.equal("");
    fs.rmSync(join(there, "cloud", "venv"));
    expect(() => {
      bring("cloud", "lib");
    }).to.throw("can't be installed");
    expect(noted()).to.contain("python3 -m venv venv");
  });

  it("are brought to each folder down to the project's", () => {
    for (const side of [here, there]) write(side, "cloud/one/package.json", "{}");
    write(here, "cloud/one/node_modules/x");
    bring(join("cloud", "one"));
    expect(fs.existsSync(join(there, "cloud", "one", "node_modules", "x"))).to.equal(true);
  });

  it("have the SDK that was made of a component, which few commit", () => {
    write(here, "sdks/opennebula-kubernetes/go.mod");
    bring();
    expect(fs.readlinkSync(join(there, "sdks"))).to.equal(join(here, "sdks"));
  });

  // npm and Yarn link a repository's own packages at its top, pnpm where they are needed.
  for (const [manager, linkedIn, linkedBelow] of [
    ["npm", "", ""],
    ["pnpm", "app/", "lib/"],
  ] as const) {
    describe(`of a repository of several packages (${manager})`, () => {
      const say = (side: string): unknown =>
        createRequire(join(side, "app", "index.js"))("@own/lib");

      beforeEach(() => {
        const manifest = (dependencies: object, main = "index.js"): string =>
          JSON.stringify({ main, dependencies, scripts: { build: "cp source.js index.js" } });
        for (const side of [here, there]) {
          write(side, "app/package.json", manifest({ "@own/lib": "*", outer: "*" }));
          write(side, "lib/package.json", manifest({ deep: "*" }));
          write(side, "deep/package.json", manifest({}));
          write(side, "lib/index.js", `module.exports = "lib and " + require("deep");`);
          write(side, "deep/index.js", `module.exports = "deep of ${side}";`);
        }
        write(here, `${linkedIn}node_modules/outer/index.js`);
        fs.mkdirSync(join(here, `${linkedIn}node_modules`, "@own"));
        fs.mkdirSync(join(here, `${linkedBelow}node_modules`), { recursive: true });
        fs.symlinkSync(join(here, "lib"), join(here, `${linkedIn}node_modules`, "@own", "lib"));
        fs.symlinkSync(join(here, "deep"), join(here, `${linkedBelow}node_modules`, "deep"));
        if (manager === "npm") for (const side of [here, there]) write(side, "package.json", "{}");
      });

      it("are the commit's own, and those from elsewhere this side's", () => {
        bring("app", "deep");
        expect(say(there)).to.equal(`lib and deep of ${there}`);
        expect(say(here)).to.equal(`lib and deep of ${here}`);
        const outer = join(there, `${linkedIn}node_modules`, "outer");
        expect(fs.realpathSync(outer)).to.equal(join(here, `${linkedIn}node_modules`, "outer"));
      });

      it("are this side's where they are the same", () => {
        bring("app");
        expect(say(there)).to.equal(`lib and deep of ${here}`);
      });

      it("are compiled where that isn't committed", () => {
        write(there, "deep/source.js", `module.exports = "compiled";`);
        fs.rmSync(join(there, "deep", "index.js"));
        bring("app", "deep");
        expect(say(there)).to.equal("lib and compiled");
      });
    });
  }
});
