import { expect } from "chai";
import { encodeValue } from "../../../components/configuration/encoding";
import { usePod } from "../../image/support/suiteHooks";
import { callAsOneadmin } from "../../image/support/xmlRpc";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import { skipBecause } from "../../support/mocha/skip";
import { sampleValues } from "../../support/validation/settingValues";

const files = {
  oned: "/etc/one/oned.conf",
  shell: "/var/lib/one/remotes/etc/vmm/kvm/kvmrc",
  yaml: "/etc/one/fireedge-server.conf",
} as const;

const count = 600;

describe("Generated values of settings, written by onecfg", () => {
  before(function () {
    if (getConfiguredRepository() === undefined) skipBecause(this, "the stubs have other parsers");
  });
  const pod = usePod();
  let values: Record<"oned" | "shell" | "yaml", string[]>;

  before(async () => {
    values = {
      oned: await sampleValues(files.oned, "oned", count),
      shell: await sampleValues(files.shell, "shell", count),
      yaml: await sampleValues(files.yaml, "yaml", count),
    };
    const lines = (["oned", "shell", "yaml"] as const).flatMap((syntax) =>
      values[syntax].map(
        (value, index) =>
          `${files[syntax]} ins KEY_${index} ${encodeValue(files[syntax], JSON.stringify(value))}\n`,
      ),
    );
    await pod.write("settings/settings", lines.join(""));
    expect(await pod.complete("prepare"), "the pod's own check").not.to.contain("warning");
    await (await pod.start("oned")).waitUntilHealthy("oned");
  });

  /** Expects a script in oned's container to print the values as a JSON array. */
  async function expectValues(expected: readonly string[], script: string): Promise<void> {
    const { stdout, stderr } = await pod.runWithMountsOf("oned", script);
    expect(stderr).to.equal("");
    const found = JSON.parse(stdout) as unknown[];
    expect(
      expected.flatMap((value, index) => (found[index] === value ? [] : [[value, found[index]]])),
    ).to.deep.equal([]);
  }

  const printEnv = `puts JSON.generate(Array.new(${count}) { |index| ENV["KEY_#{index}"] })`;

  it("are read back by oned", async () => {
    const access = { address: await pod.address(), password: pod.password };
    const xml = await callAsOneadmin(access, "system.config");
    const found = values.oned.map(
      (_, index) =>
        new RegExp(String.raw`<KEY_${index}><!\[CDATA\[(.*?)\]\]></KEY_${index}>`, "s").exec(
          xml,
        )?.[1],
    );
    expect(found).to.deep.equal(values.oned);
  });

  it("are read back by Bash", () =>
    expectValues(values.shell, `set -a +u; . ${files.shell}; ruby -rjson -e '${printEnv}'`));

  it("are read back by the KVM driver's own parser", () => {
    const parser = `File.read("/var/lib/one/remotes/vmm/kvm/opennebula_vm.rb")[/^    def load_env.*?^    end/m]`;
    return expectValues(
      values.shell,
      `ruby -rjson -e 'eval(${parser}); load_env("${files.shell}"); ${printEnv}'`,
    );
  });

  it("are read back by Ruby's YAML parser", () =>
    expectValues(
      values.yaml,
      `ruby -rjson -ryaml -e 'file = YAML.unsafe_load_file("${files.yaml}"); puts JSON.generate(Array.new(${count}) { |index| file["KEY_#{index}"] })'`,
    ));

  it("are read back by FireEdge's YAML parser", () =>
    expectValues(
      values.yaml,
      `cd /usr/lib/one/fireedge && node -e 'const file = require("yaml").parse(require("fs").readFileSync("${files.yaml}", "utf8"));
        console.log(JSON.stringify(Array.from({ length: ${count} }, (_, index) => file["KEY_" + index])))'`,
    ));
});
