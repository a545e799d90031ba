import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { load } from "js-yaml";
import { formatEvaluation, formatEvaluationJson } from "../../../../cli/commands/manifests/report";
import type { Evaluation } from "../../../../cli/lib/evaluate/evaluation";
import { readFixture, projectRoot } from "../../../support/projectFiles";
import { evaluateFunction, evaluateInProcess } from "../../../support/pulumi/evaluateInProcess";
import { repositoryProgram } from "../../../support/pulumi/renderedManifests";

const createConfigMap = (data: pulumi.Input<object>, opts?: pulumi.CustomResourceOptions): void => {
  const metadata = { name: "a" };
  new k8s.core.v1.ConfigMap("a", { metadata, data: data as Record<string, string> }, opts);
};

const getManifestText = ({ files }: Evaluation, name: RegExp): string =>
  files.find(({ file }) => name.test(file))?.text ?? "";

/** Concatenates everything that is displayed or written. */
function getAllOutput(evaluation: Evaluation): string {
  return [
    formatEvaluation(evaluation, "."),
    formatEvaluationJson(evaluation, "."),
    ...evaluation.files.map(({ text }) => text),
  ].join();
}

async function getFailureMessage(program: () => unknown, files = {}): Promise<string> {
  const error: unknown = await evaluateFunction(program, files).catch((reason: unknown) => reason);
  return error instanceof Error ? error.message : "";
}

describe("offline evaluation of a program with many resource kinds", () => {
  const cwd = join(projectRoot, "tests", "fixtures", "everything");
  let evaluation: Evaluation;
  let withSecrets: Evaluation;

  before(async () => {
    evaluation = await evaluateInProcess({ cwd });
    withSecrets = await evaluateInProcess({ cwd, withSecrets: true });
  });

  it("preserves every field of a manifest", () => {
    // The names of the ConfigMap and the Secret end in a hash of their content.
    const text = getManifestText(evaluation, /statefulset/).replace(/-[0-9a-f]{8}$/gm, "-<hash>");
    expect(text).to.equal(readFixture("everything/statefulset.yaml"));
  });

  it("uses placeholders for secrets, and writes configured secrets on request", () => {
    const data = (evaluation: Evaluation): unknown =>
      (load(getManifestText(evaluation, /-secret-/)) as { stringData: object }).stringData;
    const placeholders = ["given", "harmless", "made", "private", "public", "token"].map((key) => [
      key,
      `placeholder-for-secret-${key}`,
    ]);
    const hidden = Object.fromEntries(placeholders) as object;
    expect(data(evaluation)).to.deep.equal(hidden);
    const known = { given: "correct-horse-battery", harmless: "value-of-no-consequence" };
    expect(data(withSecrets)).to.deep.equal({ ...hidden, ...known });
  });

  it("never displays a secret, even when secrets are written", () => {
    const shown =
      getAllOutput(evaluation) +
      formatEvaluation(withSecrets, ".") +
      formatEvaluationJson(withSecrets, ".");
    for (const secret of ["correct-horse-battery", "registry-password", "AAABAFsNXTvZ"]) {
      expect(shown.includes(secret), secret).to.equal(false);
      expect(shown.includes(Buffer.from(secret).toString("base64")), secret).to.equal(false);
    }
  });

  it("shows resources, images, outputs, placeholders and warnings", () => {
    const text = formatEvaluation(evaluation, ".");
    expect(text).to.match(/Group group\n(.*\n)* {5}└─ StatefulSet everything \(set\)\n/);
    expect(text).to.contain("everything:1234\n    context program\n    platform linux/amd64");
    expect(text).to.contain("PASSWORD=[secret]").and.to.contain("secretOutput: [secret]");
    expect(text).to.contain("url: http://everything.load-balancer.invalid/");
    expect(evaluation.warnings).to.deep.equal(["mind the gap"]);
  });
});

describe("offline evaluation of a failing program", () => {
  const failLater = (): pulumi.Output<string> =>
    pulumi.output(1).apply(() => {
      throw new Error("too late");
    });
  const problems = "2 problems:\n  - a: look at b\n  - b: no";
  const cases: Readonly<Record<string, readonly [program: () => unknown, told: string]>> = {
    "an error that the program throws": [
      () => Promise.reject(new Error("no such luck")),
      "no such luck",
    ],
    "an unhandled error in an apply": [() => void failLater(), "too late"],
    "an error in a resource input": [
      () => {
        createConfigMap({ b: failLater() });
      },
      "too late",
    ],
    "each problem of a component's arguments": [
      () => Promise.reject(new pulumi.InputPropertiesError({ message: problems, errors: [] })),
      problems,
    ],
    "an error in a transform": [
      () => {
        const reject = (): never => {
          throw new Error("not here");
        };
        createConfigMap({}, { transforms: [reject] });
      },
      "not here",
    ],
    "an error that the program logs": [
      () => void pulumi.log.error("that won't do"),
      "that won't do",
    ],
  };
  for (const [title, [program, expected]] of Object.entries(cases)) {
    it(`reports ${title}`, async () => {
      expect(await getFailureMessage(program)).to.contain(expected);
    });
  }

  it("redacts configured secrets from the error", async () => {
    const program = (): never => {
      throw new Error(`bad: ${new pulumi.Config().require("password")}`);
    };
    const stack = { "Pulumi.dev.yaml": "config: { sample:password: hunter22 }" };
    expect(await getFailureMessage(program, stack)).to.equal("bad: [secret]");
  });
});

describe("offline evaluation of a custom program", () => {
  it("uses a placeholder for outputs of an unknown provider", async () => {
    class Bucket extends pulumi.CustomResource {
      declare readonly arn: pulumi.Output<{ part: string }>;
      constructor(name: string) {
        super("cloud:index:Bucket", name, { arn: undefined });
      }
    }
    const evaluation = await evaluateFunction(() => {
      const { arn } = new Bucket("b");
      createConfigMap({ arn, part: arn.part });
      return { arn };
    });
    const data = "arn: placeholder-for-b-arn.unknown\n  part: placeholder-for-b-arn.part.unknown\n";
    expect(getManifestText(evaluation, /configmap/)).to.contain(data);
    expect(formatEvaluation(evaluation, ".")).to.contain(
      "placeholder-for-b-arn.unknown: a value of b-arn\n",
    );
    expect(evaluation.outputs).to.deep.equal({ arn: "placeholder-for-output-arn" });
  });

  it("warns about values that it can't render accurately", async () => {
    const { warnings } = await evaluateFunction(() => {
      createConfigMap(pulumi.secret({ b: "hunter22", none: pulumi.output(undefined) }));
      new k8s.helm.v3.Release("chart", { chart: "nginx" });
      const spec = { type: "NodePort", ports: [{ port: 1 }] };
      const service = new k8s.core.v1.Service("s", { metadata: { name: "s" }, spec });
      return { url: pulumi.interpolate`http://host:${service.spec.ports[0]?.nodePort}` };
    });
    expect([...warnings].sort().join("\n")).to.match(
      /^ConfigMap a: data is secret as a whole.*\nkubernetes:helm.*Release chart expands to objects.*\noutput url has a string that contains a value.*$/,
    );
  });

  it("applies the provider's namespace, and resolves a resource read by its name", async () => {
    const evaluation = await evaluateFunction(() => {
      const { metadata } = k8s.core.v1.Service.get("found", "there/service");
      const provider = new k8s.Provider("p", { namespace: "home" });
      createConfigMap({ name: metadata.name, space: metadata.namespace }, { provider });
    });
    expect(getManifestText(evaluation, /configmap/)).to.contain("name: service\n  space: there\n");
    expect(getManifestText(evaluation, /configmap/)).to.contain("namespace: home\n");
    expect(formatEvaluation(evaluation, ".")).not.to.contain("Service found");
  });
});

describe("offline evaluation of a front-end", () => {
  const evaluate = (password: string, withSecrets = false): Promise<Evaluation> => {
    const stack = `config:\n  image: { reference: "registry.example/one:7.4.0" }\n  credentials: { oneadminPassword: ${password} }\n`;
    const project = readFileSync(join(projectRoot, "Pulumi.yaml"), "utf8");
    const files = { "Pulumi.yaml": project, "Pulumi.dev.yaml": stack };
    return evaluateFunction(undefined, files, { withSecrets, program: repositoryProgram });
  };

  it("hides the oneadmin password, and writes a plaintext one on request", async () => {
    expect(getAllOutput(await evaluate("correct-horse-battery"))).not.to.contain("correct-horse");
    const shown = await evaluate("correct-horse-battery", true);
    expect(formatEvaluation(shown, ".") + formatEvaluationJson(shown, ".")).not.to.contain(
      "correct-horse",
    );
    const secret = (evaluation: Evaluation): string =>
      getManifestText(evaluation, /secret-.*credentials/);
    expect(secret(shown)).to.contain("oneadmin-password: correct-horse-battery\n");
    const encrypted = await evaluate("{ secure: AAAB }", true);
    expect(secret(encrypted)).to.contain("oneadmin-password: placeholder-for-");
  });

  it("reports an invalid password without showing it", async () => {
    const failure: unknown = await evaluate('"correct horse\\tbattery"').catch(String);
    expect(failure).to.contain("credentials.oneadminPassword").and.not.to.contain("horse");
  });
});
