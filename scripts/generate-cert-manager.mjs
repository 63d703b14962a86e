// Writes cert-manager's CRDs, from its Go module. Needs Go.
// After changing VERSION, look for new fields of Certificates and issuers, and update docs/operators.md#certificates-with-cert-manager.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parse } from "yaml";

const VERSION = "v1.21.1";
const OUTPUT = new URL("../cluster/cert-manager/generated/cert-manager.json", import.meta.url);
// Helm adopts an existing object only if it names the release. These are the names in cert-manager's instructions.
const HELM_OWNERSHIP = {
  labels: { "app.kubernetes.io/managed-by": "Helm" },
  annotations: { "meta.helm.sh/release-name": "cert-manager", "meta.helm.sh/release-namespace": "cert-manager" },
};

const download = execFileSync("go", ["mod", "download", "-json", `github.com/cert-manager/cert-manager@${VERSION}`], {
  cwd: os.tmpdir(),
});
const folder = path.join(JSON.parse(download).Dir, "deploy/crds");
const definitions = readdirSync(folder)
  .filter((file) => file.endsWith(".yaml"))
  .sort()
  .map((file) => parse(readFileSync(path.join(folder, file), "utf8")))
  .map((definition) => ({ ...definition, metadata: { name: definition.metadata.name, ...HELM_OWNERSHIP } }));
writeFileSync(OUTPUT, `${JSON.stringify({ version: VERSION, definitions })}\n`);
