/** Copies a chart with its dependencies, and renders it with Helm. */
import { existsSync } from "node:fs";
import { cp, glob, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { apiVersionOf } from "../../api/kinds/kind.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { decodeText } from "../../api/kinds/text.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { commandLine } from "../../client/explanations/commands.js";
import { readableEntries } from "../../host/files/readable-entries.js";
import { MAX_ARCHIVE_BYTES } from "./archive.js";
import { createHelmIgnoreFilter } from "./helm-ignore.js";
import { parseYaml, readRendered } from "./manifests.js";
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

interface ChartFile {
  readonly name?: string;
  readonly type?: string;
  readonly version?: string;
  readonly dependencies?: readonly { readonly name: string; readonly repository?: string }[];
}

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

/** Local dependencies could include each other. */
const MAX_DEPTH = 8;
const SKIP_SCHEMA = "--skip-schema-validation";

/** Helm itself reports a file that is invalid. */
export const parseChartFile = async (content: Buffer): Promise<ChartFile> =>
  (await parseYaml(decodeText(content)).catch(() => undefined)) ?? {};

const readOptional = (folder: string, name: string): Promise<Buffer> =>
  readFile(path.join(folder, name)).catch(() => Buffer.alloc(0));

async function dependenciesOf(folder: string): Promise<NonNullable<ChartFile["dependencies"]>> {
  const files = await Promise.all(["Chart.yaml", "requirements.yaml"].map((name) => readOptional(folder, name)));
  return (await Promise.all(files.map(parseChartFile))).flatMap(({ dependencies }) => dependencies ?? []);
}

const findVendored = (folder: string, name: string): string | undefined =>
  readableEntries(path.join(folder, "charts")).find((entry) => entry.replace(/-v?\d+\.\d.*\.tgz$/, "") === name);

/** A dependency in the same repository needs no download, so it is taken from the same revision. */
async function copyChart(tree: RevisionTree, source: string, target: string, depth = 0): Promise<void> {
  const ignoreFile = path.join(source, ".helmignore");
  const [rules] = (await tree.typeOf(ignoreFile)) === "file" ? await tree.read([ignoreFile]) : [];
  await tree.copy(source, target, rules && createHelmIgnoreFilter(source, decodeText(rules)));
  for (const { name, repository } of depth < MAX_DEPTH ? await dependenciesOf(target) : []) {
    if (!repository?.startsWith("file://") || !/^\w[\w.-]*$/.test(name) || findVendored(target, name)) continue;
    const folder = path.resolve(source, repository.slice("file://".length));
    if (await tree.contains(path.join(folder, "Chart.yaml")))
      await copyChart(tree, folder, path.join(target, "charts", name), depth + 1);
  }
}

/** Downloaded dependencies are seldom committed, so the old revision gets those of the new one if they are the same. */
async function borrowDependencies(folder: string, lender: string): Promise<void> {
  const describe = async (chart: string): Promise<string> =>
    String(await readOptional(chart, "Chart.lock")) || JSON.stringify(await dependenciesOf(chart));
  const [own, other] = (await Promise.all([folder, lender].map(describe))).map((text) =>
    text.replace(/^generated:.*/m, ""),
  );
  for (const { name } of own === other ? await dependenciesOf(folder) : []) {
    const entry = !findVendored(folder, name) && findVendored(lender, name);
    if (entry) await cp(path.join(lender, "charts", entry), path.join(folder, "charts", entry), { recursive: true });
  }
}

/** Matches a reference to another schema, and an escaped letter or `$`, which could hide one. */
const OTHER_SCHEMA =
  /"\$\w*ref"\s*:\s*"[^#"]|"\$schema"\s*:\s*"(?!https?:\/\/json-schema\.org\/)|\\u00(24|[4-7])|\.tgz\0/i;

/** Helm would fetch such a schema, even from a port or a file of this machine. A tar archive has its files as plain text. */
async function refersToOtherSchemas(folder: string): Promise<boolean> {
  for await (const file of glob(["**/values.schema.json", "**/*.tgz"], { cwd: folder })) {
    const bytes = await readOptional(folder, file);
    const unpack = () => gunzipSync(bytes, { maxOutputLength: MAX_ARCHIVE_BYTES });
    const text = (file.endsWith(".tgz") ? unlessThrows(unpack) : bytes)?.toString("latin1");
    if (text === undefined || OTHER_SCHEMA.test(text)) return true;
  }
  return false;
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
    if (successor && (await tree.typeOf(file)) === "file") await tree.copy(file, copy);
    // Helm reads a comma as the end of a name, and a pipe can be read only once.
    else if (!successor) await writeFile(copy, await readFile(file));
    flags.push("--values", existsSync(copy) ? copy : `${successor?.folder}-values-${i}.yaml`);
  }
  return flags;
}

function explainFailure(error: string, source: string, { target, successor }: ChartRendering): Error {
  const message = error
    .replace(/^Error: /, "")
    .replace(/\s*Use --debug.*/s, "")
    .replaceAll(target, shown(source));
  if (/missing in charts\//.test(message))
    return new NoVerdictError(
      successor
        ? `its dependencies differ from the new ones, and are not committed (${message}). Check it out in another folder, run helm dependency build there, and pass that folder to --against`
        : `dependencies are missing (${message}). Download them: ${commandLine("helm", "dependency", "build", shown(source))}`,
    );
  if (/not valid against metaschema/.test(message))
    return new RenderError(`helm: ${message}`, shown(path.join(source, "values.schema.json")));
  if (/execution error at|don't meet the specifications/.test(message))
    return new NoVerdictError(`the chart rejects its values: ${message}\nPass the values with -f or --set`);
  if (/requires kubeVersion/.test(message))
    return new NoVerdictError(`${message}. Choose one with --kubernetes-version`);
  const [, name = "Chart.yaml", line] = /[\w.-]+\/((?:charts|templates)\/[\w./-]+)(?::(\d+))?/.exec(message) ?? [];
  return new RenderError(`helm: ${message}`, shown(path.join(source, name)), line ? Number(line) : undefined);
}

export async function renderChart(
  tree: RevisionTree,
  source: string,
  rendering: ChartRendering,
): Promise<Omit<RenderedRevision, "namespace">> {
  const { scratch, target: folder, notes, options, kubernetes, successor } = rendering;
  await copyChart(tree, source, folder);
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

  // Without a cluster, Helm knows the versions of the built-in groups, but not their kinds.
  const kinds = getBuiltInKinds(kubernetes).map((kind) => `${apiVersionOf(kind)}/${kind.kind}`);
  const templateFlags = [`--kube-version=${kubernetes.version}`, `--api-versions=${kinds}`];
  if (!flags.includes("--skip-crds")) templateFlags.push("--include-crds");
  const result = await runProgram(scratch, ["helm", "template", ...templateFlags, ...flags, "--", release, folder]);
  if (!result.isSuccess) throw explainFailure(result.error, source, rendering);
  if (flags.includes(SKIP_SCHEMA) && !options.helmFlags.includes(SKIP_SCHEMA))
    notes.notChecked.push({ what: "the schema of the values, which may refer to a URL" });

  const objects: DefinedObject[] = [];
  const [, ...parts] = result.output.toString().split(/^# Source: [^/\n]+\/(.*?)\r?$/m);
  for (let i = 0; i < parts.length; i += 2) {
    const file = shown(path.join(source, parts[i]));
    for (const object of await readRendered(parts[i + 1])) objects.push({ object, file });
  }
  return { objects, chart: { folder, release, flags } };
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
