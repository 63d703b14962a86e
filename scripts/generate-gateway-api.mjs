// Writes the CRDs of the Gateway API's standard channel, from its Go module. Needs Go.
// After changing VERSION, run the conformance suite again, and update docs/networking.md and scripts/e2e/README.md.
// The suite dials the addresses of Gateways, so run it only in a network namespace that has nothing but loopback.
// Route 198.51.100.0/24 to loopback there, and relay each connection to `cluster.portForward`.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parseAllDocuments } from "yaml";

const VERSION = "v1.7.1";
const OUTPUT = new URL("../cluster/gateway/generated/gateway-api.json", import.meta.url);

const download = execFileSync("go", ["mod", "download", "-json", `sigs.k8s.io/gateway-api@${VERSION}`], {
  cwd: os.tmpdir(),
});
const folder = path.join(JSON.parse(download).Dir, "config/crd/standard");
const definitions = readdirSync(folder)
  .sort()
  .flatMap((file) => parseAllDocuments(readFileSync(path.join(folder, file), "utf8")))
  .map((document) => document.toJS())
  // The channel's admission policy is left out, because it would refuse older CRDs that a user installs.
  .filter((object) => object?.kind === "CustomResourceDefinition")
  .map(({ status, ...definition }) => definition);
writeFileSync(OUTPUT, `${JSON.stringify({ version: VERSION, definitions })}\n`);
