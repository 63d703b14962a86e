/** Lists the fields that saved processes use, in the notation of `stored-fields.ts`. */
import { posix } from "node:path";
import type { StoredProcess, StoredProcesses } from "../../../cluster/copies/snapshots/containers-processes.js";
import { NODE_FIELDS, NODE_KINDS } from "./stored-fields.js";

function nodeOf(value: object): string | undefined {
  const [, byField] = Object.entries(NODE_FIELDS).find(([field]) => field in value) ?? [];
  if (byField) return byField;
  if (!("kind" in value)) return "parts" in value ? "word" : undefined;
  return Object.entries(NODE_KINDS).find(([, kinds]) => kinds.some((kind) => kind === value.kind))?.[0];
}

/** `false`, `undefined` and empty collections use no field, because code that has lost the field would work with them. */
export function listUsedFields(containers: readonly StoredProcesses[]): Set<string> {
  const used = new Set<string>();

  function addFields(path: string, value: object): void {
    const hasVariants = "kind" in value && path !== "process" && path !== "gap";
    const prefix = hasVariants ? `${path}(${value.kind})` : path;
    if (hasVariants) used.add(prefix);
    for (const [name, contents] of Object.entries(value)) {
      if (path === "process" && name === "progress") addProgress(value as StoredProcess);
      else if (name !== "kind" || !hasVariants) addContents(`${prefix}.${name}`, contents);
    }
  }

  function addProgress({ kind, launch, progress }: StoredProcess): void {
    if (progress === undefined) return;
    used.add("process.progress: unknown");
    addContents(kind === "script" ? "shell" : posix.basename(launch.args[0]), progress);
  }

  function addContents(path: string, value: unknown): void {
    if (value === undefined || value === null || value === false) return;
    if (typeof value === "string") used.add(`${path}: '${value}'`);
    if (typeof value !== "object") used.add(`${path}: ${typeof value}`);
    else if (value instanceof Uint8Array) used.add(`${path}: bytes`);
    else if (value instanceof Map) for (const item of value.values()) addContents(`${path}{}`, item);
    else if (Array.isArray(value)) for (const item of value) addContents(`${path}[]`, item);
    // A function is stored as the command that has defined it, of which only these fields are read.
    else if (/(functions\{\}|shellFunction)$/.test(path) && "body" in value && "text" in value)
      addFields(path, { body: value.body, text: value.text });
    else {
      const node = nodeOf(value);
      if (node) used.add(`${path}: ${node}`);
      addFields(node ?? path, value);
    }
  }

  for (const container of containers) addFields("container", container);
  return used;
}
