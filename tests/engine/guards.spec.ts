import { expect } from "chai";
import { componentType, packageName } from "../../components/util";
import { pythonCommands, RoutedStack } from "../support/engine/routes";
import { kubectl, serializeList, removeNamespace } from "../support/kubernetes/kubectl";
import { useTools } from "../support/mocha/tools";

const name = "guards-test";
const args = { version: "7.2.0", image: { reference: "registry.example.net/one:7.2.0" } };
const stackTrace = /unhandled exception|Traceback|error serializing|\.[jt]s:\d+/;

// Each of these previews ends at the component's validation or own hook, so it is quick.
describe("the component's guards under the real engine", () => {
  const stack = new RoutedStack();

  before(async () => {
    await stack.initialize();
    const root = "urn:pulumi:test::routes::pulumi:pulumi:Stack::routes-test";
    await stack.importState([
      { urn: root, type: "pulumi:pulumi:Stack", custom: false },
      {
        urn: `urn:pulumi:test::routes::${componentType}::one`,
        type: componentType,
        custom: false,
        parent: root,
        inputs: {
          ...args,
          version: "7.4.0",
        },
        outputs: { imageReference: "registry.example.net/one:7.4.0" },
      },
    ]);
  });

  after(() => removeNamespace(name));

  for (const route of ["typescript", "python", "inline"] as const) {
    describe(`through ${route}`, () => {
      if (route === "python") useTools(...pythonCommands);

      it("reject a downgrade in the preview", async () => {
        stack.declare({ name: "one", args });
        const { code, output } = await stack.run(route, ["preview"]);
        expect(output).to.contain('"7.2.0" is older than the deployed "7.4.0"');
        // The engine interrupts the program, and Pulumi's Python runner may print where it was.
        expect(output.replaceAll("Traceback", "")).not.to.match(stackTrace);
        expect(code).not.to.equal(0);
      });

      if (route === "inline") return;

      it("print only the message of an invalid input", async () => {
        const mistake = { hostname: "a b" };
        const inputs =
          route === "python" ? { args, secretArgs: mistake } : { args: { ...args, ...mistake } };
        stack.declare({ name: "other", ...inputs });
        const { code, output } = await stack.run(route, ["preview"]);
        expect(output).to.contain("is not a DNS name").and.not.to.match(stackTrace);
        expect(code).not.to.equal(0);
      });
    });
  }

  it("read the cluster of an explicit provider through the plugin, and reject a front-end that the state lacks", async () => {
    const labels = { "app.kubernetes.io/managed-by": packageName };
    const template = { metadata: { labels }, spec: { containers: [{ name, image: name }] } };
    const statefulSet = {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: {
        name,
        namespace: name,
        labels,
      },
      spec: {
        replicas: 0,
        serviceName: name,
        selector: { matchLabels: labels },
        template,
      },
    };
    const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
    await kubectl(["apply", "-f", "-"], { input: serializeList([namespace, statefulSet]) });
    stack.declare({ name, args, kubeconfig: "secret" });
    const { code, output } = await stack.run("plugin", ["preview"]);
    expect(output).to.contain(`Front-end ${name} already exists`).and.contain("`aliases`");
    expect(code).not.to.equal(0);
  });
});
