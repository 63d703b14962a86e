/**
 * Builds and caches the OpenAPI documents: one v2 document for all kinds, and a v3 document for each group version,
 * group and root path.
 */

import type { Kind } from "../../../api/kinds/kind.js";
import { DEFAULT_RELEASE, DEFAULT_VERSION, type Release } from "../../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../../api/kinds/releases/kinds.js";
import { type Descriptions, loadDescriptions } from "../../../api/kinds/schema/descriptions.js";
import type { CustomSchema } from "../../../api/kinds/schema/schema.js";
import { escapeGoJson } from "../../../api/machinery/go-json.js";
import manifest from "../../../package.json" with { type: "json" };
import { customRoutes, defineCustom } from "./custom.js";
import { HASHES } from "./hashes.js";
import { buildLeanDocument } from "./lean.js";
import type { OpenApiDocument, OpenApiOperation } from "./model.js";
import { groupRoute, ROOT_DOCUMENTS, versionRoute } from "./non-resource.js";
import { encode } from "./protobuf/encode.js";
import { V2_MESSAGES } from "./protobuf/v2.js";
import { V3_MESSAGES } from "./protobuf/v3.js";
import { hashOf, type RenderedDocument, render, renderOnDemand } from "./rendered.js";
import { resourceRoutes } from "./routes.js";
import { OpenApiSchemaBuilder, type OpenApiScope } from "./schemas.js";
import { buildDocumentV2 } from "./v2.js";
import { buildDocumentV3 } from "./v3.js";

/** The OpenAPI documents of a fixed set of kinds. Each is made at its first request. */
export interface OpenApiDocuments {
  /** Returns the named document if it has already been built from the same kinds. Never builds one. */
  findCached(name: string, kinds: readonly Kind[]): RenderedDocument | undefined;
  v2(): RenderedDocument;
  /** Names of the v3 documents (`api/v1`, `apis/apps/v1`, `version` …), sorted. */
  readonly names: readonly string[];
  /** A v3 document by its name. */
  v3(name: string): RenderedDocument | undefined;
  /** Like `v3`, but a group version has only what clients need for installing. It keeps the hash of the full one. */
  leanV3(name: string): RenderedDocument | undefined;
}

/** The kinds of one group version; `custom` when CustomResourceDefinitions define them. */
interface GroupVersion {
  readonly group: string;
  readonly version: string;
  readonly kinds: readonly Kind[];
  readonly custom: boolean;
}

interface DocumentOptions {
  /** The time for Last-Modified. */
  readonly now?: () => Date;
  /** The descriptions; by default the file beside the bundle. */
  readonly text?: Descriptions;
  /** The previous documents, which are reused for unchanged kinds. */
  readonly previous?: OpenApiDocuments | undefined;
  readonly release?: Release;
}

/** The field descriptions and the Kubernetes release that documents are built from. */
interface DocumentSources {
  readonly text: Descriptions;
  readonly release: Release;
}

const groupVersionPath = ({ group, version }: Pick<Kind, "group" | "version">): string =>
  group ? `apis/${group}/${version}` : `api/${version}`;

const routesOfVersion = (groupVersion: GroupVersion, text: Descriptions): OpenApiOperation[] =>
  groupVersion.custom
    ? groupVersion.kinds.flatMap((kind) => customRoutes(kind, text.parameter))
    : [
        versionRoute(`/${groupVersionPath(groupVersion)}`),
        ...groupVersion.kinds.flatMap((kind) => resourceRoutes(kind, text.parameter)),
      ];

/**
 * Builds a document. Schemas are added for those of `kinds` that are not built in. `custom` is true for the v3 document
 * of a custom group version.
 */
function buildDocument(
  { text, release }: DocumentSources,
  routes: readonly OpenApiOperation[],
  scope: OpenApiScope,
  kinds: readonly Kind[] = [],
  custom = false,
): OpenApiDocument {
  const schemas = new OpenApiSchemaBuilder(scope, text, release);
  for (const kind of kinds) {
    if (!kind.schema.builtIn) defineCustom(kind, kind.schema, schemas, scope.version, text);
  }
  return scope.version === 2 ? buildDocumentV2(routes, schemas) : buildDocumentV3(routes, schemas, custom);
}

/**
 * Builds a group version's v3 document. A document can be reused after its `OpenApiDocuments` is replaced, so it must
 * not keep the other documents' data in memory.
 */
function versionDocument(groupVersion: GroupVersion, sources: DocumentSources): OpenApiDocument {
  // The scope decides which group versions are listed for DeleteOptions: all of them in a custom resource's document,
  // and otherwise only the document's own.
  const scope: OpenApiScope = groupVersion.custom
    ? { version: 3 }
    : { version: 3, group: groupVersion.group, groupVersion: groupVersion.version };
  return buildDocument(
    sources,
    routesOfVersion(groupVersion, sources.text),
    scope,
    groupVersion.kinds,
    groupVersion.custom,
  );
}

/**
 * Upstream hashes the document. Here, the hash covers what the document is made from, so that the index renders none.
 * kubectl caches a document by its hash for a year, so it must also differ between versions of mockube.
 */
function customDocument(groupVersion: GroupVersion, sources: DocumentSources, now: Date): RenderedDocument {
  const { version, features } = sources.release;
  const digests = groupVersion.kinds.map(({ schema }) => (schema as CustomSchema).digest);
  const hash = hashOf(Buffer.from(JSON.stringify([manifest.version, version, features, digests])));
  return renderOnDemand(() => serializeDocument(versionDocument(groupVersion, sources)), now, protobufV3, hash);
}

const protobufV3 = (document: OpenApiDocument): Buffer => encode(V3_MESSAGES, "Document", document);
const serializeDocument = (document: OpenApiDocument): string => escapeGoJson(JSON.stringify(document));

/** Renders the OpenAPI v2 document. Unlike v3, it leaves <, > and & unescaped. */
export const renderV2 = (document: OpenApiDocument, now: Date): RenderedDocument =>
  render(
    () => JSON.stringify(document),
    now,
    (doc) => encode(V2_MESSAGES, "Document", doc),
  );

/** Whether the group version has exactly the built-in kinds of the release. */
const hasAllUpstreamKinds = ({ group, version, kinds }: GroupVersion, release: Release): boolean =>
  sameKinds(
    kinds,
    getBuiltInKinds(release).filter((kind) => kind.group === group && kind.version === version),
  );

/** Groups kinds by the name of their v3 document, such as `apis/apps/v1`. */
function groupKindsByVersion(kinds: readonly Kind[]): Map<string, GroupVersion> {
  const groupVersions = new Map<string, GroupVersion>();
  for (const kind of kinds) {
    const name = groupVersionPath(kind);
    const others = groupVersions.get(name)?.kinds ?? [];
    groupVersions.set(name, {
      group: kind.group,
      version: kind.version,
      kinds: [...others, kind],
      custom: !kind.schema.builtIn,
    });
  }
  return groupVersions;
}

/** Returns the built-in API groups, apart from the core group. */
function namedBuiltInGroups(groupVersions: Iterable<GroupVersion>): Set<string> {
  const named = [...groupVersions].filter(({ group, custom }) => !custom && group !== "");
  return new Set(named.map(({ group }) => group));
}

/** Creates the lazily built documents for a list of kinds. */
export function createOpenApiDocuments(kinds: readonly Kind[], options: DocumentOptions = {}): OpenApiDocuments {
  const { now = () => new Date(), release = DEFAULT_RELEASE, text = loadDescriptions(release), previous } = options;
  const sources = { text, release };
  const groupVersions = groupKindsByVersion(kinds);
  const groups = namedBuiltInGroups(groupVersions.values());

  const builders = new Map<string, () => RenderedDocument>();
  // The precomputed hashes are valid only for the default version with the default descriptions.
  const knownHash = (name: string): string | undefined =>
    options.text || release.version !== DEFAULT_VERSION ? undefined : HASHES[name];
  const registerBuilder = (name: string, document: () => OpenApiDocument, matchesUpstream = true): void => {
    const hash = matchesUpstream ? knownHash(name) : undefined;
    builders.set(name, () => render(() => serializeDocument(document()), now(), protobufV3, hash));
  };
  for (const [name, route] of Object.entries(ROOT_DOCUMENTS))
    registerBuilder(name, () => buildDocument(sources, [route], { version: 3 }));
  for (const group of groups)
    registerBuilder(`apis/${group}`, () => buildDocument(sources, [groupRoute(group)], { version: 3 }));
  for (const [name, groupVersion] of groupVersions) {
    if (groupVersion.custom) builders.set(name, () => customDocument(groupVersion, sources, now()));
    else
      registerBuilder(name, () => versionDocument(groupVersion, sources), hasAllUpstreamKinds(groupVersion, release));
  }

  const kindsOf = (name: string): readonly Kind[] => (name === "v2" ? kinds : (groupVersions.get(name)?.kinds ?? []));
  const rendered = new Map<string, RenderedDocument>();
  // Reuse the previous documents whose kinds are unchanged.
  for (const name of builders.keys()) {
    const reusable = previous?.findCached(name, kindsOf(name));
    if (reusable) rendered.set(name, reusable);
  }
  const getOrBuild = (key: string, build: () => RenderedDocument): RenderedDocument => {
    return rendered.getOrInsertComputed(key, build);
  };
  function v3(name: string): RenderedDocument | undefined {
    const build = builders.get(name);
    return build && getOrBuild(name, build);
  }
  function leanV3(name: string): RenderedDocument | undefined {
    const full = v3(name);
    const groupVersion = groupVersions.get(name);
    if (!full || !groupVersion) return full;
    const serialize = (): string => serializeDocument(buildLeanDocument(routesOfVersion(groupVersion, text)));
    return render(serialize, full.lastModified, protobufV3, full.hash);
  }
  const buildV2 = (): RenderedDocument => {
    const routes = [
      ...Object.values(ROOT_DOCUMENTS),
      ...[...groups].map(groupRoute),
      ...[...groupVersions.values()].flatMap((groupVersion) => routesOfVersion(groupVersion, text)),
    ];
    return renderV2(buildDocument(sources, routes, { version: 2 }, kinds), now());
  };

  return {
    findCached: (name, expectedKinds) => (sameKinds(kindsOf(name), expectedKinds) ? rendered.get(name) : undefined),
    names: [...builders.keys()].sort(),
    v3,
    leanV3,
    v2: () => getOrBuild("v2", buildV2),
  };
}

/** Compares kinds by reference, which is enough because kinds are immutable. */
const sameKinds = (a: readonly Kind[], b: readonly Kind[]): boolean =>
  a === b || (a.length === b.length && a.every((kind, i) => kind === b[i]));
