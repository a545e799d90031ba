#!/usr/bin/env node
import "./lib/util/compileCache";
import { run } from "./run";

// Legacy alias of `opennebula-kubernetes manifests --verbose`, kept for existing workflows.
run(["manifests", "--verbose", ...process.argv.slice(2)]);
