import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect } from "chai";
import type { RunningContainer } from "../../image/support/runningContainer";
import { usePod } from "../../image/support/suiteHooks";
import { getWorkstationAddress } from "../../support/hosts/testbed";
import { getTestImage } from "../../support/image/testImage";
import { skipBecause } from "../../support/mocha/skip";
import { useTools } from "../../support/mocha/tools";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";
import { TestCa } from "../../support/util/testCa";

const createDisks = `
head -c 3M /dev/urandom >raw; cp raw "Bob's (disk)"
for format in qcow2 vmdk vdi; do qemu-img convert -O $format raw $format; done
gzip -k qcow2; xz -0 -k qcow2; tar -cf ova vmdk
qemu-img create -q -f qcow2 -u -b /var/tmp/canary -F raw backed 1M; gzip -k backed
qemu-img create -q -f qcow2 -o data_file=canary split 1M
qemu-img create -q -f vmdk -o subformat=monolithicFlat flat.vmdk 1M
qemu-img convert -f raw -O qcow2 backed nested`;

// The tests share one cloud and run in order.
describe("Images that an ordinary user imports", function () {
  this.timeout(300_000);
  useTools("qemu-img", "xz");
  const pod = usePod();
  const servers: Server[] = [];
  let [directory, origin, tlsOrigin, ca, checksum] = ["", "", "", "", ""];
  let oned: RunningContainer;
  let [count, requests] = [0, 0];

  const serve: RequestListener = ({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, origin);
    const location = searchParams.get("to");
    const file = join(directory, decodeURIComponent(pathname));
    const fault = searchParams.get("fault");
    // Each fault hits one request of an import.
    const isHit = fault !== null && requests++ === Number(searchParams.get("request"));
    if (isHit && fault === "reset") response.socket?.resetAndDestroy();
    else if (isHit) {
      const content = readFileSync(file);
      response.writeHead(200, { "content-length": content.length });
      response.write(content.subarray(0, 1000), () => response.destroy());
    } else if (location !== null) response.writeHead(302, { location }).end("moved");
    else if (existsSync(file)) response.end(readFileSync(file));
    else response.writeHead(404).end();
  };

  async function listen(server: Server): Promise<string> {
    servers.push(server);
    await once(server.listen(0, getWorkstationAddress()), "listening");
    return `${getWorkstationAddress()}:${(server.address() as AddressInfo).port}`;
  }

  async function run(script: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await oned.run("bash", "-ec", script, "bash", ...args);
    expect(code, stderr + stdout).to.equal(0);
    return stdout.trim();
  }

  /** Imports an image as alice. Returns its format and the checksum of its content, or the error. */
  function importImage(path: string, attributes = "", datastore = "default"): Promise<string> {
    const script = `export ONE_AUTH=/tmp/alice; echo "$1" >/tmp/template
      oneimage create -d $2 /tmp/template >/tmp/created 2>&1 || { cat /tmp/created; exit; }
      name=$3; field() { oneimage show $name -x | xmllint --xpath "string(/IMAGE/$1)" -; }
      while [ "$(field STATE)" = 4 ]; do sleep 0.2; done
      [ "$(field STATE)" = 1 ] || { field TEMPLATE/ERROR; exit; }
      format=$(field FORMAT); qemu-img convert -f $format -O raw $(field SOURCE) /tmp/content
      echo $format $(md5sum </tmp/content | cut -c -32)`;
    const name = `image-${count++}`;
    return run(script, `NAME=${name} PATH="${path}" ${attributes}`, datastore, name);
  }

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the stub oned runs no datastore driver");
    directory = createTempDir();
    await runForOutput("bash", ["-ec", createDisks], { cwd: directory });
    checksum = (await runForOutput("md5sum", [join(directory, "raw")])).slice(0, 32);
    const files = await new TestCa().issue([getWorkstationAddress()]);
    ca = files["ca.crt"];
    origin = `http://${await listen(createServer(serve))}`;
    const tls = createTlsServer({ cert: files["tls.crt"], key: files["tls.key"] }, serve);
    tlsOrigin = `https://${await listen(tls)}`;
    await pod.complete("prepare");
    oned = await pod.start("oned", { OPENNEBULA_IMPORT_RANGES: `${getWorkstationAddress()}/32` });
    await oned.waitUntilHealthy("oned");
    await run(`oneuser create alice Password-of-alice; echo alice:Password-of-alice >/tmp/alice
      for store in 'raw DRIVER=raw DS_MAD=fs' 'fixed DS_MAD=dummy'; do
        echo "NAME=$store TM_MAD=local" >/tmp/store; onedatastore create /tmp/store
      done
      timeout 60 bash -c 'while onedatastore list -x | grep -A30 "<DS_MAD>.*fs" | grep -q "<TOTAL_MB>0<"; do sleep 1; done'`);
  });

  after(() => {
    for (const server of servers) server.close().closeAllConnections();
  });

  it("keep their content in each format, also behind a redirect and with any name", async () => {
    const formats = { raw: "raw", qcow2: "qcow2", "qcow2.gz": "qcow2", "qcow2.xz": "qcow2" };
    for (const [file, format] of Object.entries({ ...formats, vmdk: "vmdk", vdi: "vdi" })) {
      expect(await importImage(`${origin}/${file}`), file).to.equal(`${format} ${checksum}`);
    }
    for (const path of ["Bob's (disk)", "moved?to=/raw"]) {
      expect(await importImage(`${origin}/${path}`), path).to.equal(`raw ${checksum}`);
    }
    expect(await importImage(`${origin}/raw`, `TYPE=CDROM MD5=${checksum}`)).to.contain(checksum);
    expect(await importImage(`${origin}/qcow2`, "", "raw")).to.equal(`raw ${checksum}`);
  });

  it("survive a reset of any request, and leave no file after a truncation", async () => {
    const listFiles = () => run("find /var/lib/one/datastores/ -type f | sort");
    for (const [file, format, total] of [
      ["qcow2.xz", "qcow2", 2],
      ["raw", "raw", 4],
    ] as const) {
      for (let request = 0; request < total; request++) {
        requests = 0;
        const url = `${origin}/${file}?request=${request}`;
        expect(await importImage(`${url}&fault=reset`), url).to.equal(`${format} ${checksum}`);
        expect(requests, "requests, with the repeated one").to.equal(total + 1);
      }
      const importCut = (request: number) => {
        requests = 0;
        return importImage(`${origin}/${file}?request=${request}&fault=cut`);
      };
      // The request for the size may need no more than what has arrived.
      expect(await importCut(0)).to.match(new RegExp(`^${format} ${checksum}$|curl: \\(18\\)`));
      const files = await listFiles();
      expect(await importCut(total - 1), file).to.contain("curl: (18)");
      expect(await listFiles()).to.equal(files);
    }
  });

  it("are no archives, except in a files datastore", async () => {
    expect(await importImage(`${origin}/ova`)).to.contain("is a tar file");
    expect(await importImage(`${origin}/ova`, "TYPE=CONTEXT", "files")).to.match(/^raw [\da-f]+$/);
  });

  it("come from a file only in a safe directory", async () => {
    await run(`curl -sSo /var/tmp/upload ${origin}/qcow2; cp /var/tmp/upload /tmp/canary`);
    expect(await importImage("/var/tmp/upload")).to.equal(`qcow2 ${checksum}`);
    expect(await importImage("/var/tmp/../../tmp/canary")).to.contain("RESTRICTED_DIRS");
  });

  it("are refused if they refer to another file, and leave no file", async () => {
    const listFiles = () => run("find /var/lib/one/datastores/ -type f | sort");
    const files = await listFiles();
    await run(`curl -sSo /var/tmp/upload ${origin}/backed`);
    const urls = ["backed", "backed.gz", "split", "flat.vmdk"].map((file) => `${origin}/${file}`);
    for (const path of [...urls, "/var/tmp/upload"]) {
      expect(await importImage(path), path).to.contain("refers to an external");
    }
    // This datastore's driver reports a size without reading the source, so only the copy can refuse.
    const unread = await importImage(`${origin}/backed`, "FROM_BACKUP_DS=101");
    expect(unread).to.contain("refers to an external");
    expect(await importImage(`${origin}/nested`, "", "raw")).to.contain("another disk image");
    expect(await listFiles()).to.equal(files);
  });

  it("don't come from the pod itself, even by a redirect", async () => {
    const own = `http://${await pod.address()}:2633/`;
    for (const url of ["http://localhost:2633/", own, `${origin}/moved?to=${own}`]) {
      expect(await importImage(url), url).to.contain("is the front-end itself");
    }
  });

  it("need a trusted certificate", async () => {
    expect(await importImage(`${tlsOrigin}/raw`)).to.contain("isn't trusted");
    await pod.write("etc/download-ca.crt", ca);
    expect(await importImage(`${tlsOrigin}/raw`)).to.equal(`raw ${checksum}`);
  });

  it("come from no other kind of URL, and only from a backup that the user may use", async () => {
    const refusal = "or a backup that its owner may use";
    const backup = "restic://101//0:0a1b2c3d/disk.0";
    expect(await importImage("ssh://localhost:/tmp/canary", "FROM_BACKUP_DS=101")).to.contain(
      refusal,
    );
    // Only a host can make a real backup.
    await run(`echo 'NAME=backup TYPE=DATABLOCK SOURCE=0a1b2c3d FORMAT=raw SIZE=1' >/tmp/backup
      oneimage create -d fixed /tmp/backup
      sqlite3 -cmd '.timeout 9000' ~/one.db "UPDATE image_pool SET body = replace(body, '<TYPE>2<', '<TYPE>6<') WHERE name = 'backup'"`);
    expect(await importImage(backup, "FROM_BACKUP_DS=101")).to.contain(refusal);
    await run("oneimage chown backup alice");
    expect(await importImage(backup, "FROM_BACKUP_DS=101")).not.to.contain(refusal);
  });

  it("are listed by `check` if their file refers to another one already", async () => {
    const check = () => run("entrypoint check || true");
    expect(await check()).not.to.contain("foreign-file");
    await run(
      `curl -sSo $(oneimage show image-1 -x | xmllint --xpath 'string(//SOURCE)' -) ${origin}/split`,
    );
    expect(await check()).to.contain("Image image-1 refers to an external data file");
  });
});
