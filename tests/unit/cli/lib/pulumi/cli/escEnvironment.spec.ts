import { expect } from "chai";
import { variablesIn } from "../../../../../../cli/lib/pulumi/cli/escEnvironment";

describe("variables of ESC environments", () => {
  it("are read from Pulumi's second table, with values of several lines", () => {
    const output = `KEY                VALUE
kubernetes:context  a

ENVIRONMENT VARIABLE       VALUE
AWS_REGION                 eu-central-1
A_LONG_NAME_OF_A_VARIABLE  
TEXT                       one
                           
                             two  words
KUBECONFIG                 /tmp/esc-1

Environment diagnostics:
KUBECONFIG                 /tmp/other
`;
    expect(variablesIn(output)).to.deep.equal({
      AWS_REGION: "eu-central-1",
      A_LONG_NAME_OF_A_VARIABLE: "",
      TEXT: "one\n\n  two  words",
      KUBECONFIG: "/tmp/esc-1",
    });
  });

  it("are none without an environment", () => {
    expect(variablesIn("KEY  VALUE\nname  one\n")).to.deep.equal({});
  });
});
