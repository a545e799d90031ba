import { expect } from "chai";
import { UsageError } from "../../../cli/lib/util/errors";
import { dispatch } from "../../../cli/run";
import { FakePulumiCli } from "../../support/cli/fakePulumiCli";
import { expectRejection } from "../../support/mocha/errors";
import { projectRoot } from "../../support/projectFiles";

/** Runs a command line. A command that gets past parsing fails with the name of the stack that it would evaluate. */
function runCli(line: string): ReturnType<typeof dispatch> {
  const pulumi = new FakePulumiCli();
  pulumi.selected = "dev";
  return dispatch(line.match(/\S+/g) ?? [], {
    execOptions: { cwd: projectRoot, env: { HOME: "/nowhere" } },
    pulumi,
    evaluate: ({ stack }) => Promise.reject(new Error(`evaluates ${stack}`)),
    log: () => undefined,
  });
}

const statusExample = "npx opennebula-kubernetes status --stack live";

const helpLines = [
  ["--version", "opennebula-kubernetes "],
  ["-v", "opennebula-kubernetes "],
  ["version", "opennebula-kubernetes "],
  ["", "Usage: npx opennebula-kubernetes <command>"],
  ["?", "Usage: npx opennebula-kubernetes <command>"],
  ["help --help", "Usage: npx opennebula-kubernetes <command>"],
  ["help up", "npx opennebula-kubernetes up --stack live"],
  ["--help status", statusExample],
  ["status help", statusExample],
  ["status live --help", statusExample],
  ["status --stack live -h", statusExample],
  ["check -yh", "Usage: npx opennebula-kubernetes check"],
  ["backup restore --help", "vm-backup restore"],
  ["one help", "one onehost list"],
] as const;

const acceptedLines = [
  ["--stack live status", "live"],
  ["--json status", "dev"],
  ["--stack live one onevm list", "live"],
  ["one -- --stack live onevm list --help", "live"],
  ["one vm list", "dev"],
  ["status -slive", "live"],
  ["status --stack live --stack=live", "live"],
  ["status --stack Pulumi.live.yaml", "live"],
  ["hypervisors drain kvm1,kvm2", "dev"],
  ["hypervisors --all patch -s live", "live"],
] as const;

/** Invalid command lines by error code, each with a fact that the message must contain. */
const rejectedLines: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  MissingCommand: [["--stack live", "--stack"]],
  UnknownCommand: [
    ["statsu", "Did you mean status?"],
    ["backups", "Did you mean backup?"],
    ["vmBackup list", "Did you mean vm-backup?"],
    ["helm-install", "npx opennebula-kubernetes --help"],
    ["constructor", "npx opennebula-kubernetes --help"],
    ["deploy", "Did you mean up?"],
    ["apply -f Pulumi.dev.yaml", "Did you mean up?"],
    ["plan", "Did you mean preview?"],
    ["template", "Did you mean manifests?"],
    ["uninstall", "Did you mean destroy?"],
    ["delete demo", "Did you mean demo --delete?"],
    ["must-gather", "Did you mean support-bundle?"],
    ["config set replicas 3", "Did you mean pulumi config?"],
    ["drain kvm1", "Did you mean hypervisors drain?"],
    ["restore web", "Did you mean vm-backup restore?"],
    ["onehost list", "Did you mean one onehost?"],
    ["hypervisors drian kvm1", "Did you mean drain?"],
    ["hypervisors kvm1 drain", "Did you mean hypervisors drain kvm1?"],
    ["hypervisors uncordon kvm1", "Did you mean resume?"],
    ["hypervisors list", "status"],
    ["hypervisors add kvm3", "`hypervisors`"],
    ["vm-backup now", "kubectl -n one create job --from=cronjob/one-vm-backup"],
  ],
  UnknownOption: [
    ["manifests --outt here", "Did you mean --out?"],
    ["status -stack live", "Did you mean --stack?"],
    ["up -stack live", "Did you mean --stack?"],
    ["status --json=no", "--json takes no value"],
    ["status -o json", "Did you mean --json?"],
    ["status -n one", "--stack"],
    ["status --context lab", "kubernetes:context"],
    ["status --ldap", "npx opennebula-kubernetes status --help"],
    ["hypervisors drain kvm1 --yes", "--yes"],
    ["hypervisors drain --all", "`patch`"],
    ["vm-backup restore web --inplace", "Did you mean --in-place?"],
  ],
  UnsupportedOption: [
    ["up --set replicas=3", "stack configuration file"],
    ["up --namespace one", "stack configuration file"],
    ["up --context lab", "kubernetes:context"],
    ["up --dry-run", "`preview`"],
  ],
  ExcessArguments: [
    ["status live", "--stack live"],
    ["status stack=live", "Did you mean --stack=live?"],
    ["status —stack live", "Did you mean --stack?"],
    ["up live", "--stack live"],
    ["up --stack live other", "'other'"],
    ["up -f values.yaml", "'values.yaml'"],
    ["backup restore", "vm-backup restore"],
    ["demo delete", "Did you mean --delete?"],
  ],
  InvalidArgument: [
    ["status --stack a --stack b", "already set to 'a'"],
    ["status --stack=", "requires a value"],
    ["status --stack --json", "requires a value"],
  ],
  OptionMissingArgument: [["one --front-end", "--front-end"]],
  DirectoryNotFound: [["status --cwd /no/such/directory", "/no/such/directory"]],
};

describe("command line", () => {
  for (const [line, expected] of helpLines) {
    it(`prints help or the version for "${line}"`, async () => {
      const { text, code } = await runCli(line);
      expect(text).to.contain(expected);
      expect(code).to.equal(0);
    });
  }

  for (const [line, stack] of acceptedLines) {
    it(`runs "${line}" on the stack ${stack}`, async () => {
      expect(await runCli(line).catch(String)).to.equal(`Error: evaluates ${stack}`);
    });
  }

  for (const [code, lines] of Object.entries(rejectedLines)) {
    for (const [line, fact] of lines) {
      it(`rejects "${line}" with ${code}`, async () => {
        const error = await expectRejection(runCli(line), code);
        expect(error).to.be.instanceOf(UsageError);
        expect(error.message).to.contain(fact);
      });
    }
  }

  for (const [line, fact] of [
    ["up --stack hypervisor", '"hypervisor"'],
    ["diff main", "--base main"],
    ["demo --opennebula latest", "latest"],
    ["vm-backup restore", "restore"],
  ] as const) {
    it(`reports "${line}" as a usage error`, async () => {
      const error = await runCli(line).catch((reason: unknown) => reason);
      expect(error).to.be.instanceOf(UsageError).with.property("message").that.contains(fact);
    });
  }

  for (const [command, subcommands] of [
    ["hypervisors", ["drain", "patch", "resume", "forecast", "dead"]],
    ["vm-backup", ["list", "restore", "file", "export"]],
  ] as const) {
    for (const subcommand of subcommands) {
      it(`prints the help of ${command} ${subcommand}, and lists it in the help of ${command}`, async () => {
        const invocation = `npx opennebula-kubernetes ${command} ${subcommand}`;
        const { text, code } = await runCli(`${command} ${subcommand} --help`);
        expect(code).to.equal(0);
        expect(text).to.contain(`Usage: ${invocation}`).and.contain(`Example: ${invocation}`);
        expect(text).to.contain("--stack NAME");
        expect((await runCli(command)).text).to.match(new RegExp(`^  ${subcommand} +[A-Z]`, "m"));
      });
    }
  }
});
