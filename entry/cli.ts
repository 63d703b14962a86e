#!/usr/bin/env node
/** dist/cli/main.js, the `mockube` executable. The commands are in cli/. */
import { writeSync } from "node:fs";
import { isNodeTooOld, unsupportedNodeMessage } from "../cluster/options/node-version.js";
import { load } from "./load.js";

if (isNodeTooOld(process.versions.node)) {
  writeSync(process.stderr.fd, `${unsupportedNodeMessage(process.versions.node)}\n`);
  process.exit(1);
}

load(process.argv[2]).cli();
