import { Readable } from "node:stream";
import { expect } from "chai";
import { questionOf, typed, valuesIn } from "../../../../../../cli/commands/up/plan/confirm";

describe("the question before an update", () => {
  const plain = "Do this? (Y/n, f shows the fields) ";
  for (const [title, plan, text] of [
    ["is short where nothing is lost", { isGrave: false, deleted: [] }, plain],
    [
      "names what is deleted, and takes Enter for no",
      { isGrave: false, deleted: ["Service one", "ConfigMap two"] },
      "This deletes Service one and ConfigMap two.\nDo this? (y/N, f shows the fields) ",
    ],
    [
      'points to lines with "!", and takes Enter for no',
      { isGrave: true, deleted: [] },
      'Read the lines with "!" first. Do this? (y/N, f shows the fields) ',
    ],
  ] as const) {
    it(title, () => {
      const question = questionOf(plan);
      expect(question.deletion + question.text).to.equal(text);
      expect(question.isYes).to.equal(text === plain);
    });
  }
});

describe("the secrets that were encrypted with a lost passphrase", () => {
  const key =
    "-----BEGIN OPENSSH PRIVATE KEY-----\nb3Blbn\nNzaC1r\n-----END OPENSSH PRIVATE KEY-----";
  const kubeconfig = "apiVersion: v1\nclusters: []\n";

  it("are taken whole where they have several lines", async () => {
    const input = Readable.from([`word\n${key}\n${kubeconfig}\nlast\nmore\n`]);
    expect(await valuesIn(input, 4)).to.deep.equal(["word", key, kubeconfig, "last"]);
    expect(await valuesIn(Readable.from(["a\napiVersion: v1"]), 2)).to.have.length(2);
  });

  it("are so in a terminal, too, where the rest of a key would go to the shell", async () => {
    for (const text of ["word", key, kubeconfig]) {
      const pasted = `${text}\n`.replaceAll("\n", "\r");
      expect(await typed(Readable.from([pasted.slice(0, 9), pasted.slice(9)]))).to.equal(text);
    }
    expect(await typed(Readable.from(["pasx\u007Fs\r"]))).to.equal("pass");
    expect(await typed(Readable.from(["pass\u0003"]))).to.equal(undefined);
  });
});
