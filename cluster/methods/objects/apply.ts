import { GATEWAY_GROUP } from "../../../api/kinds/gateway-api.js";
import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import { didYouMean } from "../../../api/kinds/nearest.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import { inEnglish } from "../../../client/explanations/phrase.js";
import { addressedTo, USAGE } from "../../../client/explanations/usage.js";
import { ApiError } from "../../../client/index.js";
import { decodeValue } from "../../../server/codec/decode.js";
import { decodeForRelease } from "../../../server/codec/run.js";
import { badRequest } from "../../../server/errors.js";
import { NAMESPACE_RULES } from "../../arguments/common-options.js";
import type { AnyObject, NamespacedOptions } from "../../arguments/object-types.js";
import { validateCallOptions } from "../../arguments/rules.js";
import { loadBatch } from "../../copies/import-export/batch.js";
import { isCrd } from "../../manifests/order.js";
import type { ManifestObject } from "../../manifests/read.js";
import { type BatchWriter, SETTLE_MS } from "../../manifests/writer.js";
import type { CallContext } from "../context/call-context.js";
import { createWaitCall } from "../wait/wait.js";
import { withFieldSuggestion } from "./field-suggestions.js";
import { isManifestText, loadManifests } from "./manifests.js";
import { copyWithTypeMeta } from "./read.js";

/** The type of `cluster.apply`. */
export type Apply = <T extends object = AnyObject>(what: string | object, options?: NamespacedOptions) => Promise<T[]>;

/** Fields that `kubectl get -o yaml` saves, but clients cannot set. */
const SERVER_SET_FIELDS = ["managedFields", "resourceVersion", "uid", "creationTimestamp", "generation", "selfLink"];

/** Prefixes the message of an API error with the source of the manifest. Returns other errors unchanged. */
function withSource(source: string, error: unknown): unknown {
  if (!(error instanceof ApiError)) return error;
  const message = `${source}: ${error.status.message ?? error.status.reason}`;
  return new ApiError({ ...error.status, message }, error.headers);
}

/** The options that install the CRDs of an API group. */
const INSTALLING_OPTIONS = new Map([
  [GATEWAY_GROUP, USAGE.gatewayApi],
  ["cert-manager.io", USAGE.certManager],
]);

/** Resolves an object's kind. For an unknown kind, throws kubectl's error and names any apiVersion that serves it. */
function resolveObjectKind({ kinds, caller }: CallContext, { apiVersion = "", kind = "" }: ApiObject): Kind {
  const found = kinds.all.find((candidate) => candidate.kind === kind && apiVersionOf(candidate) === apiVersion);
  if (found) return found;
  const otherVersions = kinds.all.filter((candidate) => candidate.kind === kind).map(apiVersionOf);
  const suggestion = didYouMean(kind, new Set(kinds.all.map((candidate) => candidate.kind)));
  const [group] = apiVersion.split("/");
  const option = !kinds.hasGroup(group) && INSTALLING_OPTIONS.get(group);
  const alternative = option ? `, or use ${addressedTo(caller, inEnglish)(option)}` : "";
  const hint =
    otherVersions.length > 0
      ? ` It is in ${otherVersions.join(", ")}.`
      : suggestion || ` Apply its CustomResourceDefinition first${alternative}.`;
  throw badRequest(`no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}.${hint}`);
}

/** Returns the strict decoding error, if any, worded as for a create with fieldValidation=Strict. */
function validateStrictly({ kinds }: CallContext, kind: Kind, object: ApiObject): string | undefined {
  const formatError = (reason: string): string =>
    `${kind.kind} in version ${JSON.stringify(kind.version)} cannot be handled as a ${kind.kind}: ${reason}`;
  try {
    const { strictErrors } = decodeForRelease(kinds.release, () => decodeValue(kind.schema, object));
    if (strictErrors.length === 0) return undefined;
    const messages = strictErrors.map((message) => withFieldSuggestion(kind.schema, message));
    return formatError(`strict decoding error: ${messages.join(", ")}`);
  } catch (error) {
    if (error instanceof DecodeError) return formatError(error.message);
    throw error;
  }
}

/**
 * Validates all objects before any is applied. Custom objects whose CRD is among the manifests are skipped here, and
 * validated when they are applied.
 */
function validateManifests(context: CallContext, manifests: readonly ManifestObject[]): void {
  const hasCrdInManifests = ({ apiVersion = "", kind }: ApiObject): boolean =>
    manifests.some(
      ({ object }) =>
        isCrd(object) && object.spec?.names?.kind === kind && apiVersion.startsWith(`${object.spec.group}/`),
    );
  const errors = manifests.flatMap(({ object, source }) => {
    if (hasCrdInManifests(object)) return [];
    try {
      const message = validateStrictly(context, resolveObjectKind(context, object), object);
      return message === undefined ? [] : [`${source}: ${message}`];
    } catch (error) {
      if (error instanceof ApiError) return [`${source}: ${error.message}`];
      throw error;
    }
  });
  if (errors.length > 0) throw badRequest(errors.join("\n"));
}

async function applyOne(context: CallContext, object: ApiObject, defaultNamespace: string, policiesAt?: number) {
  const kind = resolveObjectKind(context, object);
  const message = validateStrictly(context, kind, object);
  if (message !== undefined) throw badRequest(message);

  const metadata = Object.fromEntries(
    Object.entries(object.metadata).filter(([field]) => !SERVER_SET_FIELDS.includes(field)),
  );
  const namespace = kind.namespaced ? object.metadata.namespace || defaultNamespace : "";
  const desired = { ...object, metadata: namespace ? { ...metadata, namespace } : metadata };

  const client = context.client.resource(kind);
  const { name } = object.metadata;
  // An object with only `generateName` cannot be applied, so it is created, with a new name on each call.
  const stored = name
    ? await client.patch(namespace, name, "application/apply-patch+yaml", desired, { force: true, policiesAt })
    : await client.create(namespace, desired, { policiesAt });
  return copyWithTypeMeta(kind, stored);
}

function noObjectsError(what: string | object): ApiError {
  const isPath = typeof what === "string" && !isManifestText(what);
  const detail = isPath ? `: there are none in ${what}` : "";
  return badRequest(`no objects passed to apply${detail}`);
}

export function createApplyCall(context: CallContext): Apply {
  const wait = createWaitCall(context);
  return async <T extends object>(what: string | object, options: NamespacedOptions = {}): Promise<T[]> => {
    validateCallOptions("apply", options, NAMESPACE_RULES);
    const manifests = await loadManifests(what, () => context.callOrder.catchUp());
    if (manifests.length === 0) throw noObjectsError(what);
    validateManifests(context, manifests);

    const applied = new Map<ManifestObject, AnyObject>();
    const namespace = options.namespace || "default";
    const clientOf = (object: ApiObject) => context.client.resource(resolveObjectKind(context, object));
    const nameOf = ({ metadata }: ApiObject) => [metadata.namespace || namespace, metadata.name ?? ""] as const;
    const writer: BatchWriter = {
      settle: context.settle,
      find: (object) =>
        clientOf(object)
          .get(...nameOf(object))
          .catch(ignoreErrors(isNotFound)),
      patchMetadata: ({ object }, metadata, policiesAt) =>
        clientOf(object)
          .patch(...nameOf(object), "application/merge-patch+json", { metadata }, { policiesAt })
          .catch(ignoreErrors(isNotFound)),
      async write(item, policiesAt) {
        const { object, source } = item;
        const stored = await applyOne(context, object, namespace, policiesAt).catch((error) => {
          if (item.isOptional && error instanceof ApiError) return undefined;
          throw withSource(source, error);
        });
        if (!stored) return undefined;
        applied.set(item.original ?? item, stored);
        if (isCrd(object)) await wait(`customresourcedefinitions/${object.metadata.name}`, "ready");
        // Wait for a controller to create the namespace's default service account, which its pods need.
        if (object.kind === "Namespace") await context.settle(SETTLE_MS);
        return stored;
      },
    };
    await loadBatch(manifests, writer, namespace);
    return manifests.map((item) => applied.get(item) as T);
  };
}
