// Reads the sources of each supported Kubernetes version, and runs the Go programs of this folder against them.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parse } from "yaml";

/** The supported versions, oldest first. */
const VERSIONS = ["v1.33.4", "v1.34.3", "v1.35.4", "v1.36.3", "v1.37.3"];
/** Versions before this one are not compiled. They share its descriptions, roles and flags. */
const FIRST_COMPILED = "v1.36.3";

const readText = (...names) => readFileSync(path.join(...names), "utf8");
const minorOf = (version) => Number(version.split(".")[1]);
const stagingVersion = (gitVersion) => gitVersion.replace("v1.", "v0.");

/** Downloads a Go module if necessary, and returns its folder. */
const download = (module) =>
  JSON.parse(execFileSync("go", ["mod", "download", "-json", module], { cwd: os.tmpdir() })).Dir;

/** Maps each feature gate to its default and whether it is locked. */
function readGates(sources, gitVersion) {
  const gates = parse(readText(sources, "test/compatibility_lifecycle/reference/versioned_feature_list.yaml"));
  return new Map(
    gates.flatMap(({ name, versionedSpecs }) => {
      // the minimum compatibility version defaults to the previous minor version
      const spec = versionedSpecs.findLast(
        ({ version, minCompatibilityVersion = "1.0" }) =>
          minorOf(version) <= minorOf(gitVersion) && minorOf(minCompatibilityVersion) < minorOf(gitVersion),
      );
      return spec ? [[name, { isOn: spec.default, isLocked: spec.lockToDefault }]] : [];
    }),
  );
}

/** Maps each field of k8s.io/api, such as `io.k8s.api.core.v1.PodSpec.resources`, to its comment. */
function readComments(gitVersion) {
  const api = download(`k8s.io/api@${stagingVersion(gitVersion)}`);
  const comments = new Map();
  for (const file of readdirSync(api, { recursive: true }).filter((name) => /^\w+\/v\d\/types\.go$/.test(name)))
    for (const [, struct, body] of readText(api, file).matchAll(/^type (\w+) struct \{\n(.*?)^\}/gms))
      for (const [, comment, name] of body.matchAll(/((?:^\s*\/\/.*\n)+).*json:"(\w+)/gm))
        comments.set(
          `io.k8s.api.${path.dirname(file).replace("/", ".")}.${struct}.${name}`,
          comment.replace(/\s*\/\/\s*/g, " "),
        );
  return comments;
}

/** Lists the stable resources and subresources, such as `apps/v1/deployments/scale`. */
const readResources = (sources) =>
  JSON.parse(readText(sources, "api/discovery/aggregated_v2.json"))
    .items.flatMap(({ metadata, versions }) =>
      versions
        .filter(({ version }) => /^v\d$/.test(version))
        .flatMap(({ version, resources }) =>
          resources
            .flatMap(({ resource, subresources = [] }) => [
              resource,
              ...subresources.map(({ subresource }) => `${resource}/${subresource}`),
            ])
            .map((name) => `${metadata.name}/${version}/${name}`),
        ),
    )
    .concat(JSON.parse(readText(sources, "api/discovery/api__v1.json")).resources.map(({ name }) => `/v1/${name}`));

/** Returns the output of the Go programs when they are built against one version. */
function compile(sources, gitVersion) {
  const upstreamMod = readText(sources, "go.mod");
  const [, goVersion] = /^go (\S+)$/m.exec(upstreamMod);
  const replacements = [...upstreamMod.matchAll(/(\S+) => \.\/staging/g)].map(
    ([, module]) => `replace ${module} => ${module} ${stagingVersion(gitVersion)}`,
  );
  const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-facts-"));
  const modfile = path.join(folder, "go.mod");
  const run = (program, input) =>
    JSON.parse(
      execFileSync("go", ["run", "-mod=mod", `-modfile=${modfile}`, program], {
        cwd: import.meta.dirname,
        env: { ...process.env, CGO_ENABLED: "0" },
        input: JSON.stringify(input),
        maxBuffer: 2 ** 26,
      }),
    );
  try {
    const head = ["module mockube/scripts/facts", `go ${goVersion}`, `require k8s.io/kubernetes ${gitVersion}`];
    writeFileSync(modfile, [...head, ...replacements].join("\n"));
    const { structs } = run(".");
    return { goVersion, structs, descriptions: run("./descriptions", { structs }), ...run("./apiserver") };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const readVersions = () =>
  VERSIONS.map((gitVersion) => {
    const sources = download(`k8s.io/kubernetes@${gitVersion}`);
    const serviceWarnings = readText(sources, "pkg/api/service/warnings.go");
    return {
      version: `1.${minorOf(gitVersion)}`,
      gitVersion,
      goVersion: readText(sources, ".go-version").trim(),
      definitions: JSON.parse(readText(sources, "api/openapi-spec/swagger.json")).definitions,
      gates: readGates(sources, gitVersion),
      comments: readComments(gitVersion),
      resources: readResources(sources),
      // each warning up to its first format placeholder
      warnings: [...serviceWarnings.matchAll(/append\(warnings, (?:fmt\.Sprintf\()?"(spec[^"%]+)/g)].map(
        ([, prefix]) => prefix,
      ),
      ...(minorOf(gitVersion) >= minorOf(FIRST_COMPILED) && compile(sources, gitVersion)),
    };
  });
