import { expect } from "chai";
import { MigrationModel } from "../../../../support/migrationModel/model";
import { ModelPod } from "../../../../support/migrationModel/pod";
import { MigrationSequence } from "../../../../support/migrationModel/sequence";

async function createMovedCloud(): Promise<MigrationModel> {
  const model = new MigrationModel();
  model.source.database = { cloud: "cloud", rows: (model.source.files = ["image"]) };
  model.inspect(model.source);
  expect(await model.cutOver()).to.have.property("code", 0);
  return model;
}

describe("sequences of `migrate` commands", () => {
  it("run at most one front-end and lose no write, despite kills, reboots and stale stack files", async () => {
    const first = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);
    const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 150);
    for (let seed = first; seed < first + rounds; seed++) await new MigrationSequence(seed).run(20);
  });

  for (const loss of ["StatefulSet", "volume"]) {
    it(`use the source's data only with --discard-changes after the loss of the ${loss}`, async () => {
      const model = await createMovedCloud();
      [model.pod, model.record] = [new ModelPod(), model.history[0]];
      if (loss === "volume") model.pod.id = model.record?.id;
      model.pod.restart();
      expect((await model.cutOver()).text).to.match(/^AlreadyMoved/);
      expect((await model.back()).text).to.match(/^NotDeployed/);
      expect((await model.back(undefined, true)).text).to.contain("without the changes");
      expect(model.listRunning()).to.deep.equal([model.source]);
    });
  }

  it("don't start the source after `back --to` and `destroy`", async () => {
    const model = await createMovedCloud();
    expect(await model.back("a")).to.have.property("code", 0);
    [model.pod, model.record] = [new ModelPod(), model.history[0]];
    expect((await model.back(undefined, true)).text).to.match(/^AlreadyHandedBack/);
  });

  it("keep the front-end running if the server can't take its images", async () => {
    const model = await createMovedCloud();
    model.source.isMounted = false;
    expect((await model.back()).text).to.match(/^MigrationBlocked/);
    expect(model.listRunning()).to.deep.equal([model.pod]);
  });

  it("start a new installation again that was used just before its stop", async () => {
    const model = await createMovedCloud();
    const [, server = model.source] = model.servers;
    model.onStep = () => {
      if (server.record["fence"] && server.isRunning) {
        server.database = { cloud: "a", rows: ["late"] };
      }
    };
    expect((await model.back("a")).text).to.match(/^ServerInUse.*both front-ends are down/s);
    expect([server.isRunning, server.database.rows]).to.deep.equal([true, ["late"]]);
  });
});
