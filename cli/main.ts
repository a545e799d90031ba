#!/usr/bin/env node
import "./lib/util/compileCache";
import "./lib/util/lazySdk";
import { run } from "./run";

run(process.argv.slice(2));
