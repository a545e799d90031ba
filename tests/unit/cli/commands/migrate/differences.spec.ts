import { expect } from "chai";
import {
  compareOnedConf,
  compareYaml,
  parseOnedConf,
  parseYaml,
} from "../../../../../cli/commands/migrate/differences";
import { createRandom, pickRandom } from "../../../../support/util/random";

const packaged = `
PORT = 2633 # A comment with = and [
LOG = [ SYSTEM = "file", DEBUG_LEVEL = 3 ]
VM_RESTRICTED_ATTR = "A"
VM_RESTRICTED_ATTR = "B"
VM_MAD = [ NAME = "kvm", ARGUMENTS = "-t 15" ]
VM_MAD = [ NAME = "lxc", ARGUMENTS = "-t 15" ]
`;

function compare(text: string): string[] {
  const differences = compareOnedConf(parseOnedConf(packaged), parseOnedConf(text));
  return differences.map(({ action, path, value = "" }) => `${action} ${path} ${value}`.trim());
}

describe("The differences of oned.conf", () => {
  const cases: Record<string, [text: string, expected: string[]]> = {
    "ignore comments, quotes, case and layout": [
      packaged
        .replace("PORT = 2633", 'port="2633"')
        .replace('"file", ', '"file",\n# SYSTEM = "std"\n'),
      [],
    ],
    "ignore a repeated key, as oned does": [`${packaged}PORT = 1`, []],
    "address a block by its name": [
      packaged.replace(/"-t 15" \]\n$/, '"-t \\"5\\" # ]" ]'),
      ['set VM_MAD/"lxc"/ARGUMENTS -t "5" # ]'],
    ],
    "add a block with its name first": [
      `${packaged}TM_MAD_CONF = [ SHARED = yes, NAME = array ]`,
      ['ins TM_MAD_CONF/"array"/NAME array', 'ins TM_MAD_CONF/"array"/SHARED yes'],
    ],
    "remove a block": [packaged.replace(/VM_MAD.*lxc.*/, ""), ['rm VM_MAD/"lxc"']],
    "add and remove the elements of a list": [
      packaged.replace('"B"', '"C"'),
      ["ins VM_RESTRICTED_ATTR C", "rm VM_RESTRICTED_ATTR B"],
    ],
    "keep an empty value from taking the next key": [`EMPTY =\n${packaged}`, ["ins EMPTY"]],
    "keep text that looks like JSON": [`${packaged}TEXT = "1.10"`, ['ins TEXT "1.10"']],
  };
  for (const [title, [text, expected]] of Object.entries(cases)) {
    it(title, () => {
      expect(compare(text)).to.deep.equal(expected);
    });
  }

  it("read back any quoted value", () => {
    const random = createRandom(117);
    for (let round = 0; round < 500; round++) {
      const characters = Array.from({ length: 12 }, () =>
        pickRandom(['"', "#", "]", "[", ",", "=", " ", "\n", "é", "a"], random),
      );
      const value = characters.join("");
      const conf = parseOnedConf(`B = [ K = "${value.replaceAll('"', '\\"')}", L = 1 ]\nM = 2`);
      expect([...conf]).to.deep.equal([
        [
          "B",
          new Map([
            ["K", value],
            ["L", "1"],
          ]),
        ],
        ["M", ["2"]],
      ]);
    }
  });

  it("take linear time for an unclosed string of 1 MiB", () => {
    expect(parseOnedConf(`A = "${'\\"'.repeat(2 ** 19)}`).size).to.equal(1);
  });
});

describe("The differences of a YAML file", () => {
  it("keep types, and change a list element by element", () => {
    const before = parseYaml(":log:\n  :level: 2\n:attrs: [A]\n:gone: 1\n");
    const after = parseYaml(":log:\n  :level: '3'\n:attrs: [A, B]\n:new: { :on: true }\n");
    expect(compareYaml(before, after)).to.deep.equal([
      { path: ":log/:level", action: "set", value: '"3"' },
      { path: ":attrs", action: "ins", value: "B" },
      { path: ":gone", action: "rm" },
      { path: ":new", action: "ins", value: '{":on":true}' },
    ]);
  });

  it("reject aliases, which can expand to gigabytes", () => {
    expect(() => parseYaml("a: &a [1]\nb: [*a, *a]")).to.throw();
  });
});
