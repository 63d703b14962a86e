// Creates the Go module of languages/go. Its path is that of the repository, where `go get` finds it. In a clone the
// module is called `mockube`, as the go.mod files of its users say.
import { zip } from "./archives.mjs";

export const FOLDER = "languages/go";

/** The repository as a Go module path, such as github.com/OWNER/mockube. Undefined if Go cannot find it there. */
export function modulePathOf(url) {
  const [, host, folder] =
    /^(?:\w+:\/\/)?(?:[^@/]+@)?([^:/]+\.[^:/]+)(?::\d+)?[:/]\/*(.+?)(?:\.git)?\/*$/.exec(url) ?? [];
  return host && `${host}/${folder}`;
}

const withModulePath = (mod, module) => mod.toString().replace(/^module .*$/m, `module ${module}`);

/** The files of a Go module proxy: `files` by their path below the proxy's address. */
export function makeModule({ go, license, modulePath, version }) {
  // Go requires the major version in the path, from version 2 on (go.dev/ref/mod#major-version-suffixes).
  const module = `${modulePath}/${FOLDER}/v${version.split(".")[0]}`;
  const mod = withModulePath(go.get("go.mod"), module);
  const files = new Map([[`${module}@v${version}/LICENSE`, license]]);
  // the example is a separate module
  for (const [name, content] of go)
    if (!name.startsWith("example/")) files.set(`${module}@v${version}/${name}`, name === "go.mod" ? mod : content);
  // proxies may use file systems that ignore case
  const versionsPath = `${module.replace(/[A-Z]/g, (letter) => `!${letter.toLowerCase()}`)}/@v`;
  return {
    mod,
    files: new Map([
      [`${versionsPath}/list`, `v${version}\n`],
      [`${versionsPath}/v${version}.info`, `${JSON.stringify({ Version: `v${version}` })}\n`],
      [`${versionsPath}/v${version}.mod`, mod],
      [`${versionsPath}/v${version}.zip`, zip(files)],
    ]),
  };
}
