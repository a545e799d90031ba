import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("Images that were uploaded through Sunstone", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3");

  it("are deleted once oned has copied them, or after an hour without an image", async () => {
    const upload = "0123456789abcdef0123456789abcde";
    const result = await scripts.script(`
      UPLOADS=$PWD/uploads NODE_UPLOADS=$PWD/node
      . $LIBRARY/load storage/uploads
      add() { sqlite3 $HOME/one.db "INSERT INTO image_pool VALUES ('<STATE>$2</STATE><PATH>$UPLOADS/${upload}$1</PATH>')"; }
      sqlite3 $HOME/one.db 'CREATE TABLE image_pool (body)'
      mkdir node uploads && cd uploads
      touch ${upload}{1,2,3,4} ../node/${upload}{7,8}
      touch -d '2 hours ago' ${upload}{5,6} notes
      add 1 1; add 2 5; add 3 1; add 3 4; add 6 9; add 7 1; add 8 4
      remove_uploads
      ls ../node; ls`);
    expect([result.code, result.stderr]).to.deep.equal([0, ""]);
    expect(result.stdout.trim().split("\n")).to.deep.equal(
      [8, 3, 4, 6].map((last) => `${upload}${last}`).concat("notes"),
    );
  });
});
