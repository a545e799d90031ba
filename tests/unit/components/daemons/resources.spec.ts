import { itJudges } from "../../../support/ruleTable";

itJudges("resources of a role", (resources) => ({ services: { oned: { resources } } }), {
  allowed: [
    { requests: { cpu: "250m", memory: "512Mi" } },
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
  refused: [
    [{ requests: { memory: "512m" } }, 'requests.memory: "512m" asks for thousandths of a byte'],
    [{ requests: { memory: "lots" } }, 'requests.memory: "lots" is not a quantity'],
    [{ requests: { cpu: "-1" } }, 'requests.cpu: "-1" is negative'],
    [{ requests: { cpu: "2" }, limits: { cpu: "1" } }, '"2" is more than the limit of 1'],
    [{ requests: { memory: "1Gi" }, limits: { memory: "1G" } }, '"1Gi" is more than the limit of'],
    [{ limits: { cpus: "1" } }, 'limits: "cpus" is not a resource of a container'],
    [{ limits: { gpu: "1" } }, 'limits: "gpu" is not a resource of a container'],
    [{ limits: { "a/b/c": "1" } }, 'limits: "a/b/c" is not a resource'],
    [{ limits: { "requests.example.net/gpu": "1" } }, "is not a resource of a container"],
    [{ limits: { memory: "1Gi", "hugepages-x": "2Mi" } }, '"hugepages-x" is not a resource'],
    [{ requests: { "example.net/gpu": "1" } }, 'gpu: "1" must be the limit as well'],
    [
      { requests: { "example.net/gpu": "1" }, limits: { "example.net/gpu": "2" } },
      'gpu: "1" must be the limit as well',
    ],
    [{ limits: { "example.net/gpu": "0.5" } }, '"0.5" is not a whole number of pieces of 1'],
    [{ limits: { cpu: "1", "hugepages-2Mi": "3Mi" } }, "not a whole number of pieces of 2097152"],
    [{ limits: { "hugepages-2Mi": "4Mi" } }, "resources: has huge pages without cpu or memory"],
    [{ limits: { memory: "1 Gi" } }, 'limits.memory: "1 Gi" is not a quantity'],
    [{ limits: { cpu: "one" } }, 'limits.cpu: "one" is not a quantity'],
  ],
});
