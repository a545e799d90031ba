import { request } from "node:http";
import { expect } from "chai";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { Cleanup } from "../../../support/mocha/cleanup";
import { SunstoneSession } from "../../../support/servers/sunstoneSession";
import { eventually } from "../../../support/util/eventually";
import { requireRealHosts } from "../faults/realCloud";

const mebibyte = 2 ** 20;
const file = "/etc/one/fireedge/sunstone/sunstone-server.conf";

describe("An upload that is too large for the volume, with the user's own tmpdir", function () {
  this.timeout(600_000);
  const remains = new Cleanup();
  let frontEnd: TestFrontEnd;
  let url: string;
  let cookie: string;

  before(async function () {
    await requireRealHosts(this);
    // The limit leaves 44 MiB beside the margin.
    const resources = { requests: { cpu: "1m" }, limits: { "ephemeral-storage": "300Mi" } };
    frontEnd = await TestFrontEnd.deploy({
      services: { ...lowCpuServices, ...coreServices, fireedge: { resources } },
      settings: [
        { file, path: "tmpdir", value: "/var/lib/one/uploads" },
        { file, path: "max_upload_file_size", value: String(32 * mebibyte) },
      ],
      // The test bed doesn't enforce a PVC's size, so a small file system stands in for the volume.
      pod: { env: [{ name: "UPLOADS", value: "/dev/shm", containers: ["fireedge"] }] },
    });
    remains.add(() => frontEnd.remove());
    const origin = `http://${frontEnd.address}:2616`;
    url = `${origin}/fireedge/api/image/upload`;
    cookie =
      (await SunstoneSession.logIn(origin, "oneadmin", frontEnd.password)).headers["cookie"] ?? "";
  });
  after(() => remains.run());

  const listFiles = () => frontEnd.run("find /var/tmp/uploads -type f");
  const waitForRemoval = () =>
    eventually("no upload is left", async () => (await listFiles()) === "", 90, 2000);

  async function upload(mebibytes: number, isChunked = false) {
    const form = new FormData();
    form.append("files", new Blob([Buffer.alloc(mebibytes * mebibyte, 1)]), "disk.raw");
    const encoded = new Response(form);
    const response = await fetch(url, {
      method: "POST",
      headers: { cookie, "content-type": encoded.headers.get("content-type") ?? "" },
      body: isChunked ? encoded.body : await encoded.blob(),
      duplex: "half",
    });
    return (await response.json()) as { id: number; data: string[] };
  }

  it("leaves no file if it is canceled or exceeds max_upload_file_size", async () => {
    const headers = {
      cookie,
      "content-type": "multipart/form-data; boundary=x",
      "content-length": 30 * mebibyte,
    };
    const partial = request(url, { method: "POST", headers }).on("error", () => undefined);
    partial.write('--x\r\nContent-Disposition: form-data; name="files"; filename="a"\r\n\r\n');
    partial.write(Buffer.alloc(mebibyte));
    await eventually("the upload starts", async () => (await listFiles()) !== "");
    partial.destroy();
    await waitForRemoval();
    expect((await upload(33)).id).to.equal(400);
    expect(await listFiles()).to.equal("");
  });

  it("becomes an image through the node's disk, within the limit for ephemeral storage", async () => {
    const answers = [
      await upload(20),
      await upload(20, true),
      await upload(5),
      await upload(5, true),
    ];
    expect(answers.map(({ id }) => id)).to.deep.equal([200, 200, 507, 507]);
    for (const [index, { data }] of answers.slice(0, 2).entries()) {
      await frontEnd.run(
        `oneimage create -d 1 --no_check_capacity --name disk${index} --path ${data[0]}`,
      );
    }
    await waitForRemoval();
    expect(await frontEnd.run("oneimage list --no-header --csv -l STAT,SIZE")).to.equal(
      "rdy,20M\nrdy,20M",
    );
  });
});
