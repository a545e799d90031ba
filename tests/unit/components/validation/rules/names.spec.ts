import { expect } from "chai";
import * as fc from "fast-check";
import * as rules from "../../../../../components/validation/rules/names";
import { kubernetesValues } from "../../../../support/validation/kubernetesValues";
import { describeRule } from "../../../../support/validation/ruleCases";

const forbidden = Array.from("&|:\\\";/'#{}$<>\t\n").map((character) => `a${character}b`);

describe("name rules", () => {
  describeRule("Kubernetes name", rules.dnsLabelRule, {
    allowed: ["a", "1", "one-2", "a".repeat(63)],
    refused: ["", "A", "a.b", "-a", "a-", "a_b", "a".repeat(64), "a\n"],
  });
  describeRule("name of a Kubernetes object", rules.objectNameRule, kubernetesValues.objectName);
  describeRule("name of the component", rules.componentNameRule, {
    allowed: kubernetesValues.serviceName.allowed,
    refused: [...kubernetesValues.serviceName.refused, "1one", "a".repeat(43)],
  });
  describeRule("DNS domain", rules.dnsDomainRule, {
    allowed: ["cluster.local", "cluster.local.", "local", "k8s.example.net"],
    refused: ["", ".local", "a b", "1.2.3.4", "Cluster.Local", "cluster..local", "-a", "a_b.local"],
  });
  describeRule("key of a label", rules.labelKeyRule, kubernetesValues.labelKey);
  describeRule("value of a label", rules.labelValueRule, kubernetesValues.labelValue);
  describeRule("key of an annotation", rules.annotationKeyRule, kubernetesValues.annotationKey);
  describeRule(
    "class of load balancers",
    rules.loadBalancerClassRule,
    kubernetesValues.loadBalancerClass,
  );
  describeRule("host of OpenNebula", rules.hostNameRule, {
    allowed: [
      ...["kvm1", "kvm1.example.net", "a_b", "1a", "KVM-1", "192.0.2.1", "a..b", "a-_.b"],
      "a".repeat(63),
    ],
    refused: [
      "",
      "a",
      "kvm1.",
      "kvm1_",
      "kvm1-",
      ".kvm1",
      "_kvm1",
      "-kvm1",
      "kvm 1",
      "kvm/1",
      "ä1",
      "a".repeat(64),
      "kvm1\n",
      "kvm1:22",
      "localhost",
      "LocalHost",
      "localhost.localdomain",
      "127.0.0.1",
      "0.0.0.0",
      "224.0.0.1",
    ],
  });
  describeRule("cluster of OpenNebula", rules.clusterNameRule, {
    allowed: ["default", "0", "my cluster", "rack-1", "büro", "a,b", "a(b)", "c".repeat(128)],
    refused: ["", " a", "a ", ...forbidden, "c".repeat(129), "ä".repeat(65)],
  });
  describeRule("virtual network", rules.virtualNetworkRule, {
    allowed: ["0", "private", "DMZ-1", "büro", "my network", "a.b", "[a]", "n".repeat(128)],
    refused: ["", " ", " a", ...forbidden, "n".repeat(129)],
  });
});

describe("truncated object name", () => {
  const maxLength = 52;
  const [letters, lettersAndHyphen] = ["abcxyz019", "abcxyz019-"].map((text) => text.split(""));
  const frontEnd = fc
    .tuple(
      fc.constantFrom("a", "one"),
      fc.string({ unit: fc.constantFrom(...(lettersAndHyphen ?? [])), maxLength: 38 }),
      fc.constantFrom(...(letters ?? [])),
    )
    .map((parts) => parts.join(""));
  const part = fc.constantFrom("backup", "backup-verify", "backup-datastores");
  const buildName = (name: string, suffix: string) =>
    rules.buildTruncatedName(maxLength, name, suffix);
  const assertProperty = (property: fc.Property<[string, string, string]>) =>
    fc.assert(property, { numRuns: 2000, seed: 52 });

  it("is the front-end name plus the suffix whenever that fits", async () => {
    const property = fc.property(frontEnd, frontEnd, part, (name, _, suffix) => {
      const fullName = `${name}-${suffix}`;
      expect(buildName(name, suffix) === fullName).to.equal(fullName.length <= maxLength);
    });
    await assertProperty(property);
  });

  it("is always a valid DNS label, and differs between front-ends", async () => {
    const property = fc.property(frontEnd, frontEnd, part, (name, other, suffix) => {
      expect(rules.componentNameRule(name)).to.equal(undefined);
      expect(rules.dnsLabelRule(buildName(name, suffix))).to.equal(undefined);
      expect(buildName(name, suffix).length).to.be.at.most(maxLength);
      const sibling = `${name.slice(0, -1)}${other.slice(-1)}`;
      expect(buildName(name, suffix) === buildName(sibling, suffix)).to.equal(name === sibling);
    });
    await assertProperty(property);
  });
});
