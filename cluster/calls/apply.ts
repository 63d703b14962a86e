import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import { didYouMean } from "../../api/kinds/nearest.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { knownIn } from "../../api/kinds/releases/rules.js";
import { ApiError } from "../../client/index.js";
import { decodeValue } from "../../server/codec/decode.js";
import { DecodeError } from "../../server/codec/errors.js";
import { badRequest } from "../../server/errors.js";
import { isCrd, sortByInstallOrder } from "../copies/import-export/order.js";
import type { ManifestObject } from "../copies/import-export/read.js";
import { validateCallOptions } from "../options/rules.js";
import type { CallContext } from "./context.js";
import { withFieldSuggestion } from "./field-suggestions.js";
import { isManifestText, loadManifests } from "./manifests.js";
import { NAMESPACE_RULES } from "./options.js";
import { copyWithTypeMeta } from "./read.js";
import type { AnyObject, NamespacedOptions } from "./types.js";
import { createWaitCall } from "./wait.js";

/** The type of `cluster.apply`. */
export type Apply = <T extends object = AnyObject>(what: string | object, options?: NamespacedOptions) => Promise<T[]>;

/** Fields that `kubectl get -o yaml` saves, but clients cannot set. */
const SERVER_SET_FIELDS = ["managedFields", "resourceVersion", "uid", "creationTimestamp", "generation", "selfLink"];

const withSource = (source: string, error: ApiError): ApiError =>
  new ApiError(
    { ...error.status, message: `${source}: ${error.status.message ?? error.status.reason}` },
    error.headers,
  );

/** Throws kubectl's error for an unknown kind, and names the apiVersion that has it. */
function resolveObjectKind({ kinds }: CallContext, { apiVersion = "", kind = "" }: ApiObject): Kind {
  const found = kinds.all.find((one) => one.kind === kind && apiVersionOf(one) === apiVersion);
  if (found) return found;
  const elsewhere = kinds.all.filter((one) => one.kind === kind).map(apiVersionOf);
  const near = didYouMean(kind, new Set(kinds.all.map((one) => one.kind)));
  const hint =
    elsewhere.length > 0 ? ` It is in ${elsewhere.join(", ")}.` : near || " Apply its CustomResourceDefinition first.";
  throw badRequest(`no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}.${hint}`);
}

/** The mistakes that strict decoding finds. Source: the text of a create with fieldValidation=Strict. */
function validateStrictly({ kinds }: CallContext, kind: Kind, object: ApiObject): string | undefined {
  const handled = (why: string): string =>
    `${kind.kind} in version ${JSON.stringify(kind.version)} cannot be handled as a ${kind.kind}: ${why}`;
  try {
    const strictErrors = [
      ...decodeValue(kind.schema, object).strictErrors,
      ...knownIn(kinds.release, kind.schema, object).strictErrors,
    ];
    return strictErrors.length > 0
      ? handled(`strict decoding error: ${strictErrors.map((one) => withFieldSuggestion(kind.schema, one)).join(", ")}`)
      : undefined;
  } catch (error) {
    if (error instanceof DecodeError) return handled(error.message);
    throw error;
  }
}

/** Checks all objects before the first is applied. Objects of kinds that this call defines are checked later. */
function validateManifests(parts: CallContext, found: readonly ManifestObject[]): void {
  const isDefined = ({ apiVersion = "", kind }: ApiObject): boolean =>
    found.some(
      ({ object }) =>
        isCrd(object) && object.spec?.names?.kind === kind && apiVersion.startsWith(`${object.spec.group}/`),
    );
  const faults = found.flatMap(({ object, source }) => {
    if (isDefined(object)) return [];
    try {
      const fault = validateStrictly(parts, resolveObjectKind(parts, object), object);
      return fault === undefined ? [] : [`${source}: ${fault}`];
    } catch (error) {
      if (error instanceof ApiError) return [`${source}: ${error.message}`];
      throw error;
    }
  });
  if (faults.length > 0) throw badRequest(faults.join("\n"));
}

async function applyOne(parts: CallContext, object: ApiObject, inNamespace: string): Promise<AnyObject> {
  const kind = resolveObjectKind(parts, object);
  const fault = validateStrictly(parts, kind, object);
  if (fault !== undefined) throw badRequest(fault);
  const metadata = Object.fromEntries(
    Object.entries(object.metadata).filter(([field]) => !SERVER_SET_FIELDS.includes(field)),
  );
  const namespace = kind.namespaced ? object.metadata.namespace || inNamespace : "";
  const wanted = { ...object, metadata: namespace ? { ...metadata, namespace } : metadata };
  const client = parts.client.resource(kind);
  const { name } = object.metadata;
  // an object with generateName gets a new name each time
  return copyWithTypeMeta(
    kind,
    await (name
      ? client.patch(namespace, name, "application/apply-patch+yaml", wanted, { force: true })
      : client.create(namespace, wanted)),
  );
}

export function createApplyCall(parts: CallContext): Apply {
  const wait = createWaitCall(parts);
  return async <T extends object>(what: string | object, options: NamespacedOptions = {}): Promise<T[]> => {
    validateCallOptions("apply", options, NAMESPACE_RULES);
    const found = await loadManifests(what);
    if (found.length === 0)
      throw badRequest(
        `no objects passed to apply${typeof what === "string" && !isManifestText(what) ? `: there are none in ${what}` : ""}`,
      );
    validateManifests(parts, found);
    const applied = new Map<ManifestObject, AnyObject>();
    for (const item of sortByInstallOrder(found)) {
      const { object, source } = item;
      try {
        applied.set(item, await applyOne(parts, object, options.namespace || "default"));
      } catch (error) {
        throw error instanceof ApiError ? withSource(source, error) : error;
      }
      if (isCrd(object)) await wait(`customresourcedefinitions/${object.metadata.name}`, "ready");
      // a pod needs the service account that a controller makes for its namespace
      if (object.kind === "Namespace") await parts.idle();
    }
    return found.map((item) => applied.get(item) as T);
  };
}
