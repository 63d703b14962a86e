import path from "node:path";
import { describe, expect, it } from "vitest";
import { importsOf, projectFiles, read } from "./files.js";
import { checkPage, cyclesIn, hasFolderTable } from "./folder-pages.js";

/** A folder imports only from the layers below its own. ARCHITECTURE.md has the same table. */
const LAYERS = [
  ["entry"],
  ["cli"],
  ["labs"],
  ["testing", "ui"],
  ["cluster"],
  ["diagnosis", "runtimes"],
  ["controllers", "kubelet", "dns"],
  ["client"],
  ["server", "simulation"],
  ["storage", "host", "containers"],
  ["api"],
];

const KNOWLEDGE = ["api/kinds", "api/cel", "api/regexp", "api/machinery"];

/** Folders that may import less than the layers allow, apart from themselves. The first match counts. */
const ONLY: Readonly<Record<string, readonly string[]>> = {
  "ui/server": LAYERS.flat(),
  ui: [
    "api/kinds/labels.ts",
    "api/kinds/networking/ingress/backend-port.ts",
    "api/kinds/networking/networkpolicy/built-in-pods.ts",
    "api/kinds/networking/networkpolicy/connections.ts",
    "api/kinds/schema/api",
    "api/machinery/ip.ts",
  ],
  "controllers/scheduler": ["controllers/volume", "controllers/runtime", "client", "host", ...KNOWLEDGE],
  "controllers/statefulset": ["controllers/history", "controllers/runtime", "client", ...KNOWLEDGE],
  "controllers/daemonset": ["controllers/history", "controllers/runtime", "client", ...KNOWLEDGE],
  "controllers/*": ["controllers/runtime", "client", "host", ...KNOWLEDGE],
  kubelet: [
    "client",
    "host",
    "api/http",
    "containers/contract/index.ts",
    "simulation/shell/syntax/index.ts",
    ...KNOWLEDGE,
  ],
  dns: ["client", "host", "api"],
  simulation: ["containers", "api/dns-wire", "api/http", ...KNOWLEDGE],
  "storage/etcd": ["storage", "api/grpc", "api/machinery"],
  storage: [],
  host: KNOWLEDGE,
  "containers/contract": KNOWLEDGE,
  containers: KNOWLEDGE,
  "api/kinds": KNOWLEDGE,
  "api/cel": ["api/regexp", "api/machinery"],
  "api/dns-wire": ["api/machinery"],
  "api/http": ["api/machinery"],
  "api/regexp": ["api/machinery"],
  "api/*": [],
};

/** Packages that are large or have side effects, and the folders that may import them. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  "better-sqlite3": ["storage"],
  "@sqlite.org/sqlite-wasm": ["simulation/servers/sql"],
  "libpg-query": ["simulation/servers/postgres/syntax.ts"],
  fastify: ["server", "ui/server"],
  dns2: ["dns"],
  "@grpc/grpc-js": ["api/grpc"],
  commander: ["cli"],
  pino: ["cli", "server/audit/log-file.ts"],
  "yocto-spinner": ["cli"],
  "@lydell/node-pty": ["host/processes/pty.ts", "labs", "ui/server"],
  preact: ["ui"],
  "@xterm/xterm": ["ui"],
};

const within = (file: string, folder: string): boolean => file === folder || file.startsWith(`${folder}/`);
const topFolder = (file: string): string => file.split("/")[0];
const layerOf = (file: string): number => LAYERS.findIndex((layer) => layer.includes(topFolder(file)));
const files = projectFiles();
const TOP_FOLDERS = new Set(files.filter((file) => file.includes("/")).map(topFolder));
const sources = files.filter((file) => /\.tsx?$/.test(file) && layerOf(file) >= 0);

const IMPORTS = new Map(sources.map((file) => [file, importsOf(file)]));
/** Every top-level folder has a page. A subfolder may have one too. */
const FOLDERS_WITH_PAGES = [
  ...LAYERS.flat(),
  ...files
    .filter((file) => /\/.*\/README\.md$/.test(file) && layerOf(file) >= 0 && hasFolderTable(read(file)))
    .map(path.posix.dirname),
];

function isAllowed(file: string, target: string): boolean {
  // the text of `mockube help`
  if (target === "docs/storage-recipes.md") return file === "ui/help/topics.ts";
  if (!target.includes("/") || !TOP_FOLDERS.has(topFolder(target)))
    return PACKAGES[target]?.some((folder) => within(file, folder)) ?? true;
  if (topFolder(file) !== topFolder(target) && layerOf(target) <= layerOf(file)) return false;
  for (const [pattern, others] of Object.entries(ONLY)) {
    const own = pattern.replace("*", file.split("/")[1]);
    if (within(file, own)) return [own, ...others].some((folder) => within(target, folder));
  }
  return true;
}

/** The modules that a file loads itself: no types, and no dynamic imports. */
function loadedBy(file: string): string[] {
  const statements = read(file).matchAll(/^(?:import|export) (?!type\b)(?:([^";]*?)\bfrom )?"(\.[^"]+)"/gm);
  return [...statements].flatMap(([, names = "", from]) => {
    const isTypes = /^\{(\s*type [\w ]+,?)*\s*\}\s*$/.test(names);
    const target = path.posix.join(path.posix.dirname(file), from).replace(/\.js$/, ".ts");
    return isTypes ? [] : [target, `${target}x`].filter((candidate) => sources.includes(candidate));
  });
}

const RUN_TIME_IMPORTS = new Map(sources.map((file) => [file, loadedBy(file)]));

/** The file, and all modules that are loaded with it. */
function loadedWith(file: string, loaded = new Set<string>()): Set<string> {
  if (loaded.has(file)) return loaded;
  loaded.add(file);
  for (const target of RUN_TIME_IMPORTS.get(file) ?? []) loadedWith(target, loaded);
  return loaded;
}

describe("the import check", () => {
  it.each(LAYERS.flat())("finds no forbidden import in %s", (folder) => {
    const inside = sources.filter((file) => within(file, folder));
    expect(inside.length).toBeGreaterThan(1);
    const forbidden = (file: string) => importsOf(file).filter((target) => !isAllowed(file, target));
    expect(inside.flatMap((file) => forbidden(file).map((target) => `${file} -> ${target}`))).toEqual([]);
  });

  it.each([
    ["api/kinds/labels.ts", "server/errors.ts", false],
    ["api/cel/index.ts", "api/kinds/kind.ts", false],
    ["controllers/gc/index.ts", "controllers/gc/plan.ts", true],
    ["controllers/gc/index.ts", "controllers/volume/api.ts", false],
    ["controllers/scheduler/plan.ts", "controllers/volume/api.ts", true],
    ["kubelet/kubelet.ts", "storage/index.ts", false],
    ["kubelet/kubelet.ts", "simulation/kernel/program.ts", false],
    ["containers/contract/config.ts", "containers/databases/index.ts", false],
    ["kubelet/kubelet.ts", "controllers/runtime/hash.ts", false],
    ["cluster/start.ts", "test/support/http.ts", false],
    ["server/http/app.ts", "better-sqlite3", false],
    ["server/http/app.ts", "fastify", true],
  ])("evaluates an import from %s of %s as allowed=%s", (file, target, expected) =>
    expect(isAllowed(file, target)).toBe(expected),
  );

  it("lists the same layers as ARCHITECTURE.md", () => {
    const rows = read("ARCHITECTURE.md").match(/^\| `\w+\/`[^|]*/gm) ?? [];
    expect(rows.map((row) => row.match(/\w+/g))).toEqual(LAYERS);
  });

  it.each(FOLDERS_WITH_PAGES)("finds the order and the cycles of %s/ in its README", (folder) =>
    expect(checkPage(folder, read(`${folder}/README.md`), IMPORTS)).toEqual([]),
  );

  it("finds no cycle between the kubelet's folders, at any depth", () => {
    const graph = new Map<string, string[]>();
    for (const [file, targets] of IMPORTS) {
      const folder = path.posix.dirname(file);
      if (within(file, "kubelet"))
        graph.set(folder, [...(graph.get(folder) ?? []), ...targets.map(path.posix.dirname)]);
    }
    expect(cyclesIn(graph)).toEqual([]);
    expect(cyclesIn(graph.set("kubelet/pod", ["kubelet/prober"]))[0]).toContain("kubelet/pod");
  });

  it("requires commands to load the API server lazily", () => {
    const commands = [...read("cli/program.ts").matchAll(/import\("\.\/(.+)\.js"\)/g)].map(
      ([, file]) => `cli/${file}.ts`,
    );
    const loaded = new Set(["cli/main.ts", ...commands].flatMap((file) => [...loadedWith(file)]));
    expect(loaded.size).toBeGreaterThan(30);
    expect([...loaded].filter((file) => ["cluster/index.ts", "server/apiserver.ts"].includes(file))).toEqual([]);
    expect(loadedWith("cluster/index.ts")).toContain("server/apiserver.ts");
  });

  it("forbids I/O in api/kinds, except for loading generated schemas", () => {
    const io = /^node:(?!crypto$|path$)/;
    const kinds = sources.filter(
      (file) => within(file, "api/kinds") && path.posix.dirname(file) !== "api/kinds/schema",
    );
    expect(kinds.filter((file) => importsOf(file).some((target) => io.test(target)))).toEqual([]);
  });

  it("forbids host access in simulation/, except for volumes, saved changes and TLS", () => {
    const programs = sources.filter((file) => within(file, "simulation"));
    const host = /^node:(?!buffer$|crypto$|events$|http2?$|path$|stream$|stream\/promises$|zlib$)|^ws$/;
    expect(programs.filter((file) => importsOf(file).some((target) => host.test(target)))).toEqual([
      "simulation/files/disk-budget.ts",
      "simulation/files/disk-nodes.ts",
      "simulation/files/disk-space.ts",
      "simulation/files/disk.ts",
      "simulation/files/disks.ts",
      "simulation/files/empty-folder.ts",
      "simulation/files/host-calls.ts",
      "simulation/files/host-names.ts",
      "simulation/files/host-sockets.ts",
      "simulation/files/host.ts",
      "simulation/files/journal-file.ts",
      "simulation/files/open-files.ts",
      "simulation/files/saved/store.ts",
      "simulation/files/volume-owners.ts",
      "simulation/kernel/network/secure.ts",
    ]);
    // Node's HTTP servers can answer on a simulated connection, but its clients open sockets of the machine
    const httpClient = /import (?!type)[^;]*\b(request|get|connect|Agent|globalAgent|http2?)\b[^;]*"node:http2?"/;
    expect(programs.filter((file) => httpClient.test(read(file)))).toEqual([]);
  });

  it("requires code outside server/ to use createApiServer", () => {
    const parts = ["server/http/app.ts", "server/http/non-resource.ts"];
    const outside = files.filter((file) => file.endsWith(".ts") && !within(file, "server"));
    expect(outside.filter((file) => importsOf(file).some((target) => parts.includes(target)))).toEqual([]);
  });
});
