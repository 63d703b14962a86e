// Runs clone.mjs and smoke.mjs with Windows Node under Wine, as a user whose name has a space and Korean letters:
//
//   apt-get install --no-install-recommends wine wine64 binutils
//   bash scripts/wine/programs.sh DIR
//   node scripts/wine/run.mjs DIR [clone|smoke [CHECK…]]
//
// Wine ignores case and refuses Windows' reserved characters, but it is not Windows: it has no symbolic links, and it
// allows some operations on open files that Windows does not.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const [programs = "", suite, ...checks] = process.argv.slice(2);
const node = path.resolve(programs, "node.exe");
const SUITES = { clone: checkClone, smoke: checkPackage };
if (!existsSync(node) || (suite && !SUITES[suite])) {
  console.error(
    "usage: node scripts/wine/run.mjs DIR [clone|smoke [CHECK…]], where DIR has node.exe, npm.cmd and kubectl.exe",
  );
  process.exit(2);
}

const FOR_WINDOWS = ["--os=win32", "--cpu=x64", "--ignore-scripts"];
const TIMEOUT_MS = 30 * 60_000;
const MAX_ATTEMPTS = 3;
const scratch = mkdtempSync(path.join(os.tmpdir(), "mockube-wine-"));
// the paths of this machine, in variables such as TMPDIR and NODE_EXTRA_CA_CERTS, mean nothing to Windows programs
const env = {
  PATH: process.env.PATH,
  HOME: scratch,
  USER: "김 민수",
  LANG: "C.UTF-8",
  WINEPREFIX: path.join(scratch, "wine"),
  WINEPATH: `Z:${path.resolve(programs).replaceAll("/", "\\")}`,
  WINEDEBUG: "-all",
  WINEDLLOVERRIDES: "mscoree,mshtml=;winedbg.exe=d",
};
const home = path.join(env.WINEPREFIX, "drive_c/users", env.USER);
const onLinux = (cwd, program, ...args) => execFileSync(program, args, { cwd, stdio: "inherit" });
const npm = (cwd, ...args) => onLinux(cwd, "npm", ...args, "--loglevel=error");

/** Ends the programs of this prefix only. Unlike `wineserver --kill`, it also works after wineserver has crashed. */
function killPrefix() {
  for (const pid of readdirSync("/proc").map(Number).filter(Boolean)) {
    try {
      const variables = readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
      if (variables.includes(`WINEPREFIX=${env.WINEPREFIX}`)) process.kill(pid, "SIGKILL");
    } catch {
      // the process has ended, or is another user's
    }
  }
}

/** Wine 8's server sometimes crashes while labs run, and its programs then hang. Only that failure is retried. */
async function wine(cwd, ...args) {
  // under Wine, Node cannot write to a pipe or terminal that it has inherited from Unix
  const log = path.join(scratch, "log");
  const output = openSync(log, "a");
  const hasCrashed = () => readFileSync(log).includes("wineserver crashed");
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    writeFileSync(log, "");
    const child = spawn("wine", args, { cwd, env, stdio: ["ignore", output, output], timeout: TIMEOUT_MS });
    const watchdog = setInterval(() => hasCrashed() && killPrefix(), 1000);
    const [status] = await once(child, "exit").finally(() => clearInterval(watchdog));
    process.stdout.write(readFileSync(log));
    if (status === 0) return;
    if (!hasCrashed()) break;
    killPrefix();
  }
  process.exitCode = 1;
}

/** Go programs, such as kubectl and esbuild, import ProcessPrng, which Wine 8 lacks. This DLL forwards it. */
function addProcessPrng() {
  const dll = path.join(env.WINEPREFIX, "drive_c/windows/system32/bcryptprimitives.dll");
  if (existsSync(dll)) return;
  const definition = "LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n";
  writeFileSync(path.join(scratch, "prng.def"), definition);
  execFileSync("as", ["-o", "empty.o"], { cwd: scratch, input: "ret\n" });
  onLinux(scratch, "objcopy", "-O", "pe-x86-64", "empty.o", "empty.obj");
  onLinux(scratch, "ld", "-m", "i386pep", "--shared", "-e", "0", "-o", dll, "prng.def", "empty.obj");
}

/** Clones the last commit with CRLF line endings, in spite of .gitattributes. */
async function checkClone() {
  const clone = path.join(home, "mockube");
  onLinux(home, "git", "clone", "--quiet", "--no-checkout", "--no-hardlinks", root, clone);
  writeFileSync(path.join(clone, ".git/info/attributes"), "* text=auto eol=crlf\n");
  onLinux(clone, "git", "reset", "--quiet", "--hard");
  npm(clone, "ci", ...FOR_WINDOWS);
  await wine(clone, node, "scripts/wine/clone.mjs", ...checks);
}

/** Packs mockube, and installs it into an empty project. */
async function checkPackage() {
  const project = path.join(home, "a project");
  mkdirSync(project);
  writeFileSync(path.join(project, "package.json"), "{}");
  npm(root, "pack", "--pack-destination", scratch);
  const archive = readdirSync(scratch).find((name) => name.endsWith(".tgz"));
  npm(project, "install", ...FOR_WINDOWS, path.join(scratch, archive));
  for (const name of ["smoke.mjs", "checks.mjs"])
    copyFileSync(new URL(name, import.meta.url), path.join(project, name));
  await wine(project, node, "smoke.mjs", ...checks);
}

try {
  await wine(scratch, "winecfg", "-v", "win10");
  addProcessPrng();
  for (const name of suite ? [suite] : Object.keys(SUITES)) await SUITES[name]();
} finally {
  killPrefix();
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
}
