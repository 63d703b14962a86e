/** Generates docs/API_COVERAGE.md again, in place. `npm run docs:api-coverage` bundles this file and runs it. */
import { readFileSync, writeFileSync } from "node:fs";
import { KINDS } from "../../api/kinds/registry.js";
import { regenerate } from "./tables.js";

const FILE = "docs/API_COVERAGE.md";
writeFileSync(FILE, regenerate(readFileSync(FILE, "utf8"), KINDS));
