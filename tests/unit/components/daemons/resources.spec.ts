import { describeValidation } from "../../../support/validation/problems";

const path = "services.oned.resources";

describeValidation("container resources", (resources) => ({ services: { oned: { resources } } }), {
  valid: [
    { requests: { cpu: "250m", memory: "768Mi" } },
    { requests: { cpu: 2, memory: 536870912 } },
    { requests: { cpu: "2" }, limits: { cpu: "2000m" } },
    { requests: { memory: "1Gi" }, limits: { memory: "1073741824" } },
    { requests: { memory: "1e9" }, limits: { memory: "1G" } },
    { requests: { "ephemeral-storage": "1Gi" }, limits: { memory: "1Gi" } },
    { requests: { "example.net/gpu": "1" }, limits: { "example.net/gpu": "1" } },
    { requests: { cpu: "1", "hugepages-2Mi": "4Mi" }, limits: { "hugepages-2Mi": "4Mi" } },
    { limits: { "example.net/gpu": "2", cpu: "0.1" } },
    { requests: { cpu: "0" } },
  ],
  invalid: [
    [{ requests: { memory: "512m" } }, "Invalid", `${path}.requests.memory`],
    [{ requests: { memory: "lots" } }, "Invalid", `${path}.requests.memory`],
    [{ requests: { cpu: "-1" } }, "Invalid", `${path}.requests.cpu`],
    [{ requests: { cpu: "2" }, limits: { cpu: "1" } }, "Invalid", `${path}.requests.cpu`],
    [
      { requests: { memory: "1Gi" }, limits: { memory: "1G" } },
      "Invalid",
      `${path}.requests.memory`,
    ],
    [{ limits: { cpus: "1" } }, "Invalid", `${path}.limits`],
    [{ limits: { gpu: "1" } }, "Invalid", `${path}.limits`],
    [{ limits: { "a/b/c": "1" } }, "Invalid", `${path}.limits`],
    [{ limits: { "requests.example.net/gpu": "1" } }, "Invalid", `${path}.limits`],
    [{ limits: { memory: "1Gi", "hugepages-x": "2Mi" } }, "Invalid", `${path}.limits`],
    [{ requests: { "example.net/gpu": "1" } }, "Invalid", `${path}.requests.example.net/gpu`],
    [
      { requests: { "example.net/gpu": "1" }, limits: { "example.net/gpu": "2" } },
      "Invalid",
      `${path}.requests.example.net/gpu`,
    ],
    [{ limits: { "example.net/gpu": "0.5" } }, "Invalid", `${path}.limits.example.net/gpu`],
    [{ limits: { cpu: "1", "hugepages-2Mi": "3Mi" } }, "Invalid", `${path}.limits.hugepages-2Mi`],
    [{ limits: { "hugepages-2Mi": "4Mi" } }, "Required", path],
    [{ limits: { memory: "1 Gi" } }, "Invalid", `${path}.limits.memory`],
    [{ limits: { cpu: "one" } }, "Invalid", `${path}.limits.cpu`],
  ],
});
