/** Renders the copy of a chart with Helm. */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { apiVersionOf } from "../../api/kinds/kind.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { decodeText } from "../../api/kinds/text.js";
import { commandLine } from "../../client/explanations/commands.js";
import { startCluster } from "../../cluster/index.js";
import { exampleOf, isApiVersion, listCrdVersions } from "./api-versions.js";
import { mayContain, parseChartFile, readOptional } from "./chart-files.js";
import { borrowDependencies, copyChart } from "./dependencies.js";
import { readRendered } from "./manifests.js";
import { isCustom } from "./needs.js";
import { runProgram } from "./programs.js";
import { isBelow, type RevisionTree, shown } from "./trees.js";
import {
  type DefinedObject,
  NoVerdictError,
  type PathCheckOptions,
  RenderError,
  type RenderedChart,
  type RenderedRevision,
  type RenderNotes,
} from "./types.js";

export interface ChartRendering {
  readonly scratch: string;
  readonly target: string;
  readonly notes: RenderNotes;
  readonly options: PathCheckOptions;
  readonly kubernetes: Release;
  /** The new revision, if this is the old one. */
  readonly successor?: RenderedChart | undefined;
  /** The folder that the new revision was copied from. */
  readonly successorPath?: string | undefined;
}

const SKIP_CRDS = "--skip-crds";
const SKIP_SCHEMA = "--skip-schema-validation";

/** Matches a reference to another schema, and an escaped letter or `$`, which could hide one. */
const OTHER_SCHEMA =
  /"\$\w*ref"\s*:\s*"[^#"]|"\$schema"\s*:\s*"(?!https?:\/\/json-schema\.org\/)|\\u00(24|[4-7])|\.tgz\0/i;

/** Helm would fetch such a schema, even from a port or a file of this machine. */
const refersToOtherSchemas = (folder: string): Promise<boolean> =>
  mayContain(folder, "**/values.schema.json", OTHER_SCHEMA);

const LOOKUP_CALL = /[\s({]lookup\s+["$.(]/;
/** Source: the errors of Go's templates, and of Helm's `fail` and `required`. */
const MISSING_VALUE = /nil pointer|of (untyped )?nil|invalid value|got interface \{\}|out of range/;
const OWN_FAILURE = /execution error at/;

/** Whether Helm's error can come from a `lookup` that has found nothing. */
async function mayLackLookup(folder: string, error: string): Promise<boolean> {
  const expression = [...error.matchAll(/ at <(.*?)>:/g)].at(-1)?.[1] ?? "";
  const isMissing = OWN_FAILURE.test(error) || (MISSING_VALUE.test(error) && !expression.includes(".Values"));
  return isMissing && (await mayContain(folder, "**/templates/**", LOOKUP_CALL));
}

/** The old revision reads its own version of each file, if it has one. */
async function valuesFlags(
  tree: RevisionTree,
  source: string,
  { target, options, successor, successorPath = source }: ChartRendering,
): Promise<string[]> {
  const flags: string[] = [];
  for (const [i, name] of options.valuesFiles.entries()) {
    const given = path.resolve(name);
    // A file inside the chart has moved with it.
    const file = isBelow(given, successorPath) ? path.join(source, path.relative(successorPath, given)) : given;
    const copy = `${target}-values-${i}.yaml`;
    if ((await tree.typeOf(file)) === "file") await tree.copy(file, copy);
    // Helm reads a comma as the end of a name, and a pipe can be read only once.
    else if (!successor) await writeFile(copy, await readFile(file));
    flags.push("--values", existsSync(copy) ? copy : `${successor?.folder}-values-${i}.yaml`);
  }
  return flags;
}

async function explainFailure(error: string, source: string, rendering: ChartRendering): Promise<Error> {
  const { target, successor, options } = rendering;
  const message = error
    .replace(/^Error: /, "")
    .replace(/\s*Use --debug.*/s, "")
    .replaceAll(target, shown(source));
  if (/missing in charts\//.test(message)) {
    const flag = commandLine("--prepare", "helm dependency build");
    if (options.prepare !== undefined)
      return new NoVerdictError(
        `dependencies are missing after --prepare (${message})\nLet it download them, as ${flag} does`,
      );
    return new NoVerdictError(
      successor
        ? `its dependencies differ from the new ones, and are not committed (${message})\nTo download them for each revision, pass ${flag}`
        : `dependencies are missing (${message})\nPass ${flag}, or download them: ${commandLine("helm", "dependency", "build", shown(source))}`,
    );
  }
  if (/not valid against metaschema/.test(message))
    return new RenderError(`helm: ${message}`, shown(path.join(source, "values.schema.json")));
  if (/execution error at|don't meet the specifications/.test(message))
    return new NoVerdictError(`the chart rejects its values: ${message}\nPass the values with -f or --set`);
  if (/requires kubeVersion/.test(message))
    return new NoVerdictError(`${message}. Choose one with --kubernetes-version`);
  if (await mayLackLookup(target, error))
    return new NoVerdictError(
      `the chart uses lookup, and may need an object of your cluster: ${message.replace(/\s+/g, " ")}\nPass values that avoid the lookup, or let the template handle an empty result`,
    );
  const [, name = "Chart.yaml", line] = /[\w.-]+\/((?:charts|templates)\/[\w./-]+)(?::(\d+))?/.exec(message) ?? [];
  return new RenderError(`helm: ${message}`, shown(path.join(source, name)), line ? Number(line) : undefined);
}

/** In `helm template`, a lookup finds nothing, not even what every cluster has. Returns undefined if Helm fails again. */
async function renderInCluster({ scratch, options }: ChartRendering, args: readonly string[]) {
  const { kubernetesVersion, featureGates } = options.cluster;
  await using cluster = await startCluster({ kubernetesVersion, featureGates, outside: false, onNotice() {} });
  const command = ["helm", "template", "--dry-run=server", ...args];
  const { isSuccess, output } = await runProgram(scratch, command, { kubeconfig: cluster.kubeconfigFile });
  return isSuccess ? output : undefined;
}

async function runTemplate(
  source: string,
  { folder, release, flags, apiVersions = [] }: RenderedChart,
  bundled: readonly string[],
  rendering: ChartRendering,
): Promise<DefinedObject[]> {
  const { scratch, kubernetes } = rendering;
  // Without a cluster, Helm knows the versions of the built-in groups, but not their kinds.
  const kinds = getBuiltInKinds(kubernetes).map((kind) => `${apiVersionOf(kind)}/${kind.kind}`);
  const args = [`--kube-version=${kubernetes.version}`, `--api-versions=${[...kinds, ...apiVersions, ...bundled]}`];
  if (!flags.includes(SKIP_CRDS)) args.push("--include-crds");
  args.push(...flags, "--", release, folder);

  const result = await runProgram(scratch, ["helm", "template", ...args]);
  let output = result.isSuccess ? result.output : undefined;
  // Argo CD renders without a cluster.
  const mayUseCluster = !output && !rendering.options.as;
  if (mayUseCluster && (await mayLackLookup(folder, result.error))) output = await renderInCluster(rendering, args);
  if (!output) throw await explainFailure(result.error, source, rendering);

  const objects: DefinedObject[] = [];
  const [, ...parts] = output.toString().split(/^# Source: [^/\n]+\/(.*?)\r?$/m);
  for (let i = 0; i < parts.length; i += 2) {
    const file = shown(path.join(source, parts[i]));
    for (const object of await readRendered(parts[i + 1])) objects.push({ object, file });
  }
  return objects;
}

/** Lists what the folders `crds` bring, including those of dependencies that the values disable. */
async function listBundledVersions(scratch: string, { folder, flags }: RenderedChart): Promise<string[]> {
  const mayHaveCrds = ["crds", "charts"].some((name) => existsSync(path.join(folder, name)));
  if (!mayHaveCrds || flags.includes(SKIP_CRDS)) return [];
  // Unlike `show crds`, this separates the files in Helm 3 too.
  const { output } = await runProgram(scratch, ["helm", "show", "all", "--", folder]);
  return listCrdVersions(await readRendered(output.toString()));
}

/** Helm installs the folders `crds` before it renders, so the templates see those versions. */
async function renderObjects(source: string, chart: RenderedChart, rendering: ChartRendering) {
  const bundled = await listBundledVersions(rendering.scratch, chart);
  const objects = await runTemplate(source, chart, bundled, rendering);
  const rendered = new Set(listCrdVersions(objects.map(({ object }) => object)));
  const installed = bundled.filter((version) => rendered.has(version));
  return installed.length === bundled.length ? objects : runTemplate(source, chart, installed, rendering);
}

/** Keeps the entries of `--api-versions` that belong to other projects. The others depend on the version of Kubernetes. */
function selectApiVersions({ options, kubernetes }: ChartRendering): string[] {
  const served = getBuiltInKinds(kubernetes).flatMap((kind) => [
    apiVersionOf(kind),
    `${apiVersionOf(kind)}/${kind.kind}`,
  ]);
  const others = [...new Set(options.apiVersions).difference(new Set(served))];
  const invalid = others.find((entry) => !isApiVersion(entry) || !isCustom(exampleOf(entry, "")));
  if (invalid === undefined) return others;
  throw new NoVerdictError(
    `--api-versions has ${JSON.stringify(invalid)}, which is neither an API of Kubernetes ${kubernetes.version} nor that of another project\nWrite it as monitoring.coreos.com/v1 or monitoring.coreos.com/v1/ServiceMonitor, or choose another --kubernetes-version`,
  );
}

export async function renderChart(
  tree: RevisionTree,
  source: string,
  rendering: ChartRendering,
): Promise<Omit<RenderedRevision, "namespace">> {
  const { scratch, target: folder, notes, options, successor } = rendering;
  await copyChart({ tree, scratch, notes }, source, folder);
  if (successor) await borrowDependencies(folder, successor.folder);
  const { name = "release" } = await parseChartFile(await readOptional(folder, "Chart.yaml"));
  const ownName = String(name)
    .toLowerCase()
    .replace(/[^a-z\d]+/g, "-")
    .slice(0, 53)
    .replace(/^-|-$/g, "");
  const release = successor?.release ?? options.release ?? ownName;
  const flags = [
    `--namespace=${options.namespace ?? "default"}`,
    ...(await valuesFlags(tree, source, rendering)),
    ...options.helmFlags,
  ];
  if (await refersToOtherSchemas(folder)) flags.push(SKIP_SCHEMA);

  const apiVersions = selectApiVersions(rendering);
  for (const entry of apiVersions) notes.needs.push({ kind: "API", name: entry, file: shown(source) });
  const chart = { folder, release, flags, apiVersions };
  const objects = await renderObjects(source, chart, rendering);
  if (flags.includes(SKIP_SCHEMA) && !options.helmFlags.includes(SKIP_SCHEMA))
    notes.notChecked.push({ what: "the schema of the values, which may refer to a URL" });
  const repeated = options.as && !successor ? await renderObjects(source, chart, rendering) : undefined;
  return { objects, chart, repeated };
}

/** Gives the copy the next patch version, and returns that. */
export async function raiseVersion({ folder }: RenderedChart): Promise<string> {
  const content = await parseChartFile(await readOptional(folder, "Chart.yaml"));
  const [major = 0, minor = 0, patch = 0] = String(content.version).match(/\d+/g) ?? [];
  const version = `${major}.${minor}.${Number(patch) + 1}`;
  // The other lines stay as they are, because `appVersion: 1.10` would not survive being parsed.
  const text = decodeText(await readOptional(folder, "Chart.yaml"));
  await writeFile(path.join(folder, "Chart.yaml"), text.replace(/^(["']?version["']?\s*:).*/m, `$1 ${version}`));
  return version;
}
