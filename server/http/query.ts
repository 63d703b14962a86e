/** Parses and validates the options in a request's URL. */
import { DEFAULT_RELEASE } from "../../api/kinds/releases/index.js";
import { validateFieldManager } from "../../api/kinds/validation/metadata.js";
import { type FieldError, forbidden, notSupported, notSupportedText } from "../../api/machinery/field.js";
import { invalid } from "../errors.js";
import type { FieldValidation, RequestContext } from "../pipeline/contracts/types.js";
import { type DeleteParameters, validateDeleteOptions, validateDryRun } from "../pipeline/options/delete-options.js";
import { parseSelectors } from "../pipeline/options/selection.js";
import type { ListParameters } from "../pipeline/verbs/list.js";
import { UNSAFE_DELETE_OPTION } from "../pipeline/write/unsafe-delete.js";
import { booleanParameter, integerParameter } from "../transport/query-parameters.js";

const throwIfInvalid = (kind: string, errors: readonly FieldError[]): void => {
  if (errors.length) throw invalid({ group: "meta.k8s.io", kind }, "", errors);
};

/**
 * Like `integerParameter`, but returns a bigint outside the safe integer range, as the decoder of request bodies does.
 */
function exactIntegerParameter(query: URLSearchParams, name: string): number | bigint | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const value = integerParameter(query, name);
  return Number.isSafeInteger(value) ? value : BigInt(text.replace("+", ""));
}

/** ListOptions from the URL. */
export interface ListQuery extends ListParameters {
  readonly watch: boolean;
  readonly labelSelector: string;
  readonly fieldSelector: string;
  readonly timeoutSeconds: number | undefined;
  readonly allowWatchBookmarks: boolean;
  readonly sendInitialEvents: boolean | undefined;
}

/** The options that say where a list or watch starts. */
interface ListStartOptions extends Pick<ListQuery, "sendInitialEvents"> {
  readonly match: string;
  readonly resourceVersion: string;
  readonly continueToken: string;
  readonly hasWatchList: boolean;
}

const MATCH_FIELD = "resourceVersionMatch";
const MATCH_WITH_CONTINUE = "resourceVersionMatch is forbidden when continue is provided";

/** A watch sets both `sendInitialEvents` and the match NotOlderThan, or neither. */
function validateWatchStart({ match, sendInitialEvents, continueToken, hasWatchList }: ListStartOptions): FieldError[] {
  const errors: FieldError[] = [];
  const setsInitialEvents = sendInitialEvents !== undefined;
  if (setsInitialEvents && match !== "NotOlderThan")
    errors.push(forbidden(MATCH_FIELD, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"));
  if (setsInitialEvents && !hasWatchList) {
    const detail = "sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled";
    errors.push(forbidden("sendInitialEvents", detail));
  }
  if (match === "") return errors;

  if (!setsInitialEvents)
    errors.push(
      forbidden(MATCH_FIELD, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided"),
    );
  if (match !== "NotOlderThan") errors.push(notSupported(MATCH_FIELD, match, ["NotOlderThan"]));
  if (continueToken !== "") errors.push(forbidden(MATCH_FIELD, MATCH_WITH_CONTINUE));
  return errors;
}

const LIST_MATCHES = ["Exact", "NotOlderThan", ""];

/** A list's match qualifies the resourceVersion of its first page. */
function validateListStart({
  match,
  sendInitialEvents,
  resourceVersion,
  continueToken,
}: ListStartOptions): FieldError[] {
  const errors: FieldError[] = [];
  if (match !== "" && resourceVersion === "")
    errors.push(forbidden(MATCH_FIELD, "resourceVersionMatch is forbidden unless resourceVersion is provided"));
  if (match !== "" && continueToken !== "") errors.push(forbidden(MATCH_FIELD, MATCH_WITH_CONTINUE));
  if (!LIST_MATCHES.includes(match)) errors.push(notSupported(MATCH_FIELD, match, LIST_MATCHES));
  if (match === "Exact" && resourceVersion === "0")
    errors.push(forbidden(MATCH_FIELD, 'resourceVersionMatch "exact" is forbidden for resourceVersion "0"'));
  if (sendInitialEvents !== undefined)
    errors.push(forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
  return errors;
}

/**
 * Parses and validates ListOptions. `forceWatch` is set for the legacy watch paths. Source: metav1.ListOptions,
 * internalversion defaults and validation.
 */
export function parseListQuery(query: URLSearchParams, forceWatch = false, release = DEFAULT_RELEASE): ListQuery {
  const hasWatchList = release.features.WatchList;
  const watch = booleanParameter(query, "watch") === true;
  const resourceVersion = query.get("resourceVersion") ?? "";
  let sendInitialEvents = booleanParameter(query, "sendInitialEvents");
  let match = query.get("resourceVersionMatch") ?? "";
  const continueToken = query.get("continue") ?? "";

  // By default, a watch without a specific resourceVersion first sends the existing objects. The legacy `/watch/` paths
  // do not get this default, because they lack the `watch` parameter. Source: SetListOptionsDefaults.
  const hasSpecificVersion = resourceVersion !== "" && resourceVersion !== "0";
  const usesDefaults = match === "" && sendInitialEvents === undefined;
  if (watch && hasWatchList && usesDefaults && !hasSpecificVersion) {
    sendInitialEvents = true;
    match = "NotOlderThan";
  }

  const labelSelector = query.get("labelSelector") ?? "";
  const fieldSelector = query.get("fieldSelector") ?? "";
  const start = { match, sendInitialEvents, resourceVersion, continueToken, hasWatchList };
  const errors = watch ? validateWatchStart(start) : validateListStart(start);
  // Upstream reports an invalid selector before any validation error, because it parses selectors while decoding the
  // options. `parseSelectors` is called here only to throw that error first.
  if (errors.length > 0) parseSelectors(labelSelector, fieldSelector);
  throwIfInvalid("ListOptions", errors);

  return {
    watch: watch || forceWatch,
    labelSelector,
    fieldSelector,
    limit: integerParameter(query, "limit") ?? 0,
    continue: continueToken,
    resourceVersion,
    resourceVersionMatch: match,
    timeoutSeconds: integerParameter(query, "timeoutSeconds"),
    allowWatchBookmarks: booleanParameter(query, "allowWatchBookmarks") === true,
    sendInitialEvents,
  };
}

/** The common options of create, update and patch. */
export interface WriteQuery {
  readonly dryRun: boolean;
  readonly fieldManager: string;
  readonly fieldValidation: FieldValidation;
  readonly force: boolean | undefined;
  /** The options that the client has set. */
  readonly options: NonNullable<RequestContext["options"]>;
}

/** Parses CreateOptions, UpdateOptions or PatchOptions from the URL. Source: meta/v1/validation. */
export function parseWriteQuery(
  query: URLSearchParams,
  kind: "CreateOptions" | "UpdateOptions" | "PatchOptions",
  isServerSideApply = false,
): WriteQuery {
  const errors: FieldError[] = [];
  const force = booleanParameter(query, "force");
  const fieldManager = query.get("fieldManager") ?? "";
  if (kind === "PatchOptions") {
    if (isServerSideApply && fieldManager === "")
      errors.push({
        type: "FieldValueRequired",
        field: "fieldManager",
        message: "Required value: is required for apply patch",
      });
    if (!isServerSideApply && force !== undefined)
      errors.push(forbidden("force", "may not be specified for non-apply patch"));
  }
  errors.push(...validateFieldManager(fieldManager, "fieldManager"));

  const dryRunValues = query.getAll("dryRun");
  errors.push(...validateDryRun(dryRunValues));

  const validation = query.get("fieldValidation") ?? "";
  if (!["", "Ignore", "Warn", "Strict"].includes(validation))
    errors.push(notSupportedText("fieldValidation", validation, ["", "Ignore", "Strict", "Warn"]));
  throwIfInvalid(kind, errors);

  const options = { ...(fieldManager ? { fieldManager } : {}), ...(validation ? { fieldValidation: validation } : {}) };
  return {
    dryRun: dryRunValues.length > 0,
    fieldManager,
    fieldValidation: (validation || "Warn") as FieldValidation,
    force,
    options,
  };
}

/**
 * Parses preconditions in the URL of a DELETE without a body. Source: meta/v1 Convert_url_Values_To_v1_DeleteOptions.
 */
function parsePreconditions(query: URLSearchParams): DeleteParameters["preconditions"] {
  const uid = query.get("uid") || undefined;
  const resourceVersion = query.get("resourceVersion") || undefined;
  return uid === undefined && resourceVersion === undefined ? undefined : { uid, resourceVersion };
}

/** Parses DeleteOptions from the decoded body or, without a body, from the URL. */
export function parseDeleteQuery(
  query: URLSearchParams,
  body: Readonly<Record<string, unknown>> | undefined,
  release = DEFAULT_RELEASE,
): { options: DeleteParameters; dryRun: boolean } {
  const source = body ?? {
    gracePeriodSeconds: exactIntegerParameter(query, "gracePeriodSeconds"),
    preconditions: parsePreconditions(query),
    propagationPolicy: query.get("propagationPolicy") ?? undefined,
    orphanDependents: booleanParameter(query, "orphanDependents"),
    dryRun: query.has("dryRun") ? query.getAll("dryRun") : undefined,
    ...(release.features.AllowUnsafeMalformedObjectDeletion && {
      [UNSAFE_DELETE_OPTION]: booleanParameter(query, UNSAFE_DELETE_OPTION),
    }),
  };
  const options = source as DeleteParameters & { dryRun?: string[] };
  // If the request has a body, the URL's options are ignored. That includes `dryRun`.
  const dryRunValues = options.dryRun ?? [];
  throwIfInvalid("DeleteOptions", validateDeleteOptions(options));
  return { options, dryRun: dryRunValues.length > 0 };
}
