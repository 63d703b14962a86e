/** Validates the `run` option. */

import { isRecord } from "../../api/machinery/exact.js";
import { parseReference, toReference } from "../../api/machinery/image-reference.js";
import { isBitnamiImage, parseServer, serverNameOf } from "../../containers/databases/derived-images.js";
import { DATABASES, databaseOfName } from "../../containers/databases/index.js";
import { CWD_ACCESS_MODES, HOST_VARIABLES, type ImageMapping } from "../../runtimes/local/mapping.js";
import {
  findOptionProblems,
  flag,
  isNonEmptyString,
  isPort,
  joinWithOr,
  type OptionRule,
  oneOf,
} from "../arguments/rules.js";

export const isImageName = (value: unknown): boolean =>
  typeof value === "string" && !value.includes("@") && typeof parseReference(value) !== "string";

const RULES: Readonly<Record<keyof ImageMapping, OptionRule>> = {
  image: { expected: "an image's name without a digest", isValid: isImageName },
  command: {
    expected: 'a list of strings, such as ["redis-server", "--port", "6380"]',
    isValid: (value) =>
      Array.isArray(value) && isNonEmptyString(value[0]) && value.every((word) => typeof word === "string"),
  },
  server: {
    expected: `${joinWithOr(DATABASES.map(serverNameOf))}, with an optional tag`,
    isValid: (value) => typeof value === "string" && parseServer(value) !== undefined,
  },
  // A rule's message would quote the value, so `findEnvProblems` checks it.
  env: { expected: "a map", isValid: () => true },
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
  const image = String(mapping.image);
  if (isBitnamiImage(toReference(image)))
    return [
      `image ${image} needs a command. mockube lacks Bitnami's entry points, which read other variables than the official images, so this machine's server would start without its password`,
      mapping.server ? "server" : "",
    ];
  if (!mapping.server && !databaseOfName(image))
    return [
      `image ${image} needs a command. Only these run without one: ${serverImages.join(", ")}. If it is built on one of them, name that as its server`,
      "",
    ];
  if (mapping.network === "host") return ["without a command, the server uses the pod's network", "network"];
  const field = ["cwdAccess", "args", "mounts", "ports"].find((name) => mapping[name] !== undefined);
  return field ? [`${field} applies only to a mapping with a command`, field] : undefined;
}

function checkCommandMapping(mapping: Record<string, unknown>): [text: string, field: string] | undefined {
  if (mapping.server) return ["server and command both say what runs. Remove one of them", "server"];
  if (mapping.network === "pod" && mapping.mounts === false)
    return ["the pod's network needs its /etc/resolv.conf, so mounts cannot be false", "mounts"];
  return undefined;
}

function findVariableProblem(name: string, value: unknown): string | undefined {
  // The name is not quoted, because it may have a value in it.
  if (!/^[^=\0]+$/.test(name)) return 'env has a name that is empty or contains "=". Write NAME: value';
  if (HOST_VARIABLES.includes(name))
    return `env.${name} cannot be set, because the image's paths are not this machine's`;
  if (value === null || value === undefined)
    return `env.${name} has no value. Write one, or "" for an empty one. The config file of a saved cluster leaves the values out, because they may be secrets`;
  if (typeof value !== "string") return `env.${name} must be a string. Put a number, true or false in quotes`;
  return value.includes("\0") ? `env.${name} must not contain a NUL character` : undefined;
}

/** The messages never show a value, which may be a secret. */
function findEnvProblems(env: unknown): string[] {
  if (!isRecord(env)) return ['env must be a map of names to strings, such as { PORT: "8080" }'];
  return Object.entries(env).flatMap(([name, value]) => findVariableProblem(name, value) ?? []);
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
    const envProblems = findEnvProblems(mapping.env ?? {});
    if (envProblems.length > 0) return envProblems.map((text) => problem(`${entry}.${text}`, "env"));
    const [text, field] = (mapping.command ? checkCommandMapping(mapping) : checkServerMapping(mapping)) ?? [];
    if (text) return problem(`${entry}: ${text}`, field);
    if (images.has(mapping.image)) return problem(`${entry}: image ${mapping.image} is mapped twice`, "image");
    images.add(mapping.image);
    return [];
  });
}
