// Node's module hooks for the sources. They do what Vite does with the options in vitest.config.ts.
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { transformSync } from "rolldown/utils";

const ROOT = new URL("../../../", import.meta.url).href;

/** Other files, such as a user's program in a temporary folder, must load as they do without these hooks. */
const isInRepository = (url) => url.startsWith(ROOT) && !url.startsWith(`${ROOT}node_modules/`);
const isSource = (url) => isInRepository(url) && /\.tsx?(\?|$)/.test(url);

/** Returns the URL of the TypeScript file that a source imports, if it imports such a file. */
function findSource(specifier, parentURL) {
  if (specifier === "mockube") return `${ROOT}cluster/index.ts`;
  if (specifier.startsWith("mockube/")) return `${ROOT}testing/runners/${specifier.slice("mockube/".length)}.ts`;
  if (!specifier.startsWith(".") || !specifier.endsWith(".js")) return undefined;
  const stem = new URL(specifier.slice(0, -".js".length), parentURL).href;
  return [`${stem}.ts`, `${stem}.tsx`].find((url) => existsSync(fileURLToPath(url)));
}

export function resolve(specifier, context, nextResolve) {
  const { parentURL = "" } = context;
  const url = isSource(parentURL) && findSource(specifier, parentURL);
  return url ? { url, shortCircuit: true } : nextResolve(specifier, context);
}

function compile(file) {
  const { code, map, errors } = transformSync(file, readFileSync(file, "utf8"), {
    tsconfig: false,
    typescript: { onlyRemoveTypeImports: true },
    jsx: { importSource: "preact" },
    sourcemap: true,
  });
  if (errors.length > 0) throw errors[0];
  const json = JSON.stringify({ ...map, sourcesContent: undefined });
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(json).toString("base64")}`;
}

const asModule = (source) => ({ format: "module", source, shortCircuit: true });

export function load(url, context, nextLoad) {
  if (isSource(url)) return asModule(compile(fileURLToPath(url)));
  if (isInRepository(url) && context.importAttributes?.type === "text")
    return asModule(`export default ${JSON.stringify(readFileSync(fileURLToPath(url), "utf8"))};`);
  return nextLoad(url, context);
}
