#!/usr/bin/env node
import "./lib/util/compileCache";
import { run } from "./run";

// Former name of `opennebula-kubernetes diff`, for older workflows.
run(["diff", ...process.argv.slice(2)]);
