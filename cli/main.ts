#!/usr/bin/env node
import "./lib/util/compileCache";
import { run } from "./run";

run(process.argv.slice(2));
