/**
 * Routing rules and errors for requests on custom resources. Source: apiextensions-apiserver
 * pkg/apiserver/customresource_handler.go ServeHTTP.
 */
import { customPrinter } from "../../../api/kinds/apiextensions/objects/printer.js";
import { scale } from "../../../api/kinds/autoscaling/scale/index.js";
import type { Verb } from "../../../api/kinds/kind.js";
import { AGE_COLUMN } from "../../../api/kinds/printing.js";
import { actionNotSupported, badRequest, isBadRequest, notFound, unsupportedMediaType } from "../../errors.js";
import { groupResourceOf } from "../../pipeline/contracts/responses.js";
import { CUSTOM_PATCH_TYPES } from "../../pipeline/verbs/patch.js";
import { VERB_BY_METHOD } from "../../transport/request-info.js";
import type { KindRouting } from "./call.js";

const COLLECTION_VERBS: Readonly<Record<string, Verb>> = {
  GET: "list",
  POST: "create",
  PATCH: "patch",
  DELETE: "deletecollection",
};

const nameMissing = (): Error => badRequest("name must be provided");

export const CUSTOM_ROUTING: KindRouting = {
  hasRouter: false,
  // A custom resource's Scale has its own table columns. Source: customresource_handler.go scaleTable
  scaleKind: {
    ...scale,
    printer: customPrinter([
      { name: "Desired", type: "integer", description: "Number of desired replicas", jsonPath: ".spec.replicas" },
      { name: "Available", type: "integer", description: "Number of actual replicas", jsonPath: ".status.replicas" },
      { name: "Age", type: "date", description: AGE_COLUMN.description, jsonPath: ".metadata.creationTimestamp" },
    ]),
  },
  // A create ignores any name in the path. Path segments after a subresource are ignored too.
  pathFor: (path, method) => ({
    ...path,
    name: method === "POST" && !path.subresource ? "" : path.name,
    trailingPath: "",
  }),
  collectionVerb(method) {
    if (method === "PUT") throw nameMissing();
    return COLLECTION_VERBS[method];
  },
  checkNamespace() {},
  checkPatch(type, { name }) {
    if (!CUSTOM_PATCH_TYPES.includes(type)) throw unsupportedMediaType(CUSTOM_PATCH_TYPES);
    if (!name) throw nameMissing();
  },
  methodError: ({ kind, method }) => actionNotSupported(groupResourceOf(kind), VERB_BY_METHOD[method] ?? ""),
  subresourceError: ({ kind, path }) => notFound(groupResourceOf(kind), path.name),
  // Reproduces an upstream quirk: it fails while building the decoding error, because Scale is not registered in its
  // scheme. Source: rest.go transformDecodeError.
  scaleError: (error) =>
    isBadRequest(error)
      ? badRequest('no kind is registered for the type v1.Scale in scheme "pkg/runtime/scheme.go:111"')
      : error,
};
