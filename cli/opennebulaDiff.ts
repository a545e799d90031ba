#!/usr/bin/env node
import "./lib/util/compileCache";
import { run } from "./run";

// Legacy alias of `opennebula-kubernetes diff`, kept for existing workflows.
run(["diff", ...process.argv.slice(2)]);
