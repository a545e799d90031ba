import { expect } from "chai";
import {
  parseQuantity,
  resourceRule,
  sizeRule,
  wholeNumberRule,
} from "../../../../../components/validation/rules/quantity";
import { kubernetesValues } from "../../../../support/validation/kubernetesValues";
import { describeRule } from "../../../../support/validation/ruleCases";

describe("Kubernetes quantity", () => {
  it("is parsed as Kubernetes parses it", () => {
    const amounts = {
      "1": 1,
      "+1": 1,
      ".5": 0.5,
      "1.": 1,
      "1500m": 1.5,
      "2k": 2000,
      "1Ki": 1024,
      "1.5Gi": 1.5 * 2 ** 30,
      "1e3": 1000,
      "1E3": 1000,
      "1E": 1e18,
      "5e-1": 0.5,
      "-1Mi": -(2 ** 20),
    };
    for (const [text, amount] of Object.entries(amounts)) {
      expect(parseQuantity(text)).to.equal(amount);
    }
  });

  describeRule("of a volume", sizeRule, {
    ...kubernetesValues.size,
    refused: [...kubernetesValues.size.refused, "", "100m", "512m", "50", "1", "20M", "50Ki"],
  });

  describeRule("of memory", resourceRule("memory"), {
    ...kubernetesValues.memory,
    refused: [...kubernetesValues.memory.refused, "", "512m", "1n", "1u", "512", "1k"],
  });

  describeRule("of cpu", resourceRule("cpu"), {
    allowed: ["0", "1", "2", "99", "250m", "0.25", "1e0", ".5", "1k", "100u"],
    refused: ["", "-1", "500", "1 core", "250M m", "x", "1cpu", "--1", "1e", "m", "1.5.1"],
  });
});

const rule = wholeNumberRule("a timeout", 10, 20, "seconds");

describeRule("a whole number within bounds", rule, {
  allowed: [10, 15, 20],
  refused: [9, 21, 10.5, -10, NaN, Infinity],
});

describe("violation of an integer range", () => {
  it("states the bounds, and the unit if there is one", () => {
    expect(rule(9)).to.equal("is not a timeout. Use a whole number of seconds from 10 to 20.");
    expect(wholeNumberRule("a port number", 1, 65535)(0)).to.equal(
      "is not a port number. Use a whole number from 1 to 65535.",
    );
  });
});
