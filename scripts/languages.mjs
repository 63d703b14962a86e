// Tests the packages and examples for other languages with the mockube in dist/, each with its real client:
//
//   node scripts/languages.mjs [--download] [NAME…]
//
// Without --download, nothing is downloaded: projects whose tools or libraries are missing are skipped, and the output
// says so. A project that runs and fails is an error.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const scratch = mkdtempSync(path.join(os.tmpdir(), "mockube-languages-"));
const download = process.argv.includes("--download");
const selected = process.argv.slice(2).filter((arg) => arg !== "--download");

/** The virtual environment for Python packages. */
const venv = path.join(scratch, "venv");
const python = download ? path.join(venv, "bin/python") : "python3";
const offline = (flag) => (download ? [] : [flag]);
const mvn = (...args) => ["mvn", ...offline("--offline"), "-B", "-q", ...args];
const javaPom = path.join(root, "languages/java/pom.xml");
const resolveJava = mvn("-f", javaPom, "test", "-Dmaven.main.skip=true", "-Dmaven.test.skip=true");
/** Maven is slow to start, so the libraries are only checked if they cannot be downloaded. */
const javaNeeds = download ? [mvn("--version")] : [resolveJava];
const packages = path.join(scratch, "packages");
const mockube = path.join(root, "dist/cli/main.js");
/** kube-api-test finds its servers by this name. It does not check the version in it. */
const kubeApiTestAssets = `kube-api-test/k8s/1.36.3-${process.platform}-${process.arch.replace("x64", "amd64")}`;

/**
 * The projects. `needs`: commands that succeed if the tools and libraries are installed. They do not check the
 * project's own code, so that an error there counts as a failure. `run`: the commands that must succeed. `install`: the
 * command for --download, if the tool does not download by itself.
 */
const PROJECTS = [
  {
    name: "python",
    folder: "languages/python",
    install: [
      ["python3", "-m", "venv", venv],
      [python, "-m", "pip", "install", "--quiet", "pytest", "pytest-xdist"],
    ],
    needs: [[python, "-c", "import pytest"]],
    run: [[python, "-m", "pytest", "-q"]],
  },
  {
    name: "python-client",
    folder: "languages/python/example",
    install: [
      ["python3", "-m", "venv", venv],
      [python, "-m", "pip", "install", "--quiet", "-r", "requirements.txt"],
    ],
    needs: [[python, "-c", "import pytest, kubernetes"]],
    run: [
      [python, "-m", "pytest", "-q", "-p", "pytest_mockube.plugin"],
      [python, "-m", "pytest", "-q", "../tests/test_recipes.py"],
      [python, "-m", "pytest", "-q", "../tests/test_redirect.py", "-k", "default_client"],
    ],
  },
  {
    name: "python-types",
    folder: "languages/python",
    install: [
      ["python3", "-m", "venv", venv],
      [python, "-m", "pip", "install", "--quiet", "--no-compile", "-r", "type_checks/requirements.txt"],
    ],
    needs: [[python, "-c", "import kubernetes, mypy, pytest, ruff"]],
    run: [
      [python, "-m", "ruff", "check", "--no-cache", "src", "tests", "type_checks"],
      [python, "-m", "mypy", "--cache-dir", path.join(scratch, "mypy"), "src", "type_checks"],
      [python, "-m", "pytest", "-q", "tests/test_guard.py", "-k", "asyncio"],
    ],
  },
  { name: "go", folder: "languages/go", needs: [["go", "version"]], run: [["go", "test", "-count=1", "./..."]] },
  {
    name: "go-client",
    folder: "languages/go/example",
    needs: [["go", "list", "-deps", "-test", "./..."]],
    run: [["go", "test", "-count=1", "./..."]],
  },
  {
    name: "java",
    folder: "languages/java",
    needs: [["kubectl", "version", "--client"], ...javaNeeds],
    // by default, fabric8's informers wait a second before they list the next test's cluster
    run: [mvn("test", "-Dkubernetes.watch.reconnectInterval=10")],
  },
  {
    name: "java-client",
    folder: "examples/junit",
    needs: [...javaNeeds, mvn("install:help")],
    run: [
      [
        process.execPath,
        path.join(root, "scripts/release.mjs"),
        "--maven",
        "--dist",
        path.join(root, "dist"),
        "--out",
        packages,
      ],
      // under the clone's version, so that it does not replace a release in the local repository
      mvn("install:install-file", `-Dfile=${packages}/maven/mockube-junit.jar`, `-DpomFile=${javaPom}`),
      mvn("test"),
    ],
  },
  {
    name: "kube-api-test",
    folder: "examples/kube-api-test",
    needs: [["kubectl", "version", "--client"], mvn("test", "-Dmaven.test.skip=true")],
    run: [[mockube, "envtest-assets", path.join(scratch, kubeApiTestAssets)], mvn("test")],
  },
  {
    name: "rust",
    folder: "examples/kube-rs",
    needs: [["rustc", "--version"]],
    run: [
      ["rustc", "--edition", "2024", "--test", "-o", path.join(scratch, "server"), "tests/mockube/server.rs"],
      [path.join(scratch, "server")],
    ],
  },
  {
    name: "rust-client",
    folder: "examples/kube-rs",
    needs: [["cargo", "metadata", ...offline("--offline"), "--format-version", "1"]],
    run: [["cargo", "test", ...offline("--offline"), "--quiet"]],
  },
];

const env = {
  // Maven ends before the optimizing compiler pays off
  MAVEN_OPTS: "-XX:TieredStopAtLevel=1",
  ...process.env,
  // a path is always one word, even if it contains spaces
  MOCKUBE_COMMAND: mockube,
  KUBE_API_TEST_DIR: path.join(scratch, "kube-api-test"),
  PYTHONPATH: path.join(root, "languages/python/src"),
  PYTHONDONTWRITEBYTECODE: "1",
  CARGO_TARGET_DIR: path.join(scratch, "target"),
  ...(download ? {} : { GOPROXY: "off" }),
};
// so that the tests use the mockube in dist/, and not a cluster that runs around this script
delete env.MOCKUBE_URL;

/**
 * The error in a program's output: the line that begins with it, or else the last line. In Java, the stack trace
 * follows the error.
 */
function errorLine(text) {
  const lines = text.split("\n").filter((line) => line.trim() && !/^\s+at /.test(line));
  return (lines.find((line) => line.startsWith("error: ")) ?? lines.at(-1))?.trim();
}

/** Why a project cannot run here. */
function findSkipReason({ folder, needs, install = [] }) {
  for (const [command, ...args] of [...(download ? install : []), ...needs]) {
    const { error, status, stdout, stderr } = spawnSync(command, args, {
      cwd: path.join(root, folder),
      env,
      encoding: "utf8",
      maxBuffer: 2 ** 28,
    });
    if (error) return error.code === "ENOENT" ? `${command} is not installed` : error.message;
    if (status !== 0) return errorLine(stderr) ?? errorLine(stdout) ?? `${command} ends with ${status}`;
  }
}

const succeeds = ({ folder, run }) =>
  run.every(
    ([command, ...args]) =>
      spawnSync(command, args, { cwd: path.join(root, folder), env, stdio: ["ignore", "inherit", "inherit"] })
        .status === 0,
  );

const unknown = selected.filter((arg) => !PROJECTS.some(({ name }) => name === arg));
if (unknown.length > 0) {
  console.error(`there is no ${unknown.join(", ")}, only ${PROJECTS.map(({ name }) => name).join(", ")}`);
  process.exit(2);
}
const results = [];
for (const project of PROJECTS.filter(({ name }) => selected.length === 0 || selected.includes(name))) {
  const skipReason = findSkipReason(project);
  const from = performance.now();
  const result = skipReason
    ? `NOT RUN, ${skipReason}`
    : `${succeeds(project) ? "ok" : "FAILED"} (${((performance.now() - from) / 1000).toFixed(1)} s)`;
  results.push(`${project.name} (${project.folder}): ${result}`);
}
rmSync(scratch, { recursive: true, force: true });
console.log(results.join("\n"));
process.exit(results.some((line) => line.includes(": FAILED")) ? 1 : 0);
