import { loadLate } from "../components/util";

// Pulumi's SDK needs the first two only for functions that are sent to a cloud, and that for Kubernetes the others only for charts and
// files. Loading them takes longer than the program.
const late = ["typescript", "@npmcli/arborist", "./helm", "./kustomize", "./yaml"];
loadLate((name) => late.includes(name));

// Pulumi notes a stack with each value, and looks up each of its lines in source maps. That takes as long again.
Reflect.deleteProperty(Error, "prepareStackTrace");
