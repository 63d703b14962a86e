import path from "node:path";
import { describe, expect, it } from "vitest";
import { importsOf, projectFiles, read } from "./files.js";

/** What has no effects, so that all others can use it. */
const FACTS = ["kinds", "cel", "regexp", "apimachinery"];

/** Who may import what (folders, each with all below it); ARCHITECTURE.md says why. `cluster` and `cli` put everything together and have no wall. */
const WALLS: Readonly<Record<string, readonly string[]>> = {
  apimachinery: ["apimachinery"],
  regexp: ["regexp"],
  cel: ["cel", "regexp", "apimachinery"],
  kinds: FACTS,
  storage: ["storage"],
  server: ["server", "storage", ...FACTS],
  client: ["client", "server/pipeline", "server/errors.ts", "storage", ...FACTS],
  controllers: ["client", "controllers/runtime", ...FACTS],
  // it knows programs by what a container runtime offers
  kubelet: ["kubelet", "client", "controllers/runtime", "containers/container.ts", ...FACTS],
  programs: ["programs", ...FACTS],
  dns: ["dns", "grpc", "client", "controllers/runtime", ...FACTS],
  grpc: ["grpc"],
  etcd: ["etcd", "grpc", "storage"],
  // it runs in browsers, and asks the server as everybody does
  ui: ["ui"],
};
/** Folders that may import more than those around them. */
const NEIGHBOURS: Readonly<Record<string, readonly string[]>> = {
  // what fits which node, and the write that binds, must be the binder's own (ARCHITECTURE.md, "Walls")
  "controllers/scheduler": ["controllers/volume"],
  // a library, not a controller
  "controllers/statefulset": ["controllers/history"],
  "controllers/daemonset": ["controllers/history"],
  // it reads answers of other servers, as webhooks' are read
  "client/remote": ["server/codec/json.ts", "server/webhooks/status.ts"],
};
/** Packages with a side effect or a weight belong to one folder. */
const PACKAGES: Readonly<Record<string, string>> = {
  "better-sqlite3": "storage",
  libsql: "storage",
  fastify: "server",
  dns2: "dns",
  "@grpc/grpc-js": "grpc",
  commander: "cli",
  pino: "cli",
  picocolors: "cli",
  "yocto-spinner": "cli",
  "@lydell/node-pty": "cli",
  preact: "ui",
  "@xterm/xterm": "ui",
};

const within = (file: string, folder: string): boolean => file === folder || file.startsWith(`${folder}/`);
const sources = projectFiles().filter((f) => /\.m?tsx?$/.test(f));

function allowed(file: string): readonly string[] | undefined {
  const [top, second] = file.split("/");
  const own = top === "controllers" ? [`controllers/${second}`] : [];
  return WALLS[top] && [...WALLS[top], ...own, ...(NEIGHBOURS[`${top}/${second}`] ?? [])];
}

/** What is loaded with a file: no types, and nothing that is imported late. */
function loadedWith(file: string, loaded = new Set<string>()): Set<string> {
  if (loaded.has(file) || !sources.includes(file)) return loaded;
  loaded.add(file);
  for (const [, names = "", from = ""] of read(file).matchAll(/^(?:import|export) (?!type\b)([^"]*?)\bfrom "(\.[^"]+)"/gm)) {
    const isTypes =
      /^\{[^}]*\}\s*$/.test(names) &&
      names
        .replace(/[{}\s]*$/, "")
        .split(",")
        .every((name) => /^[{\s]*(type\s|$)/.test(name));
    if (!isTypes) loadedWith(path.posix.join(path.posix.dirname(file), from).replace(/\.js$/, ".ts"), loaded);
  }
  return loaded;
}

/** Imports of `file` that a wall forbids. */
function trespasses(file: string, imports: readonly string[]): string[] {
  const may = allowed(file);
  return imports.filter((i) => {
    const isOurs =
      sources.includes(i) ||
      /^(apimachinery|regexp|cel|kinds|storage|server|client|controllers|kubelet|programs|dns|grpc|etcd|ui|cluster|cli|test|bench|scripts)\//.test(i);
    return isOurs ? may !== undefined && !may.some((folder) => within(i, folder)) : PACKAGES[i] !== undefined && !within(file, PACKAGES[i]);
  });
}

describe("presubmit: walls", () => {
  it.each(Object.keys(WALLS))("%s imports only what it may", (folder) => {
    const files = sources.filter((f) => within(f, folder));
    expect(files.length).toBeGreaterThan(1);
    expect(files.flatMap((f) => trespasses(f, importsOf(f)).map((i) => `${f} -> ${i}`))).toEqual([]);
  });
  it("cluster and cli bring no package of others with them, and nothing imports cli", () => {
    const files = sources.filter((f) => within(f, "cluster") || within(f, "cli"));
    expect(files.flatMap((f) => trespasses(f, importsOf(f)))).toEqual([]);
    expect(sources.filter((f) => !within(f, "cli") && !within(f, "entry") && !within(f, "test") && importsOf(f).some((i) => within(i, "cli")))).toEqual([]);
  });
  it("a command of the command line begins without the API server", () => {
    const commands = [...read("cli/commands.ts").matchAll(/import\("\.\/(.+)\.js"\)/g)].map(([, file]) => `cli/${file}.ts`);
    const loaded = new Set(["cli/main.ts", ...commands].flatMap((file) => [...loadedWith(file)]));
    expect(loaded.size).toBeGreaterThan(30);
    expect([...loaded].filter((file) => ["cluster/index.ts", "server/apiserver.ts"].includes(file))).toEqual([]);
    expect(loadedWith("cluster/index.ts")).toContain("server/apiserver.ts");
  });
  it("no product code imports tests, bench or scripts", () => {
    const product = sources.filter((f) =>
      /^(apimachinery|regexp|cel|kinds|storage|server|client|controllers|kubelet|programs|dns|grpc|etcd|ui|cluster|cli)\//.test(f),
    );
    expect(product.filter((f) => importsOf(f).some((i) => /^(test|bench|scripts)\//.test(i)))).toEqual([]);
  });
  it("kinds do no I/O; only the loader of the generated facts reads a file", () => {
    const io = /^node:(?!crypto$|path$)/;
    expect(sources.filter((f) => within(f, "kinds") && !/^kinds\/schema\/\w+\.ts$/.test(f) && importsOf(f).some((i) => io.test(i)))).toEqual([]);
  });
  it("programs reach nothing of the host; only the folders of volumes are on its disk", () => {
    const outside = /^node:(?!buffer$|crypto$|events$|http2?$|path$|stream$|stream\/promises$|zlib$)|^(ws|fastify|dns2)$/;
    const reaching = sources.filter((f) => within(f, "programs") && importsOf(f).some((i) => outside.test(i)));
    expect(reaching.filter((f) => !["containers/files/disk.ts", "containers/kernel/secure.ts"].includes(f))).toEqual([]);
    // of HTTP only what answers on a connection that it is handed: Node's clients open sockets of the machine
    const clients = sources.filter(
      (f) => within(f, "programs") && /import (?!type)[^;]*\b(request|get|connect|Agent|globalAgent|http2?)\b[^;]*"node:http2?"/.test(read(f)),
    );
    expect(clients).toEqual([]);
  });
  it("would be noticed", () => {
    expect(trespasses("api/kinds/labels.ts", ["server/errors.ts", "api/machinery/field.ts"])).toEqual(["server/errors.ts"]);
    expect(trespasses("controllers/gc/index.ts", ["controllers/volume/api.ts", "controllers/gc/plan.ts", "storage/index.ts"])).toEqual([
      "controllers/volume/api.ts",
      "storage/index.ts",
    ]);
    expect(trespasses("controllers/scheduler/plan.ts", ["controllers/volume/api.ts"])).toEqual([]);
    expect(trespasses("server/http/app.ts", ["client/clock/clock.ts"])).toEqual(["client/clock/clock.ts"]);
    expect(trespasses("client/client.ts", ["server/http/app.ts", "server/errors.ts"])).toEqual(["server/http/app.ts"]);
    expect(trespasses("server/http/app.ts", ["better-sqlite3", "fastify"])).toEqual(["better-sqlite3"]);
  });
});

describe("an API server is put together in one place", () => {
  const outside = sources.filter((file) => !within(file, "server"));
  it("its parts are used there only", () => {
    const parts = ["server/http/app.ts", "server/http/non-resource.ts"];
    expect(outside.filter((file) => importsOf(file).some((part) => parts.includes(part)))).toEqual([]);
  });
  it("clusters and tests have it from there", () => {
    const users = outside.filter((file) => importsOf(file).includes("server/apiserver.ts"));
    expect(users).toEqual(expect.arrayContaining(["cluster/control-plane.ts", "test/server/pipeline/world.ts"]));
  });
});
