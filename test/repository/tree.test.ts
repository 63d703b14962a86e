import { describe, expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

const files = projectFiles();
const texts = files.filter((f) => !/\.(png|gif|ico|gz)$/.test(f));
const sources = files.filter((f) => /\.(m?ts|mjs|go)$/.test(f));
/** Generated files. */
const GENERATED = /^api\/kinds\/schema\/api\/|\/generated\//;
/** This file contains the patterns that it searches for. */
const THIS = "test/repository/tree.test.ts";

describe("the repository", () => {
  it("has no source file with more than 700 lines", () => {
    expect(sources.filter((f) => !GENERATED.test(f) && read(f).split("\n").length > 701)).toEqual([]);
  });
  it("reads the message of an unknown error in the API server only through api/machinery/engine-errors.ts", () => {
    const server = sources.filter((f) => /^(api|server)\//.test(f));
    expect(server.filter((f) => / as Error\)\.message|instanceof Error \? \w+\.message/.test(read(f)))).toEqual([]);
  });
  it("contains no machine-specific paths or package registry hosts", () => {
    const words = [
      /\/work\//,
      // except for a process's root folder in /proc
      /(?<!\/proc\/self)\/root\//,
      // except after a colon, as in the /etc/passwd of simulated images
      /(?<!:)\/home\/(?!you\b|node\b)\w/,
      /\.\.\/shared\b/,
      /registry\.npmjs|registry\.yarnpkg|npmmirror|proxy\.golang\.org|sum\.golang\.org/,
    ];
    const found = texts
      .filter((f) => f !== THIS)
      .flatMap((f) => {
        const text = read(f);
        return words.filter((w) => w.test(text)).map((w) => `${f}: ${w}`);
      });
    expect(found).toEqual([]);
  });
  it("writes CLI output only through cli/output/print.ts", () => {
    const printing = /process\.std(out|err)\.write|\bconsole\./;
    expect(files.filter((f) => f.startsWith("cli/") && printing.test(read(f)))).toEqual(["cli/output/print.ts"]);
  });
  it("has a lock file with pinned versions and no URLs", () => {
    const lock = JSON.parse(read("package-lock.json")) as {
      packages: Record<string, { version?: string; resolved?: string }>;
    };
    expect(Object.values(lock.packages).filter((p) => p.resolved)).toEqual([]);
    expect(Object.entries(lock.packages).filter(([name, p]) => name && !p.version)).toEqual([]);
  });
  it("locks the optional dependencies of every platform, as npm ci requires", () => {
    const { packages } = JSON.parse(read("package-lock.json")) as {
      packages: Record<string, { optionalDependencies?: Record<string, string> }>;
    };
    const missing = Object.entries(packages).flatMap(([at, p]) =>
      Object.keys(p.optionalDependencies ?? {}).filter(
        (name) => !packages[`node_modules/${name}`] && !packages[`${at}/node_modules/${name}`],
      ),
    );
    expect(missing).toEqual([]);
  });
  it("pins dependencies to exact versions", () => {
    const { dependencies, devDependencies } = JSON.parse(read("package.json")) as Record<
      string,
      Record<string, string>
    >;
    expect(
      Object.entries({ ...dependencies, ...devDependencies }).filter(
        ([, version]) => !/^\d+\.\d+\.\d+(?:-\w+)?$/.test(version),
      ),
    ).toEqual([]);
  });
  it("has no skipped, focused or todo tests", () => {
    const tests = files.filter((f) => f.endsWith(".test.ts") && f !== THIS);
    expect(tests.length).toBeGreaterThan(40);
    expect(tests.filter((f) => /\b(describe|it|test)\.(only|skip|todo)\b/.test(read(f)))).toEqual([]);
  });
});
