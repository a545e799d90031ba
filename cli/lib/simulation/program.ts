import * as pulumi from "@pulumi/pulumi";
import { OpenNebula, type OpenNebulaArgs } from "../../../index";

// The program of a simulated front-end, which a rehearsal evaluates.
const config = new pulumi.Config();
new OpenNebula(config.require("name"), config.requireObject<OpenNebulaArgs>("args"));
