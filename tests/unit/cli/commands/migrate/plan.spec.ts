import { expect } from "chai";
import { buildNfsVolume } from "../../../../../cli/commands/migrate/datastores";
import { parseInventory } from "../../../../../cli/commands/migrate/inventory";
import { type Choices, planMigration } from "../../../../../cli/commands/migrate/plan";
import { formatReport } from "../../../../../cli/commands/migrate/report";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { validate } from "../../../../support/validation/problems";

const remotes = "/var/lib/one/remotes";
const host = {
  name: "kvm1",
  target: "kvm1",
  address: "192.0.2.5",
  port: 22,
  imDriver: "kvm",
  vmDriver: "kvm",
  cluster: "default",
};
const homeOnNfs = { fstype: "nfs4", source: "nas:/pvc-1", target: "/var/lib/one" };
const sixTen = { version: "6.10.0", driversVersion: "6.10.0" };

function toFile(path: string, text: string, original?: string): JsonObject {
  const content = Buffer.from(text).toString("base64");
  return {
    path,
    content,
    ...(original === undefined ? { state: "added" } : { state: "changed", original }),
  };
}

const withOnedConf = (text: string, original = "PORT = 2633") => ({
  files: [toFile("/etc/one/oned.conf", `${original}\n${text}`, original)],
});
const withDatastore = (tmDriver: string, mount: JsonObject) => ({
  datastores: [{ id: "100", name: "images", tmDriver, path: "/mnt/one/100", mount }],
});

function plan(report: JsonObject, choices: Partial<Choices> = {}) {
  const base = {
    version: "7.4.0",
    driversVersion: "7.4.0",
    login: { isValid: true, hasKey: true },
  };
  return planMigration(parseInventory({ ...base, ...report }), {
    version: "7.4.0",
    accepted: [],
    claims: {},
    ...choices,
  });
}

describe("The plan of a migration", () => {
  const obstacles: Record<string, [JsonObject, outcome: string, name: string]> = {
    "6.8": [{ version: "6.8.0", driversVersion: "6.8.0" }, "fatal", "version"],
    "a newer source": [{ version: "7.4.1", driversVersion: "7.4.1" }, "fatal", "version"],
    "a token in one_auth": [{ login: { hasKey: true } }, "fatal", "password"],
    "a key with a passphrase": [{ login: { isValid: true } }, "fatal", "ssh-key"],
    "another DATASTORE_LOCATION": [
      withOnedConf('DATASTORE_LOCATION = "/srv"'),
      "fatal",
      "datastore-location",
    ],
    "a host on the loopback": [
      { hosts: [{ ...host, name: "localhost", address: "127.0.0.1" }] },
      "fatal",
      "host:localhost",
    ],
    "a federation": [withOnedConf("FEDERATION = [ MODE = MASTER ]"), "blocking", "federation"],
    "a hook outside the drivers": [
      { hooks: [{ name: "mail", command: "/opt/mail" }] },
      "blocking",
      "hook:mail",
    ],
    "a deleted probe": [
      { files: [{ path: `${remotes}/im/x`, state: "deleted" }] },
      "blocking",
      `file:${remotes}/im/x`,
    ],
    "an unreadable file": [
      { files: [{ path: "/etc/one/x", state: "added" }] },
      "blocking",
      "file:/etc/one/x",
    ],
    "a path that leaves its directory": [
      { files: [toFile(`${remotes}/tm/../../x`, "")] },
      "blocking",
      `file:${remotes}/tm/../../x`,
    ],
    "a path elsewhere": [
      { files: [toFile("/etc/oneX/a/b", "")] },
      "blocking",
      "file:/etc/oneX/a/b",
    ],
    "drivers of an earlier image": [{ driversVersion: "7.2.0" }, "blocking", "drivers"],
    "a directory that the source exports": [
      withDatastore("qcow2", { fstype: "ext4" }),
      "blocking",
      "datastore:100",
    ],
    "a datastore on CephFS": [
      withDatastore("local", { fstype: "ceph" }),
      "blocking",
      "datastore:100",
    ],
    "a shared datastore on the release's volume": [
      withDatastore("shared", homeOnNfs),
      "blocking",
      "reference:datastore:100",
    ],
    "a backup server on the source": [
      { references: [{ kind: "datastore", id: "101", attributes: ["RSYNC_HOST: old"] }] },
      "blocking",
      "reference:datastore:101",
    ],
    "a setting that names the source": [
      {
        files: [
          {
            ...withOnedConf('HOSTNAME = old\nA = "http://old/"\nB = bold').files[0],
            references: ["old"],
          },
        ],
      },
      "blocking",
      "reference:setting:/etc/one/oned.conf:A",
    ],
    "a proxy entry for the source's API": [
      {
        files: [
          toFile(
            `${remotes}/etc/vnm/OpenNebulaNetwork.conf`,
            `:tproxy:${[5030, 2633].map((port) => `\n- { :service_port: ${port}, :remote_addr: 192.0.2.9, :remote_port: ${port} }`).join("")}`,
            "# Empty",
          ),
        ],
      },
      "blocking",
      "reference:tproxy",
    ],
    "credentials in a dot directory": [
      { home: [".aws", ".bash_history", ".bashrc", ".one", ".ssh"] },
      "blocking",
      "file:/var/lib/one/.aws",
    ],
    "an image outside the datastores": [{ outsideImages: ["3"] }, "blocking", "image-files"],
    "the source's Prometheus": [{ daemons: ["prometheus"] }, "blocking", "prometheus"],
    "an ENCODING that differs from the tables": [
      { ...withOnedConf("DB = [ ENCODING = utf8mb4 ]"), database: { characterSets: ["latin1"] } },
      "blocking",
      "setting:/etc/one/oned.conf:DB/ENCODING",
    ],
    "a crontab": [{ hasCrontab: true }, "blocking", "crontab"],
    "wild VMs of 6.10": [{ ...sixTen, wildVms: [7] }, "blocking", "wild-vms"],
    "vCenter hosts of 6.10": [
      { ...sixTen, hosts: [{ ...host, vmDriver: "vcenter" }] },
      "blocking",
      "removed-hosts",
    ],
    "a changed driver of 6.10": [
      { ...sixTen, files: [toFile(`${remotes}/tm/ssh/ln`, "b", "a")] },
      "blocking",
      `file:${remotes}/tm/ssh/ln`,
    ],
  };
  for (const [title, [report, outcome, name]] of Object.entries(obstacles)) {
    it(`is blocked by ${title}`, () => {
      const list = (accepted: string[]) =>
        plan(report, { accepted })
          .findings.filter((each) => ["fatal", "blocking"].includes(each.outcome))
          .map((each) => [each.outcome, each.name]);
      expect(list([])).to.deep.equal([[outcome, name]]);
      expect(list([name])).to.have.length(outcome === "fatal" ? 1 : 0);
      expect(plan(report, { accepted: [name] }).files).to.deep.equal([]);
    });
  }

  it("has inputs that the component accepts", () => {
    const network =
      ":tproxy:\n- { :service_port: 5030 }\n- { :service_port: 53, :remote_addr: 192.0.2.1, :remote_port: 53, :networks: [3, a] }";
    const { inputs, defaults } = plan({
      database: { backend: "mysql", bytes: 2 ** 30 },
      hosts: [host, { ...host, name: "kvm2.example.net", target: "kvm2.example.net", port: 2222 }],
      ...withDatastore("shared", { fstype: "nfs4", source: "nas:/export", target: "/mnt/one" }),
      files: [
        ...withOnedConf(
          'DB = [ PASSWD = canary ]\nHOSTNAME = old\nMAX_CONN = 100\nDEFAULT_AUTH = "ldap"',
        ).files,
        toFile(`${remotes}/etc/vnm/OpenNebulaNetwork.conf`, network, "# Empty"),
      ],
    });
    expect(validate({ ...defaults, ...inputs, image: { reference: "one:1" } })).to.deep.equal([]);
    expect(inputs).to.deep.include({
      settings: [
        { file: "/etc/one/oned.conf", path: "DEFAULT_AUTH", action: "ins", value: "ldap" },
      ],
      tproxy: {
        enabled: true,
        onegate: true,
        entries: [
          { servicePort: 53, remoteAddr: "192.0.2.1", remotePort: 53, networks: ["3", "a"] },
        ],
      },
    });
    expect(inputs.hypervisors).to.have.nested.property("[0].address", "192.0.2.5");
    expect(inputs.hypervisors).not.to.have.nested.property("[1].address");
  });

  it("mounts the datastore's directory of an NFS export", () => {
    const { datastores } = plan(
      withDatastore("shared", {
        fstype: "nfs4",
        source: "nas:/export",
        target: "/mnt/one",
        options: "rw,vers=4.2",
      }),
    );
    const [volume] = datastores.shared.flatMap((each) => buildNfsVolume(each, "one"));
    expect(datastores.copied).to.deep.equal([]);
    expect(volume?.spec).to.deep.include({
      nfs: { server: "nas", path: "/export/100" },
      mountOptions: ["vers=4.2"],
    });
  });

  it("copies a datastore off the source's own network volume", () => {
    const { copied, shared } = plan(withDatastore("local", homeOnNfs)).datastores;
    expect([copied.map(({ id }) => id), shared]).to.deep.equal([[100], []]);
  });

  it("doesn't count what stays on the source as carried over", () => {
    const references = [{ kind: "vm", id: "7", attributes: ["GATEWAY: 192.0.2.1"] }];
    const { findings } = plan(
      {
        ...withDatastore("shared", { fstype: "ext4" }),
        hosts: [{ ...host, isSource: true }],
        references,
      },
      { claims: { 100: "images" } },
    );
    const outcomes = findings
      .filter(({ name }) => name.includes(":"))
      .map(({ outcome, name }) => `${outcome} ${name}`);
    expect(outcomes).to.have.members([
      "changed reference:datastore:100",
      "changed reference:host:kvm1",
      "changed reference:vm",
    ]);
  });

  it("carries over the database's options, but not its login", () => {
    const block =
      "DB = [ BACKEND = mysql, PASSWD = a, ENCODING = latin1, CONNECTIONS = 25, COMPARE_BINARY = yes ]";
    const { inputs } = plan({
      files: [
        toFile("/etc/one/oned.conf", block, "DB = [ BACKEND = sqlite, TIMEOUT = 2500 ]"),
        toFile("/etc/one/monitord.conf", "DB = [ CONNECTIONS = 25 ]", "DB = [ CONNECTIONS = 15 ]"),
      ],
    });
    expect(inputs.settings).to.deep.equal([
      { file: "/etc/one/oned.conf", path: "DB/COMPARE_BINARY", action: "ins", value: "yes" },
      { file: "/etc/one/monitord.conf", path: "DB/CONNECTIONS", action: "set", value: "25" },
    ]);
    expect(
      validate({ ...inputs, database: { bundled: {} }, image: { reference: "one:1" } }),
    ).to.deep.equal([]);
  });

  it("stores a file that overfills the configuration unencrypted, but only once that is accepted", () => {
    const files = [10_000, 3000].map((lines) =>
      toFile(`${remotes}/tm/a/${lines}`, "echo $TOKEN\n".repeat(lines)),
    );
    const name = `plaintext:${remotes}/tm/a/10000`;
    const list = (accepted: string[]) =>
      plan({ files }, { accepted }).files.map(({ path, secret }) => `${path} ${secret}`);
    expect(plan({ files }).findings.find((each) => each.name === name)?.outcome).to.equal(
      "blocking",
    );
    expect(list([])).to.deep.equal(["tm/a/3000 true"]);
    expect(list([name])).to.deep.equal(["tm/a/10000 false", "tm/a/3000 true"]);
  });

  it("marks the files that may have credentials as secret", () => {
    const texts = {
      "hooks/a": "",
      "tm/a/login": "URL=https://a:b@array",
      "tm/a/rc": "API_KEY=1",
      "tm/a/ln": "# No password\nln",
    };
    const { files } = plan({
      files: Object.entries(texts).map(([path, text]) => toFile(`${remotes}/${path}`, text)),
    });
    expect(files.filter(({ secret }) => !secret).map(({ path }) => path)).to.deep.equal([
      "tm/a/ln",
    ]);
  });

  it("keeps the source's text from controlling the terminal or the shell", () => {
    const text = formatReport(plan({ home: ["a\u001b[2J\nCarried over:; rm -rf $HOME"] }).findings);
    expect(text)
      .to.contain("--accept 'file:/var/lib/one/a?[2J Carried over:; rm -rf $HOME':")
      .and.not.to.contain("\u001b");
  });

  it("has a digest that follows the configuration, but not the data", () => {
    const { digest } = plan({ hosts: [host] });
    expect(plan({ hosts: [host], database: { bytes: 5 }, onegateVms: 9 }).digest).to.equal(digest);
    expect(plan({ hosts: [host], ...withOnedConf("A = 1") }).digest).not.to.equal(digest);
  });
});
