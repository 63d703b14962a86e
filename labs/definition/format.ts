/**
 * Reads a lab from its folder:
 * - lab.yaml defines the steps, checks and solutions.
 * - en.md and its translations hold the prose.
 * - files/ holds the learner's starting files.
 * - scripts/ holds private scripts for setup and checks.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { chmod, cp, lstat, mkdir, readdir, stat } from "node:fs/promises";
import path from "node:path";
import { fileURLToPath } from "node:url";
import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  LineCounter,
  type Node,
  parseDocument,
  visit,
} from "yaml";
import { decodeText } from "../../api/kinds/text.js";
import { isRecord } from "../../api/machinery/exact.js";
import { isDNS1123Subdomain } from "../../api/machinery/names.js";
import { isWithin } from "../../api/machinery/paths.js";
import { isQuantity } from "../../api/machinery/quantity.js";
import { readTextFile } from "../../cluster/manifests/text-file.js";
import { type ClusterOptions, ENVIRONMENT_CHOICES } from "../../cluster/options/index.js";
import { findExceededYamlLimit } from "../../cluster/options/yaml-limits.js";
import { UserError } from "../../host/user-error.js";
import { mapKeyOf } from "./map-key.js";
import { type LabScript, readScript } from "./scripts.js";
import { type LabTexts, parseLabTexts, type StepTexts } from "./texts.js";

/** A condition that must be true when a step is done. */
export interface LabCheck {
  readonly name: string;
  /** The arguments of `kubectl get`: `statefulset/web`, `pods -l app=web`. */
  readonly get?: string;
  /**
   * A CEL expression that must be true. `object` is the result of `get`, with multiple objects in `object.items`. See
   * variables/ for the other variables.
   */
  readonly holds?: string;
  /** A command to run. Its entire output must equal `prints`. Without `prints`, its exit code must be 0. */
  readonly run?: string;
  /** A private script, in place of `run`. Learners see its output only with `quiet: false`. */
  readonly script?: LabScript;
  /** Whether the command or script runs on the teacher's machine, even if the class has a sandbox. */
  readonly host?: boolean;
  /** The seconds after which the command or script is killed. */
  readonly timeout?: number;
  readonly prints?: string;
  /**
   * If the check fails, show only error messages. Set this if the command's output would mislead or reveal the answer.
   */
  readonly quiet?: boolean;
}

export interface StepDefinition {
  /** The step's points in an exam. Default: 1. */
  readonly points?: number;
  /** The namespace reserved for an exam task. mockube creates it, and recreates it when the task is reset. */
  readonly namespace?: string;
  /** The lab that teaches what an exam's task asks for. */
  readonly lesson?: string;
  /**
   * The object that the page's cluster map scrolls to, as `kubectl get` arguments. Default: the first object that a
   * check names.
   */
  readonly show?: string;
  /** Whether the learner has to find a fault. The page then hides causes, until the learner asks for them. */
  readonly troubleshoot?: boolean;
  /** Commands that prepare the step. */
  readonly before?: string;
  /** Private scripts that prepare the step, after `before`. */
  readonly setup?: readonly LabScript[];
  /** Empty for a step that is only read. */
  readonly checks: readonly LabCheck[];
  /** Empty if the step has none. */
  readonly solution: string;
  /** Other commands that solve the step, for `mockube lab test`. */
  readonly also?: readonly string[];
  /** Plausible but incorrect solutions, each of which must fail the checks. */
  readonly wrong?: readonly string[];
  /** Half-finished attempts, after each of which the solution must still work. */
  readonly partial?: readonly string[];
}

export interface Lab {
  readonly name: string;
  readonly folder: string;
  readonly level: string;
  /** The lab's typical duration, or an exam's time limit. */
  readonly minutes: number;
  /** The lab's position in its folder, and for a built-in lab within its level. Labs without an order come last. */
  readonly order?: number;
  /** Makes the lab an exam, which gives no help and is scored at the end. `pass` is the percentage needed to pass. */
  readonly exam?: { readonly pass: number };
  /** The platform that the cluster imitates. Default: `kind`. */
  readonly environment?: ClusterOptions["environment"];
  /** The names of the cluster's nodes, in place of the three default ones. */
  readonly nodes?: readonly string[];
  /** The capacity of each of `nodes`, such as `{ cpu: 1, memory: "2Gi" }`. */
  readonly nodeCapacity?: Readonly<Record<string, string | number>>;
  /** Whether the first of `nodes` has placeholders for kubeadm's static pods. */
  readonly controlPlanePods?: boolean;
  /** Adds the metrics API to `kind-full`. */
  readonly metrics?: true;
  /** How long a node may be silent before it becomes NotReady. Default: 50. */
  readonly nodeMonitorGraceSeconds?: number;
  /** Whether the learner's machine is on the first node's network, and the nodes serve Ingresses. */
  readonly nodeNetwork?: boolean;
  /** The platform for which the text and the scripts were written, and whose conventions they follow. */
  readonly dialect?: "killercoda";
  /** Whether the cluster serves the Gateway API, as with `--gateway-api`. */
  readonly gatewayApi?: boolean;
  /** Whether all of the lab's commands run on the learner's sandboxed machine, where `~` is /root, and none on the host. */
  readonly sandbox?: boolean;
  /** Set on Windows, which has no POSIX shell. It is not a field of lab.yaml. */
  readonly lacksHostShell?: boolean;
  readonly steps: readonly StepDefinition[];
  /** The texts by language. */
  readonly texts: ReadonlyMap<string, LabTexts>;
}

/** A step as lab.yaml has it. */
interface WrittenStep extends Omit<Partial<StepDefinition>, "checks" | "setup"> {
  readonly setup?: string | readonly string[];
  readonly checks?: readonly (Omit<Partial<LabCheck>, "script"> & { readonly script?: string })[];
}

const MAX_NODES = 20;
const MAX_TIMEOUT_SECONDS = 600;
export const LEVELS = ["beginner", "intermediate", "advanced"];
const LAB_FIELDS = new Set([
  "level",
  "minutes",
  "order",
  "exam",
  "environment",
  "nodes",
  "nodeCapacity",
  "controlPlanePods",
  "metrics",
  "nodeMonitorGraceSeconds",
  "nodeNetwork",
  "dialect",
  "gatewayApi",
  "sandbox",
  "steps",
]);
const STEP_FIELDS = new Set([
  "points",
  "namespace",
  "lesson",
  "before",
  "setup",
  "checks",
  "solution",
  "also",
  "wrong",
  "partial",
  "show",
  "troubleshoot",
]);
const CHECK_FIELDS = new Set(["name", "get", "holds", "run", "script", "prints", "quiet", "host", "timeout"]);

type LabFields = Readonly<Record<string, unknown>>;
const isNonEmptyString = (value: unknown): value is string => typeof value === "string" && value !== "";
const isPositiveNumber = (value: unknown): boolean => Number(value) > 0;
const isPassPercentage = (value: unknown): boolean => isPositiveNumber(value) && Number(value) <= 100;
const isCommandList = (value: unknown): boolean => Array.isArray(value) && value.every(isNonEmptyString);
const isNodeName = (name: unknown): boolean =>
  typeof name === "string" && name.length <= 63 && isDNS1123Subdomain(name).length === 0;
const isNodeList = (value: unknown): boolean =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.length <= MAX_NODES &&
  value.every(isNodeName) &&
  new Set(value).size === value.length;
const isCapacity = (value: unknown): boolean =>
  isRecord(value) && Object.values(value).every((amount) => /^\d/.test(String(amount)) && isQuantity(String(amount)));
const NAMESPACE_NAME = /^[a-z0-9-]{1,63}$/;

type LabFieldPath = readonly (string | number)[];
/** A validation problem: the field's path, and the message to print after it. */
type LabProblem = readonly [field: LabFieldPath, problem: string];

function* unknownFields(fields: LabFields, known: ReadonlySet<string>, at: LabFieldPath): Generator<LabProblem> {
  for (const key of Object.keys(fields))
    if (!known.has(key)) yield [[...at, key], `is not a known field; valid fields: ${[...known].join(", ")}`];
}

/** Validates the lab's own fields, apart from its steps. */
function* validateLabFields(lab: LabFields): Generator<LabProblem> {
  const { level, minutes, order, exam, environment, nodes, nodeMonitorGraceSeconds: grace } = lab;
  yield* unknownFields(lab, LAB_FIELDS, []);
  if (exam !== undefined && !(isRecord(exam) && isPassPercentage(exam.pass)))
    yield [["exam", "pass"], "must be the percentage of points needed to pass"];
  if (!LEVELS.includes(level as string)) yield [["level"], `must be one of ${LEVELS.join(", ")}`];
  if (!isPositiveNumber(minutes)) yield [["minutes"], "must be a number"];
  if (order !== undefined && !isPositiveNumber(order)) yield [["order"], "must be a number"];
  if (environment !== undefined && !ENVIRONMENT_CHOICES.some((name) => name === environment))
    yield [["environment"], `must be one of ${ENVIRONMENT_CHOICES.join(", ")}`];
  if (nodes !== undefined && !isNodeList(nodes))
    yield [["nodes"], `must list up to ${MAX_NODES} different node names, such as [controlplane, node01]`];
  if (grace !== undefined && !(Number.isSafeInteger(grace) && isPositiveNumber(grace)))
    yield [["nodeMonitorGraceSeconds"], "must be a positive whole number"];
  for (const key of ["gatewayApi", "sandbox", "nodeNetwork", "controlPlanePods"])
    if (lab[key] !== undefined && typeof lab[key] !== "boolean") yield [[key], "must be true or false"];
}

/** Validates the lab's fields that depend on another one. */
function* validateDependentFields(lab: LabFields): Generator<LabProblem> {
  const { nodes, nodeCapacity, dialect, sandbox } = lab;
  if (nodeCapacity !== undefined && !isCapacity(nodeCapacity))
    yield [["nodeCapacity"], "must map resources to quantities, such as {cpu: 1, memory: 2Gi}"];
  for (const key of ["nodeCapacity", "controlPlanePods"]) if (lab[key] && !nodes) yield [[key], "needs `nodes`"];
  if (lab.metrics !== undefined && (lab.metrics !== true || lab.environment !== "kind-full"))
    yield [["metrics"], "can only be true, and needs `environment: kind-full`"];
  if (dialect !== undefined && dialect !== "killercoda") yield [["dialect"], "must be killercoda"];
  for (const key of ["nodeNetwork", "dialect"]) if (lab[key] && !sandbox) yield [[key], "needs `sandbox: true`"];
}

/** Validates a step's own fields, apart from the content of its checks. */
function* validateStepFields(step: LabFields, stepPath: LabFieldPath): Generator<LabProblem> {
  yield* unknownFields(step, STEP_FIELDS, stepPath);
  if (step.points !== undefined && !isPositiveNumber(step.points)) yield [[...stepPath, "points"], "must be a number"];
  if (step.namespace !== undefined && !NAMESPACE_NAME.test(String(step.namespace)))
    yield [[...stepPath, "namespace"], "must be a namespace name"];
  if (step.show !== undefined && !(isNonEmptyString(step.show) && mapKeyOf(step.show)))
    yield [[...stepPath, "show"], "must name an object on the map, such as deployment/web -n shop"];
  if (step.troubleshoot !== undefined && typeof step.troubleshoot !== "boolean")
    yield [[...stepPath, "troubleshoot"], "must be true or false"];
  if (step.setup !== undefined && !isCommandList([step.setup].flat()))
    yield [[...stepPath, "setup"], "must name a file in the folder scripts, or list several"];
}

/** Validates a step's solutions and its list of checks. Only an exam needs them. */
function* validateAnswers(step: LabFields, stepPath: LabFieldPath, isExam: boolean): Generator<LabProblem> {
  if ((isExam || step.solution !== undefined) && !isNonEmptyString(step.solution))
    yield [[...stepPath, "solution"], "must contain the commands that solve the step"];
  for (const key of ["also", "wrong", "partial"]) {
    if (step[key] !== undefined && !isCommandList(step[key])) yield [[...stepPath, key], "must be a list of commands"];
  }
  const { checks = [] } = step;
  if (!Array.isArray(checks) || (isExam && checks.length === 0))
    yield [[...stepPath, "checks"], "must be a list of checks"];
}

function* validateCheck(check: LabFields, checkPath: LabFieldPath): Generator<LabProblem> {
  yield* unknownFields(check, CHECK_FIELDS, checkPath);
  const { name = check.script, get, holds, run, script, timeout } = check;
  if (!isNonEmptyString(name)) yield [[...checkPath, "name"], "is missing"];
  for (const key of ["quiet", "host"])
    if (check[key] !== undefined && typeof check[key] !== "boolean")
      yield [[...checkPath, key], "must be true or false"];
  if (timeout !== undefined && !(typeof timeout === "number" && timeout > 0 && timeout <= MAX_TIMEOUT_SECONDS))
    yield [[...checkPath, "timeout"], `must be a number of seconds, up to ${MAX_TIMEOUT_SECONDS}`];

  const kinds = [get, run, script].filter(Boolean);
  if (kinds.length !== 1 || !isNonEmptyString(kinds[0]))
    yield [checkPath, "must have either get and holds, or run, or script"];
  else if (get && !isNonEmptyString(holds)) yield [checkPath, "has no expected result: holds is missing"];
  else if (get && (timeout || check.host)) yield [checkPath, "can have timeout or host only with run or script"];
  else if (!get && holds && check.prints === undefined) yield [checkPath, "can have holds only with get"];
}

/** Yields the problems of a lab. Validation stops at the first step or check that is not a mapping. */
function* validateLab(lab: LabFields): Generator<LabProblem> {
  yield* validateLabFields(lab);
  yield* validateDependentFields(lab);
  const { steps } = lab;
  if (!Array.isArray(steps) || steps.length === 0) return yield [["steps"], "must be a list of steps"];

  for (const [i, step] of steps.entries()) {
    const stepPath = ["steps", i];
    if (!isRecord(step)) return yield [stepPath, "must be a mapping"];
    yield* validateStepFields(step, stepPath);
    yield* validateAnswers(step, stepPath, lab.exam !== undefined);

    const checks: unknown[] = Array.isArray(step.checks) ? step.checks : [];
    for (const [j, check] of checks.entries()) {
      const checkPath = [...stepPath, "checks", j];
      if (!isRecord(check)) return yield [checkPath, "must be a mapping"];
      yield* validateCheck(check, checkPath);
      if (lab.sandbox && check.host) yield [[...checkPath, "host"], "cannot be true in a lab with `sandbox: true`"];
    }
  }
}

/** Returns a field's offset in the YAML source. For a missing field, returns its nearest ancestor's offset. */
function offsetOf(document: Document, field: LabFieldPath): number {
  if (field.length === 0) return document.contents?.range?.[0] ?? 0;
  const parentPath = field.slice(0, -1);
  // Scalars are needed as nodes, because plain values have no position.
  const keepScalarNodes = true;
  const parent = document.getIn(parentPath, keepScalarNodes);
  const node = isMap(parent)
    ? parent.items.find(({ key }) => isScalar(key) && String(key.value) === field.at(-1))?.key
    : document.getIn(field, keepScalarNodes);
  const offset = isNode(node) ? node.range?.[0] : undefined;
  return offset ?? offsetOf(document, parentPath);
}

/** Formats a path, such as `steps[0].checks`. */
const formatField = (field: LabFieldPath): string =>
  field
    .map((part, i) => {
      if (typeof part === "number") return `[${part}]`;
      return i === 0 ? part : `.${part}`;
    })
    .join("");

/** Finds the node of every alias in one pass. `Alias.resolve` would walk the whole document for each. */
function resolveAliases(document: Document): Map<Alias, Node | undefined> {
  const anchored = new Map<string, Node>();
  const targets = new Map<Alias, Node | undefined>();
  visit(document, {
    Node(_, node) {
      if (isAlias(node)) targets.set(node, anchored.get(node.source));
      else if (node.anchor) anchored.set(node.anchor, node);
    },
  });
  return targets;
}

/** Makes each `prints` value the text that was written. YAML would read `1.10` as the number 1.1, and `007` as 7. */
function keepPrintsAsText(document: Document, aliases: ReadonlyMap<Alias, Node | undefined>): void {
  visit(document, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || key.value !== "prints") return;
      const node = isAlias(value) ? aliases.get(value) : value;
      if (isScalar(node)) node.value = node.source;
    },
  });
}

/** Parses and validates lab.yaml. Each mistake names its line. */
function parseDefinition(text: string): { readonly fields?: LabFields; readonly mistakes: string[] } {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, prettyErrors: false });
  const withLine = (offset: number, message: string): string =>
    `lab.yaml, line ${lineCounter.linePos(offset).line}: ${message}`;

  // Report only the first syntax error, because later ones usually follow from it.
  const [error] = document.errors;
  if (error) return { mistakes: [withLine(error.pos[0], error.message)] };

  const mistakes: string[] = [];
  const aliases = resolveAliases(document);
  for (const [alias, node] of aliases)
    if (!node) mistakes.push(withLine(alias.range?.[0] ?? 0, `there is no anchor &${alias.source}`));
  if (mistakes.length > 0) return { mistakes };

  keepPrintsAsText(document, aliases);
  let fields: unknown;
  try {
    fields = document.toJS();
  } catch (error) {
    // The parser limits how far aliases may expand.
    return { mistakes: [`lab.yaml: ${(error as Error).message}`] };
  }
  if (!isRecord(fields)) return { mistakes: [withLine(offsetOf(document, []), "must be a mapping")] };
  for (const [field, problem] of validateLab(fields))
    mistakes.push(withLine(offsetOf(document, field), `${formatField(field)} ${problem}`));
  return { fields, mistakes };
}

/** Reports the steps and sections that a translation lacks. */
function* findMissingTexts({ steps }: Pick<Lab, "steps">, texts: LabTexts): Generator<string> {
  if (texts.steps.length !== steps.length) yield `has ${texts.steps.length} steps, but lab.yaml has ${steps.length}`;
  for (const [i, { checks }] of steps.entries()) {
    const failureMessages = texts.steps[i]?.failureMessages;
    if (!failureMessages) continue;
    for (const { name, script } of checks) {
      if (!script && !failureMessages.has(name)) yield `step ${i + 1} has no "### Missing: ${name}" section`;
    }
  }
}

const MAX_INCLUDED_MIB = 1;

/** Returns a reader for the files that one text includes. It adds missing files to `mistakes`, and throws at the limit. */
function createIncludeReader(folder: string, mistakes: string[]): (name: string) => string {
  let bytesLeft = MAX_INCLUDED_MIB * 2 ** 20;
  return (name) => {
    const file = path.resolve(folder, name);
    try {
      const stats = isWithin(file, path.resolve(folder)) ? statSync(file) : undefined;
      if (stats?.isFile()) {
        bytesLeft -= stats.size;
        if (bytesLeft >= 0) return decodeText(readFileSync(file));
      }
    } catch {
      // It is reported below.
    }
    if (bytesLeft < 0) throw new UserError(`includes more than ${MAX_INCLUDED_MIB} MiB, counting ${name}`);
    mistakes.push(`{{include ${name}}}: the lab's folder has no such file`);
    return "";
  };
}

const invalidLabError = (folder: string, mistakes: readonly string[]): UserError =>
  new UserError([`${folder} is not a valid lab:`, ...mistakes.map((mistake) => `  ${mistake}`)]);

/** Reads one language's text. Throws a UserError if it exceeds a limit. */
async function readTranslation(folder: string, name: string, isExam: boolean, mistakes: string[]): Promise<LabTexts> {
  const source = await readTextFile(path.join(folder, name));
  try {
    return parseLabTexts(source, { isExam, include: createIncludeReader(folder, mistakes) });
  } catch (error) {
    throw error instanceof UserError ? invalidLabError(folder, [...mistakes, `${name}: ${error.message}`]) : error;
  }
}

/** Reads en.md and its translations, by their two-letter language code. */
async function readTranslations(folder: string, isExam: boolean, mistakes: string[]): Promise<Map<string, LabTexts>> {
  const texts = new Map<string, LabTexts>();
  for (const file of (await readdir(folder)).sort()) {
    const language = /^([a-z]{2})\.md$/.exec(file)?.[1];
    if (language) texts.set(language, await readTranslation(folder, file, isExam, mistakes));
  }
  return texts;
}

/** Fills in a step's defaults, and reads its scripts. */
async function readStep(
  folder: string,
  { setup, checks = [], solution = "", ...step }: WrittenStep,
  mistakes: string[],
): Promise<StepDefinition> {
  const read = (name: string): Promise<LabScript> => readScript(folder, name, mistakes);
  const withScripts = checks.map(async ({ script, name = script ?? "", ...check }) => ({
    name,
    ...check,
    ...(script ? { script: await read(script) } : {}),
  }));
  return {
    ...step,
    ...(setup ? { setup: await Promise.all([setup].flat().map(read)) } : {}),
    checks: await Promise.all(withScripts),
    solution,
  };
}

/** Reads and validates a lab. Throws a UserError that lists all problems. */
export async function readLab(folder: string): Promise<Lab> {
  const { readYamlText } = await import("../../cluster/manifests/documents.js");
  const file = path.join(folder, "lab.yaml");
  const exceeded = findExceededYamlLimit(await readTextFile(file));
  if (exceeded) throw invalidLabError(folder, [`lab.yaml, ${exceeded}`]);
  const text = await readYamlText(file, (message) => {
    throw new UserError(message);
  });
  const { fields, mistakes } = parseDefinition(text);
  const written = mistakes.length === 0 ? (fields?.steps as readonly WrittenStep[]) : [];
  const steps = await Promise.all(written.map((step) => readStep(folder, step, mistakes)));

  const texts = await readTranslations(folder, fields?.exam !== undefined, mistakes);
  if (texts.size === 0) mistakes.push("en.md is missing");
  if (mistakes.length === 0) {
    for (const [language, translation] of texts) {
      const missing = [...findMissingTexts({ steps }, translation)];
      // A block that is not closed swallows the sections after it, so it is the likelier cause.
      const causes = missing.length > 0 ? [...missing, ...(translation.warnings ?? [])] : [];
      mistakes.push(...causes.map((cause) => `${language}.md: ${cause}`));
    }
  }

  if (mistakes.length > 0) throw invalidLabError(folder, mistakes);
  const host = process.platform === "win32" && { lacksHostShell: true };
  return { ...(fields as Pick<Lab, "level" | "minutes">), ...host, name: path.basename(folder), folder, steps, texts };
}

/** The folder of the built-in labs. The relative path works both from this file and from the bundle. */
export const LESSONS = fileURLToPath(new URL("../../labs/lessons", import.meta.url));

const isLab = (folder: string): boolean => existsSync(path.join(folder, "lab.yaml"));

export const isBuiltIn = ({ folder }: Pick<Lab, "folder">): boolean => path.dirname(folder) === LESSONS;

/** Returns the folder of a built-in lab's name, or of any lab's path. */
export function labFolderOf(name: string): string | undefined {
  const folder = path.resolve(name);
  // `./jobs` is the user's own lab, although a built-in one has that name.
  const ownFirst = name.includes("/") || name.includes(path.sep) ? [folder] : [];
  return [...ownFirst, path.join(LESSONS, name), folder].find(isLab);
}

/** Finds a built-in lab by its name, or any lab by its folder. */
export async function findLab(name: string): Promise<Lab> {
  const found = labFolderOf(name);
  if (found) return readLab(found);
  const names = (await labFoldersIn(LESSONS)).map((folder) => path.basename(folder));
  throw new UserError(`there is no lab "${name}"; available labs: ${names.join(", ")}`);
}

/**
 * Returns the reference under which a lab is saved. Built-in labs use their name, because mockube may be reinstalled
 * elsewhere. Other labs use their folder.
 */
export const labReference = (lab: Lab): string => (isBuiltIn(lab) ? lab.name : lab.folder);

/** Finds a lab by its stored name or folder. A stored path that ends in labs/NAME and is gone means the built-in lab. */
export function findByReference(reference: string): Promise<Lab> {
  const name = path.basename(reference);
  const isOldPath =
    path.isAbsolute(reference) && path.basename(path.dirname(reference)) === "labs" && !isLab(reference);
  return findLab(isOldPath && isLab(path.join(LESSONS, name)) ? name : reference);
}

/** Whether a file manager or an archive tool has left this file in a folder. */
export const isStrayFile = (file: string): boolean =>
  /^(?:\.DS_Store|\._.*|__MACOSX|Thumbs\.db|desktop\.ini)$/i.test(path.basename(file));

/** Returns the subfolders that are meant to be labs, by name, with 2 before 10. Those without lab.yaml are broken. */
export async function labFoldersIn(parent: string): Promise<string[]> {
  const names = (await readdir(parent)).filter((name) => !name.startsWith("."));
  const folders = names.sort(new Intl.Collator("en", { numeric: true }).compare).map((name) => path.join(parent, name));
  return folders.filter((folder) =>
    ["lab.yaml", "lab.yml", "en.md"].some((file) => existsSync(path.join(folder, file))),
  );
}

/** Sorts the labs of one folder by `order`. Built-in labs are sorted by level first, and by duration last. */
export function sortLabs(labs: readonly Lab[]): readonly Lab[] {
  const orderOf = ({ order = Number.MAX_SAFE_INTEGER }: Lab): number => order;
  return labs.toSorted((a, b) =>
    isBuiltIn(a)
      ? LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level) || orderOf(a) - orderOf(b) || a.minutes - b.minutes
      : orderOf(a) - orderOf(b),
  );
}

/** Creates the learner's folder, with the lab's files. */
export async function copyLabFiles({ folder }: Lab, workDir: string): Promise<void> {
  await mkdir(workDir);
  const files = path.join(folder, "files");
  if (!(await stat(files).catch(() => undefined))) return;
  await cp(files, workDir, { recursive: true, filter: (file) => !isStrayFile(file) });
  // The copies have the modes of the originals, which a read-only installation has made unwritable.
  for (const name of await readdir(workDir, { recursive: true })) {
    const stats = await lstat(path.join(workDir, name));
    if (!stats.isSymbolicLink()) await chmod(path.join(workDir, name), stats.mode | 0o200);
  }
}

/** Returns the texts in the wanted language, else in English, else in any language. */
export function textsInLanguage({ texts }: Lab, language: string): LabTexts {
  return texts.get(language) ?? texts.get("en") ?? ([...texts.values()][0] as LabTexts);
}

/** Returns the texts of a step; undefined after the last step. */
export const textsAt = (
  lab: Lab,
  { language, step }: { readonly language: string; readonly step: number },
): StepTexts | undefined => textsInLanguage(lab, language).steps[step];
