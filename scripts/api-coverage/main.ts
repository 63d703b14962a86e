/** Generates docs/differences.md again, in place. `npm run docs:api-coverage` bundles this file and runs it. */
import { readFileSync, writeFileSync } from "node:fs";
import { KINDS } from "../../api/kinds/registry.js";
import { regenerate } from "./tables.js";

const FILE = "docs/differences.md";
writeFileSync(FILE, regenerate(readFileSync(FILE, "utf8"), KINDS));
