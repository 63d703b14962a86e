/** Finds the objects in the text of a file, and everything in it that is no object. Each caller decides what is fatal. */
import type { ApiObject } from "../../api/kinds/object.js";
import { isRecord } from "../../api/machinery/exact.js";
import { inspectDocument, type SourceDocument, splitDocuments } from "./documents.js";
import { findTemplateLine, isBrokenByTemplate } from "./templates.js";

interface ScannedObject {
  readonly object: ApiObject;
  /** Such as `all.yaml, line 12`. */
  readonly source: string;
  readonly origin: { readonly file: string; readonly document: SourceDocument; readonly fieldPath: string };
}

export interface ScanProblem {
  readonly type: "syntax" | "template" | "duplicate-keys" | "trailing-text" | "no-object";
  /** Names the file and the line. */
  readonly error: Error;
  /** The first line of the document. */
  readonly line: number;
  /** The value that is no object. */
  readonly value?: unknown;
  /** Leads to that value within a list, as in `.items[2]`, and is otherwise empty. */
  readonly fieldPath?: string;
}

type Found = { readonly fieldPath: string } & (
  | { readonly object: ApiObject }
  | { readonly value: unknown; readonly flaw: string }
);

export const templateError = (source: string, line: number): Error =>
  new Error(
    `${source}, line ${line}: this is a template: it contains {{ … }}. Render it first, for example with \`helm template\``,
  );

/** Unpacks arrays and lists. Each object needs apiVersion, kind and metadata. */
export function findObjects(value: unknown, fieldPath = ""): Found[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => findObjects(item, `${fieldPath}[${i}]`));
  const flawed = (flaw: string): Found[] => [{ fieldPath, value, flaw }];
  if (!isRecord(value)) return flawed("not a Kubernetes object");
  const { apiVersion, kind, items, metadata } = value;
  const missing = ["apiVersion", "kind"].filter((field) => typeof value[field] !== "string" || value[field] === "");
  if (missing.length > 0) return flawed(`not a Kubernetes object: it has no ${missing.join(" and no ")}`);

  if (Array.isArray(items) && String(kind).endsWith("List")) {
    // The items of a list such as ConfigMapList may lack apiVersion and kind.
    const typeMeta = kind === "List" ? {} : { apiVersion, kind: String(kind).slice(0, -"List".length) };
    return items.flatMap((item, i) =>
      findObjects(isRecord(item) ? { ...typeMeta, ...item } : item, `${fieldPath}.items[${i}]`),
    );
  }
  if (!isRecord(metadata)) return flawed(`${String(kind)} has no metadata`);
  return [{ object: value as ApiObject, fieldPath }];
}

/** Both lists are in the order of the file. */
export async function scanManifests(
  text: string,
  file: string,
): Promise<{ objects: ScannedObject[]; problems: ScanProblem[] }> {
  const objects: ScannedObject[] = [];
  const problems: ScanProblem[] = [];
  const documents = splitDocuments(text);
  for (const document of documents) {
    const { line } = document;
    const { value, problem } = await inspectDocument(document, file);
    if (problem && problem.type !== "duplicate-keys" && (await isBrokenByTemplate(document.text))) {
      const templateLine = line + (findTemplateLine(document.text) ?? 1) - 1;
      problems.push({ type: "template", error: templateError(file, templateLine), line });
      continue;
    }
    if (problem) problems.push({ ...problem, line });
    if (value === undefined || value === null) continue;

    const source = documents.length > 1 ? `${file}, line ${line}` : file;
    for (const found of findObjects(value)) {
      const { fieldPath } = found;
      if ("object" in found) objects.push({ object: found.object, source, origin: { file, document, fieldPath } });
      else {
        const error = new Error(`${source}: ${found.flaw}`);
        problems.push({ type: "no-object", error, line, value: found.value, fieldPath });
      }
    }
  }
  return { objects, problems };
}
