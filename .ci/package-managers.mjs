// Installs the npm package with each package manager into an empty project outside the clone, and takes a cluster
// through its life cycle there. Yarn uses Plug'n'Play, which replaces parts of Node's file system API.
// usage: node .ci/package-managers.mjs PACKAGE.tgz [npm|pnpm|yarn...]
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
const scratch = mkdtempSync(path.join(os.tmpdir(), "mockube-managers-"));
const tools = path.join(scratch, "tools");
const MANAGERS = {
  npm: { add: "npm install -D --no-audit ./mockube.tgz", run: "npx --no mockube" },
  pnpm: { add: "pnpm add -D ./mockube.tgz", run: "pnpm exec mockube" },
  yarn: { add: "yarn add -D mockube@file:./mockube.tgz && test -f .pnp.cjs", run: "yarn mockube" },
};

const env = {
  ...process.env,
  PATH: [path.join(tools, "node_modules/.bin"), process.env.PATH].join(path.delimiter),
  YARN_NPM_REGISTRY_SERVER: execFileSync("npm", ["config", "get", "registry"], { encoding: "utf8" }).trim(),
  YARN_ENABLE_TELEMETRY: "0",
  // Yarn would otherwise keep a copy of every build
  YARN_GLOBAL_FOLDER: path.join(scratch, "yarn-cache"),
};

function shell(command, cwd) {
  console.log(`$ ${command}`);
  return execFileSync("bash", ["--norc", "-ec", command], { cwd, env, encoding: "utf8" });
}

function tryManager(name, tarball) {
  const project = path.join(scratch, name);
  mkdirSync(project);
  writeFileSync(path.join(project, "package.json"), "{}");
  copyFileSync(tarball, path.join(project, "mockube.tgz"));
  shell(MANAGERS[name].add, project);
  const mockube = (words) => shell(`${MANAGERS[name].run} ${words}`, project);
  const kubectl = (words) => shell(`kubectl --kubeconfig state/kubeconfig ${words}`, project);
  const up = () => mockube("up --detach --state state --port 0 --dns-port 0 --page-port 0");
  const ready = () => kubectl("wait --for=jsonpath='{.status.readyReplicas}'=3 statefulset/web --timeout=120s");
  try {
    up();
    kubectl(`apply -f "${root}/examples/statefulset/web.yaml"`);
    ready();
    kubectl("exec web-0 -- sh -c 'echo kept > /usr/share/nginx/html/index.html'");
    mockube("snapshot save first --state state");
    assert.match(mockube("status --state state"), /^mockube is running/);
    mockube("down --state state");
    up();
    ready();
    assert.equal(kubectl("exec web-0 -- cat /usr/share/nginx/html/index.html"), "kept\n");
    assert.match(mockube("lab list"), /first-pod/);
  } finally {
    mockube("down --delete --yes --state state");
  }
  assert.equal(existsSync(path.join(project, "state")), false);
}

try {
  const [tarball, ...args] = process.argv.slice(2);
  const names = args.length > 0 ? args : Object.keys(MANAGERS);
  if (names.some((name) => name !== "npm"))
    shell(`npm install --no-audit --prefix "${tools}" pnpm@12.31.0 @yarnpkg/cli-dist@4.19.0`, scratch);
  for (const name of names) tryManager(name, tarball);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
