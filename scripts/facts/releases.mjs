// Writes api/kinds/releases/facts.ts: the supported versions of Kubernetes, and how the older ones differ from the
// newest. It reads the sources of each version, and compiles nothing.
//   node releases.mjs
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parse } from "yaml";

/** The newest version is that of k8s.io/kubernetes in go.mod, from which facts.json is generated. */
const OLDER = ["v1.33.4", "v1.34.3", "v1.35.4"];

const root = path.resolve(import.meta.dirname, "../..");
const { version: newest, structs } = JSON.parse(readFileSync(path.join(root, "api/kinds/schema/facts.json"), "utf8"));
const text = (...names) => readFileSync(path.join(...names), "utf8");
const minorOf = (version) => Number(version.split(".")[1]);

/** The folder of a Go module, which is downloaded if it is not there. */
const folderOf = (module) =>
  JSON.parse(execFileSync("go", ["mod", "download", "-json", module], { cwd: os.tmpdir() })).Dir;

/** The feature gates that are on by default. */
function gatesOn(sources, version) {
  const gates = parse(text(sources, "test/compatibility_lifecycle/reference/versioned_feature_list.yaml"));
  const isOn = ({ versionedSpecs }) =>
    versionedSpecs.findLast((spec) => minorOf(spec.version) <= minorOf(version))?.default;
  return gates.filter(isOn).map(({ name }) => name);
}

/**
 * The comment of each field in k8s.io/api, by the Go name of its struct and its JSON name: `core.v1.PodSpec.resources`.
 */
function commentsOf(version) {
  const api = folderOf(`k8s.io/api@${version.replace("v1.", "v0.")}`);
  const comments = new Map();
  for (const file of readdirSync(api, { recursive: true }).filter((name) => /^\w+\/v\d\/types\.go$/.test(name)))
    for (const [, struct, body] of text(api, file).matchAll(/^type (\w+) struct \{\n(.*?)^\}/gms))
      for (const [, comment, name] of body.matchAll(/((?:^\s*\/\/.*\n)+).*json:"(\w+)/gm))
        comments.set(`${path.dirname(file).replace("/", ".")}.${struct}.${name}`, comment.replace(/\s*\/\/\s*/g, " "));
  return comments;
}

/** The gates that a comment names for its field: in a tag, or else in a sentence. */
const gatesIn = (comment = "") =>
  /\+featureGate=([\w,]+)/.exec(comment)?.[1].split(",") ??
  [...comment.matchAll(/(?:Enable|enabling|requires) (?:the )?(\w+) (?:feature|to be able)/g)].map(([, gate]) => gate);

function read(version) {
  const sources = folderOf(`k8s.io/kubernetes@${version}`);
  const groups = JSON.parse(text(sources, "api/discovery/aggregated_v2.json")).items;
  return {
    go: text(sources, ".go-version").trim(),
    definitions: JSON.parse(text(sources, "api/openapi-spec/swagger.json")).definitions,
    gates: gatesOn(sources, version),
    // the Service warnings, up to their first format placeholder
    warnings: [
      ...text(sources, "pkg/api/service/warnings.go").matchAll(/append\(warnings, (?:fmt\.Sprintf\()?"(spec[^"%]+)/g),
    ].map(([, beginning]) => beginning),
    resources: groups.flatMap(({ metadata, versions }) =>
      versions
        .filter((groupVersion) => /^v\d$/.test(groupVersion.version))
        .flatMap((groupVersion) =>
          groupVersion.resources.map(({ resource }) => `${metadata.name}/${groupVersion.version}/${resource}`),
        ),
    ),
  };
}

/** The fields that satisfy `predicate`, by struct. */
const fieldsWhere = (predicate) =>
  Object.fromEntries(
    Object.entries(structs)
      .map(([struct, { fields }]) => [
        struct,
        fields.filter((field) => predicate(struct, field)).map(({ name }) => name),
      ])
      .filter(([, names]) => names.length > 0),
  );

const newestFacts = read(newest);

function differencesOf(version) {
  const olderFacts = read(version);
  const comments = commentsOf(version);
  const has = ({ definitions }, struct, name) => definitions[struct]?.properties?.[name] !== undefined;
  const known = parse(
    text(folderOf(`k8s.io/kubernetes@${newest}`), "test/compatibility_lifecycle/reference/versioned_feature_list.yaml"),
  );
  // a gate missing from the older version means a missing feature, unless the gate was added to turn off existing
  // behavior
  const isNew = (gate) => known.find(({ name }) => name === gate).versionedSpecs[0].version !== "1.0";
  const off = newestFacts.gates.filter((gate) => !olderFacts.gates.includes(gate) && isNew(gate));
  const commentOf = (struct, { name, inlineOf = struct }) =>
    comments.get(`${inlineOf.replace("io.k8s.api.", "")}.${name}`);
  return {
    gitVersion: version,
    goVersion: `go${olderFacts.go}`,
    missingResources: newestFacts.resources.filter((resource) => !olderFacts.resources.includes(resource)),
    unknownFields: fieldsWhere(
      (struct, { name }) =>
        struct in olderFacts.definitions && has(newestFacts, struct, name) && !has(olderFacts, struct, name),
    ),
    disabledFields: fieldsWhere(
      (struct, field) =>
        has(olderFacts, struct, field.name) && gatesIn(commentOf(struct, field)).some((gate) => off.includes(gate)),
    ),
    missingWarnings: newestFacts.warnings.filter((warning) => !olderFacts.warnings.includes(warning)),
    disabledGates: off,
  };
}

const facts = Object.fromEntries(OLDER.map((version) => [`1.${minorOf(version)}`, differencesOf(version)]));
const [, go] = /^go (\S+)$/m.exec(text(import.meta.dirname, "go.mod"));
const numbers = { version: `1.${minorOf(newest)}`, gitVersion: newest, goVersion: `go${go}` };
const file = path.join(root, "api/kinds/releases/facts.ts");
writeFileSync(
  file,
  `// Generated by scripts/facts/releases.mjs from the sources of Kubernetes. Do not edit.
import type { ReleaseFacts } from "./types.js";

export const NEWEST_RELEASE = ${JSON.stringify(numbers)} as const;

/** How older versions differ from ${newest}. */
export const OLDER_RELEASES = ${JSON.stringify(facts)} satisfies Record<string, ReleaseFacts>;
`,
);

const versionsByGate = {};
for (const version of [...OLDER, newest])
  for (const gate of gatesOn(folderOf(`k8s.io/kubernetes@${version}`), version))
    versionsByGate[gate] = [...(versionsByGate[gate] ?? []), `1.${minorOf(version)}`];
const gatesFile = path.join(root, "api/kinds/releases/default-gates.ts");
writeFileSync(
  gatesFile,
  `// Generated by scripts/facts/releases.mjs from the sources of Kubernetes. Do not edit.

/** The versions in which each feature gate is on by default. */
export const DEFAULT_GATES: Readonly<Record<string, readonly string[]>> = ${JSON.stringify(versionsByGate, Object.keys(versionsByGate).sort())};
`,
);
execFileSync("npx", ["biome", "format", "--write", file, gatesFile], { cwd: root });
