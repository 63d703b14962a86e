/** Validates the `run` option. */

import { isRecord } from "../../api/machinery/exact.js";
import { parseReference } from "../../api/machinery/image-reference.js";
import { DATABASES, databaseOfName } from "../../containers/databases/index.js";
import { CWD_ACCESS_MODES, type ImageMapping } from "../../runtimes/local/mapping.js";
import { findOptionProblems, flag, isNonEmptyString, isPort, type OptionRule, oneOf } from "../arguments/rules.js";

export const isImageName = (value: unknown): boolean =>
  typeof value === "string" && !value.includes("@") && typeof parseReference(value) !== "string";

const RULES: Readonly<Record<keyof ImageMapping, OptionRule>> = {
  image: { expected: "an image's name without a digest", isValid: isImageName },
  command: {
    expected: 'a list of strings, such as ["redis-server", "--port", "6380"]',
    isValid: (value) =>
      Array.isArray(value) && isNonEmptyString(value[0]) && value.every((word) => typeof word === "string"),
  },
  network: oneOf(["host", "pod"]),
  cwd: { expected: "a folder", isValid: isNonEmptyString },
  cwdAccess: oneOf(CWD_ACCESS_MODES),
  args: flag,
  mounts: flag,
  ports: {
    expected: "a map of ports, such as { 9443: 19443 }",
    isValid: (value) =>
      isRecord(value) && Object.entries(value).every(([from, to]) => isPort(from) && isPort(to) && to === Number(to)),
  },
};

interface MappingProblem {
  /** The index of the mapping and the name of its field, as far as they apply. */
  readonly path: readonly string[];
  readonly text: string;
}

/** Returns the problem of a mapping without a command, and the field that it concerns. */
function checkServerMapping(mapping: Record<string, unknown>): [text: string, field: string] | undefined {
  const serverImages = DATABASES.map(({ image }) => image.replace("library/", ""));
  if (!databaseOfName(String(mapping.image)))
    return [`image ${mapping.image} needs a command. Only these run without one: ${serverImages.join(", ")}`, ""];
  if (mapping.network === "host") return ["without a command, the server uses the pod's network", "network"];
  const field = ["cwdAccess", "args", "mounts", "ports"].find((name) => mapping[name] !== undefined);
  return field ? [`${field} applies only to a mapping with a command`, field] : undefined;
}

export function findMappingProblems(mappings: unknown): MappingProblem[] {
  if (!Array.isArray(mappings))
    return [{ path: [], text: "run must be a list of entries with an image and a command" }];
  const images = new Set<unknown>();
  return mappings.flatMap((mapping: unknown, index) => {
    const entry = `run[${index}]`;
    const problem = (text: string, field = ""): MappingProblem => ({ path: [String(index), field], text });
    if (!isRecord(mapping)) return problem(`${entry} must have an image and a command`);
    const invalid = [...findOptionProblems(mapping, RULES, entry)].map(({ kind, path, text }) =>
      problem(kind === "invalidValue" ? `${entry}.${text}` : text, path),
    );
    if (invalid.length > 0) return invalid;
    if (!mapping.image) return problem(`${entry} must have an image and a command`);
    const [text, field] = (!mapping.command && checkServerMapping(mapping)) || [];
    if (text) return problem(`${entry}: ${text}`, field);
    if (mapping.network === "pod" && mapping.mounts === false)
      return problem(`${entry}: the pod's network needs its /etc/resolv.conf, so mounts cannot be false`, "mounts");
    if (images.has(mapping.image)) return problem(`${entry}: image ${mapping.image} is mapped twice`, "image");
    images.add(mapping.image);
    return [];
  });
}
