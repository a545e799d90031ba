#!/usr/bin/env node
import "./lib/util/compileCache";
import { run } from "./run";

// Former name of `opennebula-kubernetes manifests --verbose`, for older workflows.
run(["manifests", "--verbose", ...process.argv.slice(2)]);
