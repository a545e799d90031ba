import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { load } from "js-yaml";
import { document, summary } from "../../cli/commands/manifests/summary";
import type { Rehearsal } from "../../cli/lib/evaluate/evaluate";
import { rehearseFunction, rehearseHere } from "../support/inProcess";
import { fixture, projectFolder } from "../support/projectFiles";
import { ownProgram } from "../support/rehearsed";

const config = (data: pulumi.Input<object>, opts?: pulumi.CustomResourceOptions): void => {
  const metadata = { name: "a" };
  new k8s.core.v1.ConfigMap("a", { metadata, data: data as Record<string, string> }, opts);
};

const textOf = ({ files }: Rehearsal, name: RegExp): string =>
  files.find(({ file }) => name.test(file))?.text ?? "";

/** All that is written and shown. */
function allOf(found: Rehearsal): string {
  return [summary(found, "."), document(found, "."), ...found.files.map(({ text }) => text)].join();
}

async function failureOf(program: () => unknown, files = {}): Promise<string> {
  const error: unknown = await rehearseFunction(program, files).catch((reason: unknown) => reason);
  return error instanceof Error ? error.message : "";
}

describe("the rehearsal of a program with everything in it", () => {
  const cwd = join(projectFolder, "tests", "fixtures", "everything");
  let found: Rehearsal;
  let open: Rehearsal;

  before(async () => {
    found = await rehearseHere({ cwd });
    open = await rehearseHere({ cwd, withSecrets: true });
  });

  it("loses no field of a manifest", () => {
    // The names of the ConfigMap and the Secret end in a hash of their content.
    const text = textOf(found, /statefulset/).replace(/-[0-9a-f]{8}$/gm, "-<hash>");
    expect(text).to.equal(fixture("everything/statefulset.yaml"));
  });

  it("has placeholders for secrets, and writes those of the configuration on demand", () => {
    const data = (rehearsal: Rehearsal): unknown =>
      (load(textOf(rehearsal, /-secret-/)) as { stringData: object }).stringData;
    const made = ["given", "harmless", "made", "private", "public", "token"].map((key) => [
      key,
      `placeholder-for-secret-${key}`,
    ]);
    const hidden = Object.fromEntries(made) as object;
    expect(data(found)).to.deep.equal(hidden);
    const known = { given: "correct-horse-battery", harmless: "value-of-no-consequence" };
    expect(data(open)).to.deep.equal({ ...hidden, ...known });
  });

  it("shows no secret, whatever is written", () => {
    const shown = allOf(found) + summary(open, ".") + document(open, ".");
    for (const secret of ["correct-horse-battery", "registry-password", "AAABAFsNXTvZ"]) {
      expect(shown.includes(secret), secret).to.equal(false);
      expect(shown.includes(Buffer.from(secret).toString("base64")), secret).to.equal(false);
    }
  });

  it("shows resources, images, outputs, placeholders and warnings", () => {
    const text = summary(found, ".");
    expect(text).to.match(/Group group\n(.*\n)* {5}└─ StatefulSet everything \(set\)\n/);
    expect(text).to.contain("everything:1234\n    context program\n    platform linux/amd64");
    expect(text).to.contain("PASSWORD=[secret]").and.to.contain("secretOutput: [secret]");
    expect(text).to.contain("url: http://everything.load-balancer.invalid/");
    expect(found.warnings).to.deep.equal(["mind the gap"]);
  });
});

describe("a failing rehearsal", () => {
  const late = (): pulumi.Output<string> =>
    pulumi.output(1).apply(() => {
      throw new Error("too late");
    });
  const problems = "2 problems:\n  - a: look at b\n  - b: no";
  const cases: Readonly<Record<string, readonly [program: () => unknown, told: string]>> = {
    "what the program throws": [() => Promise.reject(new Error("no such luck")), "no such luck"],
    "what it throws where nobody catches it": [() => void late(), "too late"],
    "what becomes of a value that it uses": [
      () => {
        config({ b: late() });
      },
      "too late",
    ],
    "each problem of a component's arguments": [
      () => Promise.reject(new pulumi.InputPropertiesError({ message: problems, errors: [] })),
      problems,
    ],
    "why a transform refuses a resource": [
      () => {
        const refuse = (): never => {
          throw new Error("not here");
        };
        config({}, { transforms: [refuse] });
      },
      "not here",
    ],
    "an error that it logs": [() => void pulumi.log.error("that won't do"), "that won't do"],
  };
  for (const [title, [program, told]] of Object.entries(cases)) {
    it(`names ${title}`, async () => {
      expect(await failureOf(program)).to.contain(told);
    });
  }

  it("shows no secret of the configuration", async () => {
    const program = (): never => {
      throw new Error(`bad: ${new pulumi.Config().require("password")}`);
    };
    const stack = { "Pulumi.dev.yaml": "config: { sample:password: hunter22 }" };
    expect(await failureOf(program, stack)).to.equal("bad: [secret]");
  });
});

describe("the rehearsal of a user's own program", () => {
  it("has a placeholder for values of a provider that it doesn't know", async () => {
    class Bucket extends pulumi.CustomResource {
      declare readonly arn: pulumi.Output<{ part: string }>;
      constructor(name: string) {
        super("cloud:index:Bucket", name, { arn: undefined });
      }
    }
    const found = await rehearseFunction(() => {
      const { arn } = new Bucket("b");
      config({ arn, part: arn.part });
      return { arn };
    });
    const data = "arn: placeholder-for-b\n  part: placeholder-for-b\n";
    expect(textOf(found, /configmap/)).to.contain(data);
    expect(summary(found, ".")).to.contain("placeholder-for-b: a value of Bucket b\n");
    expect(found.outputs).to.deep.equal({ arn: "placeholder-for-output-arn" });
  });

  it("warns of what it can't show as it will be", async () => {
    const { warnings } = await rehearseFunction(() => {
      config(pulumi.secret({ b: "hunter22", none: pulumi.output(undefined) }));
      new k8s.helm.v3.Release("chart", { chart: "nginx" });
      const spec = { type: "NodePort", ports: [{ port: 1 }] };
      const service = new k8s.core.v1.Service("s", { metadata: { name: "s" }, spec });
      return { url: pulumi.interpolate`http://host:${service.spec.ports[0]?.nodePort}` };
    });
    expect([...warnings].sort().join("\n")).to.match(
      /^ConfigMap a: data is secret as a whole.*\nkubernetes:helm.*Release chart stands for objects that only.*\noutput url has a text with a value in it that only.*$/,
    );
  });

  it("puts objects into the provider's namespace, and looks up what exists by its name", async () => {
    const found = await rehearseFunction(() => {
      const { metadata } = k8s.core.v1.Service.get("found", "there/service");
      const provider = new k8s.Provider("p", { namespace: "home" });
      config({ name: metadata.name, space: metadata.namespace }, { provider });
    });
    expect(textOf(found, /configmap/)).to.contain("name: service\n  space: there\n");
    expect(textOf(found, /configmap/)).to.contain("namespace: home\n");
    expect(summary(found, ".")).not.to.contain("Service found");
  });
});

describe("the rehearsal of a front-end", () => {
  const rehearse = (password: string, withSecrets = false): Promise<Rehearsal> => {
    const stack = `config:\n  image: { reference: "registry.example/one:7.4.0" }\n  credentials: { oneadminPassword: ${password} }\n`;
    const project = readFileSync(join(projectFolder, "Pulumi.yaml"), "utf8");
    const files = { "Pulumi.yaml": project, "Pulumi.dev.yaml": stack };
    return rehearseFunction(undefined, files, { withSecrets, program: ownProgram });
  };

  it("hides its password, and writes one that the stack has in the clear on demand", async () => {
    expect(allOf(await rehearse("correct-horse-battery"))).not.to.contain("correct-horse");
    const shown = await rehearse("correct-horse-battery", true);
    expect(summary(shown, ".") + document(shown, ".")).not.to.contain("correct-horse");
    const secret = (found: Rehearsal): string => textOf(found, /secret-.*credentials/);
    expect(secret(shown)).to.contain("oneadmin-password: correct-horse-battery\n");
    const sealed = await rehearse("{ secure: AAAB }", true);
    expect(secret(sealed)).to.contain("oneadmin-password: placeholder-for-");
  });

  it("names a password that breaks a rule, and doesn't show it", async () => {
    const failure: unknown = await rehearse('"correct horse\\tbattery"').catch(String);
    expect(failure).to.contain("credentials.oneadminPassword").and.not.to.contain("horse");
  });
});
