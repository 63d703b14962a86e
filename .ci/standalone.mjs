// Checks the archive, action.yml and the platform wheel as a team without Node uses them. With bubblewrap, each check
// runs in a root folder that has only a few programs and the system's libraries; otherwise, with only those on the PATH.
// The archive for Linux on the other architecture runs under QEMU.
// usage: node .ci/standalone.mjs [FOLDER]
// FOLDER is the standalone/ folder of a release. Without it, the packages are built from dist/ with this Node, or
// with the Node distributions in MOCKUBE_STANDALONE_NODES, a list of folders like the PATH.
import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { PLATFORMS, UnusableRuntime } from "../scripts/release/platform.mjs";
import { readOwnRuntime } from "../scripts/release/runtime.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const scratch = realpathSync(mkdtempSync(path.join(os.tmpdir(), "mockube-standalone-")));
const at = (...names) => path.join(scratch, ...names);
const unpacked = at("read only");
const TIMEOUT_MS = 300_000;
const OWN_PLATFORM = `${process.platform}-${process.arch}`;
/** Linux's names of the architectures. */
const MACHINES = { "linux-x64": "x86_64", "linux-arm64": "aarch64" };

/** The output of a command on this machine, or undefined if it fails. */
function outputOf(command, args, options) {
  const { status, stdout } = spawnSync(command, args, { encoding: "utf8", timeout: TIMEOUT_MS, ...options });
  return status === 0 ? stdout.trim() : undefined;
}

const TOOLS = "bash sh env cat grep head mkdir mktemp readlink rm sleep tar gzip xargs kubectl unshare nsenter mount";
const tools = new Map(
  TOOLS.split(" ").flatMap((name) => {
    const file = outputOf("sh", ["-c", `command -v ${name}`]);
    return file ? [[name, realpathSync(file)]] : [];
  }),
);

/** The arguments of bubblewrap, which also ends every process that a check leaves behind. */
const rootFolder = (readable) => [
  ...["--unshare-all", "--die-with-parent", "--uid", "1000", "--gid", "1000", "--cap-drop", "ALL"],
  ...["--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp", "--bind", scratch, scratch],
  ...["/lib", "/lib64", "/usr/lib", "/etc/hosts", unpacked, ...readable].flatMap((file) => [
    "--ro-bind-try",
    file,
    file,
  ]),
  ...[...tools].flatMap(([name, file]) => ["--ro-bind", file, `/usr/bin/${name}`]),
  ...["--symlink", "usr/bin", "/bin"],
];
const hasRootFolder = outputOf("bwrap", [...rootFolder([]), "sh", "-c", ":"]) !== undefined;

const notRun = (name, reason) => console.log(`${name}: NOT RUN, ${reason}`);

/** Runs a script without Node, in a new home folder. `readable`: more paths of this machine that it needs. */
function check(name, script, { env, readable = [] } = {}) {
  const home = mkdtempSync(at("home-"));
  const variables = {
    HOME: home,
    PATH: `${at("links")}:${hasRootFolder ? "/usr/bin" : at("tools")}`,
    EXAMPLES: at("examples"),
    ...env,
  };
  const bash = ["bash", "--norc", "-euo", "pipefail", "-c", `if command -v node; then exit 1; fi\n${script}`];
  const assignments = Object.entries(variables).map((entry) => entry.join("="));
  const [command, ...args] = [
    ...(hasRootFolder ? ["bwrap", ...rootFolder(readable)] : []),
    ...["env", "-i", ...assignments, ...bash],
  ];
  const from = Date.now();
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: home, encoding: "utf8", timeout: TIMEOUT_MS });
  console.log(`${name}: ${status === 0 ? "ok" : "FAILED"} (${Math.round((Date.now() - from) / 1000)} s)`);
  if (status === 0) return;
  console.log(`${script}\n${stdout}${stderr}`);
  process.exitCode = 1;
}

const STATEFULSET = `
kubectl apply -f "$EXAMPLES/statefulset/web.yaml"
kubectl wait --for=jsonpath='{.status.readyReplicas}'=3 statefulset/web --timeout=120s`;

/** Everything that makes mockube start itself or another program. */
const COMMANDS = `
up() { mockube up --detach --port 0 --dns-port 0 --page-port 0; }
trap 'mockube down' EXIT
export KUBECONFIG=$HOME/.mockube/kubeconfig
up
${STATEFULSET}
mockube dns query web-0.nginx | grep 10.244.
kubectl exec web-0 -- sh -c 'echo kept >/usr/share/nginx/html/index.html'
mockube down
up
kubectl exec web-0 -- cat /usr/share/nginx/html/index.html | grep kept
no_node='if command -v node; then exit 1; fi'
kubectl create deployment shop --image nginx
mockube run deployment/shop -- sh -c "$no_node; echo as a pod" | grep 'as a pod'
mockube exec -- sh -c "$no_node; kubectl get nodes" | grep node-0
mockube lab start backup --page-port 0 -- sh -c "$no_node; mockube --version && echo in a lab >notes && cat notes" | grep 'in a lab'`;

/** Uses the native packages of the archive in the working directory. mockube itself would work around their absence. */
const NATIVE_PACKAGES = `
const Database = require("better-sqlite3");
const { answer } = new Database(":memory:").prepare("select 42 as answer").get();
const shell = require("@lydell/node-pty").spawn("sh", ["-c", "test -t 0 && exit " + answer]);
shell.onExit(({ exitCode }) => console.log(process.platform + "-" + process.arch, exitCode));`;

/** Without binfmt_misc, an emulated Node cannot start itself, so this uses neither the launcher nor --detach. */
const EMULATED_COMMANDS = `
mkdir archive && tar -xzf "$ARCHIVE" -C archive --strip-components=1 && cd archive
"$QEMU" runtime/node -e "$NATIVE_PACKAGES" | grep -x "$PLATFORM 42"
export KUBECONFIG=$HOME/.mockube/kubeconfig
up() {
  "$QEMU" runtime/node dist/cli/main.js up --port 0 --dns-port 0 --page-port 0 &
  server=$!
  until [ -s "$KUBECONFIG" ] && kubectl get --raw /readyz 2>/dev/null; do kill -0 $server; sleep 1; done
}
down() { kill $server; wait $server || true; }
trap down EXIT
up
${STATEFULSET}
kubectl exec web-0 -- sh -c 'echo kept >/usr/share/nginx/html/index.html'
down
rm -f "$KUBECONFIG"
up
kubectl exec web-0 -- cat /usr/share/nginx/html/index.html | grep kept`;

function checkEmulated(platform, archive) {
  const machine = MACHINES[platform];
  if (!machine || process.platform !== "linux") return notRun(platform, "this machine cannot run it");
  const qemu = outputOf("sh", ["-c", `command -v qemu-${machine}`]);
  // where Debian's packages for cross-compiling, such as libstdc++6-arm64-cross, put them
  const libraries = process.env.QEMU_LD_PREFIX ?? `/usr/${machine}-linux-gnu`;
  if (!qemu || !existsSync(libraries) || !tools.has("kubectl"))
    return notRun(platform, `it needs qemu-${machine}, libraries in ${libraries} and kubectl`);
  check(`${platform} under QEMU: SQLite, a terminal, the README's StatefulSet and a restart`, EMULATED_COMMANDS, {
    env: { QEMU: qemu, QEMU_LD_PREFIX: libraries, ARCHIVE: archive, PLATFORM: platform, NATIVE_PACKAGES },
    readable: [qemu, libraries, archive],
  });
}

function checkAction(archive) {
  const [install, , start] = parse(readFileSync(path.join(root, "action.yml"), "utf8")).runs.steps;
  const script = `
export RUNNER_TEMP=$HOME GITHUB_PATH=$HOME/path GITHUB_ENV=$HOME/env GITHUB_OUTPUT=$HOME/output
bash -eo pipefail -c "$INSTALL_STEP"
PATH=$(cat path):$PATH
if command -v node; then exit 1; fi
bash -eo pipefail -c "$START_STEP"
while read -r line; do export "$line"; done <env
trap 'mockube down' EXIT
grep -Fx "kubeconfig=$KUBECONFIG" output
kubectl get node node-3
${STATEFULSET}`;
  const steps = { INSTALL_STEP: install.run, START_STEP: start.run };
  const env = { ...steps, RUNNER_OS: "Linux", ARCHIVE: archive, START: "true", ARGS: "--nodes '4'\n--pace instant" };
  check("action.yml", script, { env, readable: [archive] });
}

function checkEnvtest() {
  const name = "archive: the envtest suite of examples/go-operator";
  const options = { cwd: path.join(root, "examples/go-operator"), env: { ...process.env, GOPROXY: "off" } };
  if (outputOf("go", ["list", "-deps", "-test", "./..."], options) === undefined)
    return notRun(name, "there is no Go with its modules");
  // compiled outside, where Go has its cache
  const suites = ["internal/controller", "internal/webhook/v2"];
  for (const suite of suites)
    execFileSync(
      "go",
      ["test", "-c", "-ldflags=-w -s", "-o", at("examples/go-operator", suite, "suite"), `./${suite}`],
      options,
    );
  const script = `
KUBEBUILDER_ASSETS=$(mockube envtest-assets assets) && export KUBEBUILDER_ASSETS
for suite in ${suites.join(" ")}; do (cd "$EXAMPLES/go-operator/$suite" && ./suite | grep -x PASS); done`;
  check(name, script);
}

function checkWheel(wheel) {
  const where = "import os, sys; print(os.path.realpath(sys.executable)); print(os.path.realpath(sys.base_prefix))";
  const [python, prefix] = outputOf("python3", ["-c", where])?.split("\n") ?? [];
  if (!python || outputOf(python, ["-m", "venv", at("venv")]) === undefined)
    return notRun("wheel", "there is no Python with venv");
  const install = ["install", "--quiet", "--no-compile", "--disable-pip-version-check"];
  if (outputOf(at("venv/bin/pip"), [...install, "-r", at("python/requirements.txt")]) === undefined)
    return notRun("wheel", "pip cannot install pytest and the Kubernetes client");
  execFileSync(at("venv/bin/pip"), [...install, "--no-index", wheel], { stdio: "inherit" });
  const options = {
    env: { PATH: `${at("venv/bin")}:${hasRootFolder ? "/usr/bin" : at("tools")}` },
    readable: [python, path.join(prefix, "lib")],
  };
  check("wheel: the Python example", `pytest -q "${at("python")}" | grep ' passed'`, options);
  if (tools.has("kubectl")) check("wheel: the mockube command", COMMANDS, options);
}

/** Builds the packages and returns their folder, or undefined if this Node cannot go into them. */
function build() {
  const release = [path.join(root, "scripts/release.mjs"), "--standalone", "--dist", path.join(root, "dist")];
  const nodes = process.env.MOCKUBE_STANDALONE_NODES?.split(path.delimiter).filter(Boolean) ?? [];
  release.push(...nodes.flatMap((folder) => ["--node", folder]));
  try {
    if (nodes.length === 0) readOwnRuntime(root);
  } catch (error) {
    if (!(error instanceof UnusableRuntime)) throw error;
    return notRun("the archive and the wheel", error.message);
  }
  execFileSync(process.execPath, [...release, "--out", at("packages")], { stdio: ["ignore", "ignore", "inherit"] });
  return at("packages/standalone");
}

function checkOwnPlatform(archive, wheel) {
  execFileSync("tar", ["-xzf", archive, "-C", unpacked, "--strip-components=1"]);
  symlinkSync("../read only/bin/mockube", at("links/mockube"));
  if (!existsSync(path.join(unpacked, "runtime/LICENSE"))) throw new Error("the archive lacks Node's licence");
  if (!existsSync(path.join(unpacked, "NOTICE"))) throw new Error("the archive lacks the NOTICE");

  check(
    "archive: SQLite and a terminal",
    `cd "$FOLDER" && runtime/node -e "$NATIVE_PACKAGES" | grep -x '${OWN_PLATFORM} 42'`,
    { env: { FOLDER: unpacked, NATIVE_PACKAGES } },
  );
  if (tools.has("kubectl")) {
    check("archive: the README's StatefulSet, a restart, run, exec and a lab", COMMANDS);
    checkAction(archive);
  } else notRun("the commands and action.yml", "there is no kubectl");
  checkEnvtest();
  checkWheel(wheel);
}

function checkAll(folder) {
  const files = readdirSync(folder).map((name) => path.resolve(folder, name));
  const archiveOf = (platform) => files.find((file) => file.endsWith(`-${platform}.tar.gz`));
  if (!PLATFORMS.some(archiveOf)) throw new Error(`${folder} has no archive`);
  for (const name of ["tools", "links", "read only"]) mkdirSync(at(name));
  for (const [name, file] of tools) symlinkSync(file, at("tools", name));
  for (const name of ["statefulset", "go-operator"])
    cpSync(path.join(root, "examples", name), at("examples", name), { recursive: true });
  cpSync(path.join(root, "languages/python/example"), at("python"), { recursive: true });
  if (!hasRootFolder) notRun("a root folder without Node", "bubblewrap is missing or cannot create namespaces");

  const system = process.platform === "darwin" ? "macosx" : "manylinux";
  const ownWheel = new RegExp(`-${system}[\\d_]+${process.arch === "x64" ? "x86_64" : "(arm64|aarch64)"}\\.whl$`);
  const wheel = files.find((file) => ownWheel.test(file));
  for (const platform of PLATFORMS) {
    const archive = archiveOf(platform);
    if (!archive) notRun(platform, "there is no archive");
    else if (platform !== OWN_PLATFORM) checkEmulated(platform, archive);
    else if (wheel) checkOwnPlatform(archive, wheel);
    else throw new Error(`${folder} has no wheel for ${platform}`);
  }
}

try {
  const folder = process.argv[2] ?? build();
  if (folder) checkAll(folder);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
