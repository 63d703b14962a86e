#!/usr/bin/env node
/** dist/cli/main.js, the `mockube` executable. The commands are in cli/. */
import { writeSync } from "node:fs";
import { unsupportedNodeMessage } from "../cluster/options/node-version.js";

const refusal = unsupportedNodeMessage(process.versions.node);
if (refusal) {
  writeSync(process.stderr.fd, `${refusal}\n`);
  process.exit(1);
}

// Imported after the check, because an old Node cannot parse the loader.
void import("./load.js").then(({ load }) => load(process.argv[2]).cli());
