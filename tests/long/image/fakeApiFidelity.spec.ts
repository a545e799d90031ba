import { join } from "node:path";
import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";
import { callOned, unescapeXml, type RpcValue } from "../../image/support/xmlRpc";
import { getTestImage } from "../../support/image/testImage";
import { skipBecause } from "../../support/mocha/skip";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { eventually } from "../../support/util/eventually";
import { runForOutput } from "../../support/util/runCommand";

type Call = readonly [string, ...RpcValue[]];
type Response = readonly [good: boolean, value: string, code: number];
type Send = (method: string, values: readonly RpcValue[]) => Promise<Response>;

const template = (attributes: string): string => `<TEMPLATE>${attributes}</TEMPLATE>`;
const vmTemplate = template(
  "<NAME>web</NAME><CPU>1</CPU><MEMORY>64</MEMORY><NOTE>a &amp; b</NOTE>",
);
/** A call that waits until VM 0 has the given states and a history record with this sequence number. */
const untilVmState = (state: number, lcmState: number, sequence = 0): Call => [
  ...(["until", "vm.info", 0] as const),
  `<STATE>${state}</STATE><LCM_STATE>${lcmState}<.*<SEQ>${sequence}<.*<RSTIME>[1-9]`,
];
// OpenNebula rejects backups until it has monitored a new datastore, which takes minutes, so disable the capacity
// check.
const buildDatastoreTemplate = (password: string): string =>
  template(
    `<NAME>saved</NAME><TYPE>BACKUP_DS</TYPE><DS_MAD>restic</DS_MAD><TM_MAD>-</TM_MAD>${password}` +
      "<RESTIC_SFTP_SERVER>kvm0</RESTIC_SFTP_SERVER><DATASTORE_CAPACITY_CHECK>NO</DATASTORE_CAPACITY_CHECK>",
  );
const allObjects = [-2, -1, -1] as const;
const kinds = "vm host image vn datastore backupjob template cluster vmgroup".split(" ");

/** The calls that are sent to a new cloud, in order, by test title. */
const suites: Readonly<Record<string, readonly Call[]>> = {
  "matches oned for missing objects and invalid calls": [
    ...kinds.map((kind): Call => [`${kind}.info`, 99]),
    ["nothing.info", 1],
    ["vm.info"],
    ["vm.info", "x"],
    ["datastore.info", 1, "true"],
    ["imagepool.info"],
    ["vmpool.info", ...allObjects],
    ["vmgrouppool.info"],
    ["vm.action", 0, "resume"],
  ],
  "matches oned for hosts and clusters": [
    ["host.allocate", "kvm0", "kvm", "kvm", -1],
    ["host.allocate", "kvm0", "kvm", "kvm", -1],
    ["host.allocate", "kvm1", "kvm", "kvm", 0],
    ["host.allocate", "kvm2", "kvm", "kvm", 77],
    ["host.delete", 99],
    ["until", "host.info", 0, "<STATE>2<"],
    ["until", "host.info", 1, "<STATE>2<"],
    ["hostpool.info"],
    ["host.update", 0, template("<A>1</A><B>2</B>"), 1],
    ["host.update", 0, template("<A></A><B><![CDATA[]]></B>"), 1],
    ["host.info", 0],
    ...[1, 0, 2, 0].flatMap((order): Call[] => [
      ["host.status", 1, order],
      ["host.info", 1],
    ]),
    ["until", "host.info", 1, "<STATE>2<"],
    ["host.status", 1, 7],
    ["host.status", 99, 1],
    ["cluster.allocate", "rack"],
    ["cluster.allocate", "rack"],
    ["cluster.addhost", 99, 0],
    ["cluster.addhost", 100, 99],
    ["clusterpool.info"],
  ],
  "matches oned for the VM lifecycle": [
    ["vm.allocate", vmTemplate, true],
    ["vm.allocate", template("<MEMORY>64</MEMORY>"), true],
    ["vm.info", 0],
    ["vm.action", "resume", 0],
    ["vm.action", "dance", 0],
    ["vm.recover", 0, 1],
    ["vm.recover", 0, 9],
    ["vm.migrate", 0, 1, true, false, -1, 0],
    ["vm.deploy", 0, 99, false, -1],
    ["vm.deploy", 0, 0, false, -1],
    untilVmState(3, 3),
    ["vmpool.info", ...allObjects, -1],
    ["vmpool.infoextended", ...allObjects, -1, ""],
    ["host.info", 0],
    ["host.delete", 0],
    ["vm.migrate", 0, 0, true, false, -1, 0],
    ["vm.migrate", 0, 1, true, false, -1, 0],
    untilVmState(3, 3, 1),
    ["vm.lock", 0, 4, false],
    ["vm.migrate", 0, 0, true, false, -1, 0],
    ["vm.recover", 0, 3],
    ["vm.action", "poweroff", 0],
    ["vm.update", 0, "X=1", 1],
    ["vm.chown", 0, 0, 0],
    ["vm.unlock", 0],
    ["vm.unlock", 0],
    ["vm.action", "poweroff", 0],
    untilVmState(8, 0, 1),
    ["vm.action", "poweroff", 0],
    ["vm.migrate", 0, 0, false, false, -1, 0],
    ["until", "vm.action", "resume", 0, "^0$"],
    untilVmState(3, 3, 3),
    ["vm.migrate", 0, 1, false, false, -1, 0],
    untilVmState(3, 3, 4),
    ["vm.update", 0, template("<A>1</A><B><C>2</C></B>"), 1],
    ["vm.update", 0, template("<A><![CDATA[]]></A><B></B>"), 1],
    ["vm.info", 0],
    ["vm.update", 0, template("<E>1</E>"), 0],
    ["vm.info", 0],
    ["vm.allocate", template("<NAME>a$b</NAME><CPU>1</CPU><MEMORY>64</MEMORY>"), true],
  ],
  "matches oned for backups, images and networks": [
    ["datastore.allocate", template("<NAME>odd</NAME>"), -1],
    ["datastore.allocate", buildDatastoreTemplate("<RESTIC_PASSWORD>secret</RESTIC_PASSWORD>"), -1],
    ["datastore.allocate", buildDatastoreTemplate("<RESTIC_PASSWORD>secret</RESTIC_PASSWORD>"), -1],
    ["datastore.allocate", buildDatastoreTemplate("").replace("saved", "other"), -1],
    ["datastore.info", 100],
    ["vm.backup", 0, 1, false],
    [
      "backupjob.allocate",
      template("<NAME>job</NAME><DATASTORE_ID>100</DATASTORE_ID><BACKUP_VMS>0,9</BACKUP_VMS>"),
    ],
    ["backupjob.allocate", template("<NAME>job</NAME>")],
    ["backupjob.allocate", template("<NAME>two</NAME><BACKUP_VMS>0</BACKUP_VMS>")],
    ["backupjob.allocate", template("<NAME>two</NAME>")],
    ["backupjob.update", 1, template("<BACKUP_VMS>0</BACKUP_VMS>"), 1],
    ["backupjob.info", 0],
    ["vm.info", 0],
    ["vm.backup", 0, 1, false],
    ["vm.backup", 0, 100, false],
    ["vm.backupcancel", 0],
    ["backupjob.backup", 0],
    ["until", "backupjob.info", 0, "<UPDATED_VMS><ID>"],
    untilVmState(3, 3, 5),
    ["imagepool.info", ...allObjects],
    ["vm.info", 0],
    ["vm.restore", 0, 99, -1, -1],
    ["vm.restore", 0, 0, -1, -1],
    ["image.allocate", template("<NAME>disk</NAME><TYPE>OS</TYPE><SIZE>10</SIZE>"), 1],
    ["image.allocate", template("<NAME>disk</NAME><TYPE>OS</TYPE><SIZE>10</SIZE>"), 1],
    ["image.allocate", template("<NAME>disk2</NAME><TYPE>OS</TYPE><SIZE>10</SIZE>"), 99],
    ["until", "image.info", 1, "<STATE>1<"],
    ["image.lock", 1, 4, false],
    ["image.delete", 1, true],
    ["image.unlock", 1],
    ["image.delete", 1, true],
    [
      "vn.allocate",
      template(
        "<NAME>lan</NAME><VN_MAD>bridge</VN_MAD><BRIDGE>br0</BRIDGE><AR><TYPE>ETHER</TYPE><SIZE>16</SIZE></AR>",
      ),
      -1,
    ],
    ["vn.allocate", template("<NAME>lan</NAME><VN_MAD>bridge</VN_MAD><BRIDGE>br0</BRIDGE>"), -1],
    ["until", "vn.info", 0, "<STATE>\\D*1"],
    ["vn.reserve", 0, template("<NAME>part</NAME><SIZE>16</SIZE>")],
    ["until", "vn.info", 1, "<STATE>\\D*1"],
    ["vn.delete", 0],
    ["vn.delete", 1],
    ["vm.action", "terminate-hard", 0],
    untilVmState(6, 0),
    ["vmpool.info", ...allObjects, -1],
    ["vmpool.info", ...allObjects, 6],
  ],
};

/** Fields that differ between runs or depend on the simulated hosts. */
const volatile =
  /TIME|UUID|PASSWORD|REQ_ID|(?:TOTAL|MAX)_(?:MEM|CPU)|TOTAL_MB|SOURCE|\/SIZE=|IMAGE\/NAME|MEM_USAGE/;

/** Returns the text nodes of an XML document as "PATH=text", without volatile fields. */
function listLeaves(xml: string): string[] {
  const path: string[] = [];
  return [...xml.matchAll(/<(\/?)(\w+)(\/?)>((?:<!\[CDATA\[.*?\]\]>|[^<])*)/gs)].flatMap(
    ([, isClosing, name = "", isEmpty, text = ""]) => {
      if (isClosing) path.pop();
      else path.push(name);
      const leaf = `${path.join("/")}=${/^<!\[CDATA\[(.*)\]\]>/s.exec(text)?.[1] ?? unescapeXml(text)}`;
      if (isEmpty) path.pop();
      return isClosing || text === "" || volatile.test(leaf) ? [] : [leaf];
    },
  );
}

describe("fake OpenNebula API", () => {
  useTools("ruby");
  const pod = usePod();
  const all = Object.values(suites).flat();
  const real: Response[] = [];
  let fake: readonly Response[] = [];

  before(async function () {
    this.timeout(600_000);
    if ((await getTestImage()).isStub) skipBecause(this, "it needs OPENNEBULA_TEST_REPOSITORY");
    await pod.boot({ OPENNEBULA_SIMULATION: "yes" });
    const address = await pod.address();
    const send: Send = (method, values) =>
      callOned(address, `one.${method}`, [`oneadmin:${pod.password}`, ...values], 30).then(
        ({ ok, value, code }) => [ok, unescapeXml(value), code],
        () => [false, "fault", 0],
      );
    for (const call of all) real.push(await execute(call, send));
    const input = JSON.stringify(all);
    const fixture = join(projectRoot, "tests/fixtures/asked.rb");
    fake = JSON.parse(await runForOutput("ruby", [fixture], { input })) as Response[];
  });

  for (const [title, calls] of Object.entries(suites)) {
    it(title, () => {
      const mismatches = calls.flatMap((call) => {
        const index = all.indexOf(call);
        return findMismatches(call, fake[index], real[index]);
      });
      expect(mismatches.join("\n")).to.equal("");
    });
  }
});

async function execute([first, ...values]: Call, send: Send): Promise<Response> {
  if (first !== "until") return send(first, values);
  const [method, ...rest] = values;
  const pattern = new RegExp(String(rest.pop()));
  let response: Response = [false, "", 0];
  const title = `${String(method)} ${rest.join(" ")} has ${pattern.source}`;
  const matches = async (): Promise<boolean> => {
    response = await send(String(method), rest);
    return pattern.test(response[1]);
  };
  // Allow for a busy test host.
  await eventually(title, matches, 240);
  return response;
}

/** Returns the parts of the fake's response that the real response doesn't contain. */
function findMismatches(call: Call, fake?: Response, real?: Response): string[] {
  const title = JSON.stringify(call).slice(0, 200);
  if (fake === undefined || real === undefined) return [`${title}: no response`];
  if (!fake[1].startsWith("<") || !real[1].startsWith("<")) {
    return String(fake) === String(real) ? [] : [`${title}: ${fake.join()} for ${real.join()}`];
  }
  const known = new Set(listLeaves(real[1]));
  return listLeaves(fake[1]).flatMap((leaf) => (known.has(leaf) ? [] : [`${title}: ${leaf}`]));
}
