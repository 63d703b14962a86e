// Installs what takes long or needs the network, each into an empty project outside the clone: mockube from the clone's
// git URL, which npm builds, and from that of a release; and the wheel, with the pytest that pip downloads.
// usage: node .ci/install.mjs FOLDER, which scripts/release.mjs has filled
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

const root = path.dirname(fileURLToPath(new URL(".", import.meta.url)));
const scratch = mkdtempSync(path.join(os.tmpdir(), "mockube-install-"));
const TEST = `def test_a_node_is_there(cluster):
    assert cluster.wait("node/node-0", "ready")
`;

function run(command) {
  const from = Date.now();
  console.log(`$ ${command}`);
  execFileSync("bash", ["-ec", command], { cwd: scratch, stdio: "inherit" });
  console.log(`  ${Math.round((Date.now() - from) / 1000)} s`);
}

try {
  writeFileSync(path.join(scratch, "package.json"), "{}");
  writeFileSync(path.join(scratch, "test_node.py"), TEST);
  run(`npm install -D --allow-git=root "git+file://${root}"`);
  run("npx --no mockube exec -- kubectl get nodes");
  symlinkSync(path.resolve(process.argv[2]), path.join(scratch, "packages"));
  run("rm -r node_modules package-lock.json && echo {} >package.json");
  run(
    'npm install -D --allow-git=root "git+file://$PWD/packages/mockube.git#$(git --git-dir packages/mockube.git tag --list "v*")"',
  );
  run("npx --no mockube exec -- kubectl get nodes");
  // the plugin would take the mockube of npm
  run("rm -r node_modules");
  run("python3 -m venv venv && venv/bin/pip install --quiet packages/pytest_mockube-*.whl && venv/bin/pytest -q");
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
