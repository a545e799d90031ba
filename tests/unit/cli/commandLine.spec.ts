import { expect } from "chai";
import { failureAnswer } from "../../../cli/lib/pulumi/commandContext";
import { answerTo } from "../../../cli/run";
import { projectFolder } from "../../support/projectFiles";
import { PulumiStub } from "../../support/pulumiStub";

/** What the command answers to a line. A verb that goes on names the stack that it would read. */
async function answerOf(line: string): Promise<string> {
  const pulumi = new PulumiStub();
  pulumi.selected = "dev";
  const words = line.match(/"[^"]*"|\S+/g) ?? [];
  const tools = {
    place: { folder: projectFolder, env: { HOME: "/nowhere" } },
    pulumi,
    rehearse: ({ stack }: { readonly stack: string }) =>
      Promise.reject(new Error(`goes on with ${stack}`)),
    say: () => undefined,
  };
  const args = words.map((word) => word.replaceAll('"', ""));
  const { text, code } = await answerTo(args, tools).catch(failureAnswer);
  return `${code}: ${text}`;
}

/** Lines that people type who know other commands, or this one only a little, with what comes. */
const typed: readonly (readonly [line: string, answer: string])[] = [
  // Versions and help.
  ["--version", "0: opennebula-kubernetes "],
  ["-v", "0: opennebula-kubernetes "],
  ["version", "0: opennebula-kubernetes "],
  ["", "  status       shows the front-end"],
  ["?", "  status       shows the front-end"],
  ["help up", "npx opennebula-kubernetes up --stack live"],
  ["--help status", "npx opennebula-kubernetes status --stack live"],
  ["status help", "npx opennebula-kubernetes status --stack live"],
  ["status live --help", "npx opennebula-kubernetes status --stack live"],
  ["backup restore --help", "write `restore` into the stack's file"],
  ["one help", "one onehost list"],
  // A verb under its former name.
  ["start --help", "0: Shows what the program would deploy"],
  ["rehearse --outt here", "isn't an option of manifests; did you mean --out?"],
  // A verb under another name.
  ["statsu", "did you mean status?"],
  ["STATUS", "did you mean status?"],
  ["backups", "did you mean backup?"],
  ["vmBackup list", "did you mean vm-backup?"],
  ["helm-install", '2: "helm-install" isn\'t a command; npx'],
  ["install", "did you mean up?"],
  ["apply -f Pulumi.dev.yaml", "did you mean up?"],
  ["plan", "did you mean preview?"],
  ["template", "did you mean manifests?"],
  ["uninstall", "did you mean destroy?"],
  ["delete demo", "did you mean demo --delete?"],
  ["logs", "did you mean kubectl -n one logs one-0 -c oned?"],
  ["config set replicas 3", "did you mean pulumi config?"],
  ["drain kvm1", "did you mean hypervisors drain?"],
  ["restore web", "did you mean vm-backup restore?"],
  ["onehost list", "did you mean one onehost?"],
  ["get vms", "did you mean one onevm list?"],
  ["npx opennebula-kubernetes status", "did you mean status?"],
  // Another order, other hyphens, a stack without its option.
  ["--stack live status", "goes on with live"],
  ["--json status", "goes on with dev"],
  ["--stack live one onevm list", "goes on with live"],
  ["--stack live", "The command is missing; write one before --stack"],
  ["status live", "write --stack live for a stack."],
  ["status stack=live", "write --stack=live."],
  ["status -stack live", "-stack lacks a hyphen; write --stack."],
  ["status —stack live", "write --stack."],
  ["status --stack Pulumi.live.yaml", "goes on with live"],
  ["status --stack a --stack b", '--stack is both "a" and "b"; write one of them.'],
  ["status --stack=", "--stack has no value"],
  ["status --stack live -h", "npx opennebula-kubernetes status --stack live"],
  ["status --json=no", '--json takes no value; leave out "no".'],
  ["status --cwd /no/such/folder", "there is no such folder"],
  ["hypervisors kvm1 drain", "write hypervisors drain kvm1 instead."],
  ["hypervisors drain kvm1,kvm2", "goes on with dev"],
  ["one vm list", "goes on with dev"],
  ["one --front-end", "--front-end has no value"],
  // Habits from kubectl and Helm.
  ["status -o json", "did you mean --json?"],
  ["status -n one", "name only the stack, with --stack."],
  ["status --context lab", "write kubernetes:context into the stack's file"],
  ["status --watch", "put the command watch before this one."],
  ["hypervisors drain kvm1 --yes", "nothing is asked, so leave it out."],
  ["up live", "write --stack live if it is a stack."],
  ["up -stack live", "-stack lacks a hyphen"],
  ["up --stack live other", 'Unexpected "other"'],
  ["up -f values.yaml", 'Unexpected "values.yaml"'],
  ["up --set replicas=3", "Settings are in the stack's file"],
  ["up --namespace one", "Settings are in the stack's file"],
  ["up --context lab", "write kubernetes:context there."],
  ["up --dry-run", "`preview` shows what `up` would change"],
  ["up --stack hypervisor", 'There is no stack "hypervisor"'],
  // Words and options that one verb lacks.
  ["backup restore", "run vm-backup restore for a virtual machine."],
  ["backup now", "leave it out, since a backup is made now."],
  ["demo delete", "write --delete."],
  ["demo --remove", "did you mean --delete?"],
  ["demo --version 7.2", "did you mean --opennebula?"],
  ["demo --opennebula latest", '"latest" is not an OpenNebula version'],
  ["bundle --output here", "did you mean --out?"],
  ["status --ldap", "--ldap isn't an option of status; npx opennebula-kubernetes status --help"],
  ["hypervisors list", "status shows the hypervisors."],
  ["hypervisors add kvm3", "change the list `hypervisors` in the stack's file, and run up."],
  ["hypervisors uncordon kvm1", "did you mean resume?"],
  ["vm-backup now", "kubectl -n one create job --from=cronjob/one-vm-backup"],
  ["vm-backup restore", "Name the virtual machine after restore."],
  ["vm-backup restore web --inplace", "did you mean --in-place?"],
];

describe("what people type", () => {
  for (const [line, answer] of typed) {
    it(`gets an answer that helps: ${line || "nothing"}`, async () => {
      expect(await answerOf(line)).to.contain(answer);
    });
  }

  for (const [verb, actions] of [
    ["hypervisors", ["drain", "patch", "resume", "forecast", "dead"]],
    ["vm-backup", ["list", "restore", "file", "export"]],
  ] as const) {
    for (const action of actions) {
      it(`gets help for ${verb} ${action}`, async () => {
        const answer = await answerOf(`${verb} ${action} --help`);
        expect(answer).to.match(/^0: [A-Z]/);
        expect(answer).to.contain(`Example: npx opennebula-kubernetes ${verb} ${action}`);
        expect(answer).to.contain("--stack NAME");
      });
    }
  }
});
