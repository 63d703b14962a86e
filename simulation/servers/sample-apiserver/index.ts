/**
 * Simulates Kubernetes' sample extension API server, which serves the made-up kinds Flunder and Fischer. It supports no
 * watches, and keeps its objects in memory. Source: k8s.io/sample-apiserver.
 */

import { SelectorError } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { goJson } from "../../../api/machinery/go-json.js";
import type { Program } from "../../kernel/program.js";
import type { WebHandler, WebRequest, WebResponse } from "../../lib/net/http-server.js";
import { FATAL_EXIT_CODE, LOG_FLAGS, loadTlsIdentity, TLS_FLAGS } from "../agnhost/identity.js";
import { serve } from "../agnhost/serving.js";
import { parseGoFlags } from "../go/flags.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, notFound } from "../go/web.js";
import { GROUP, SampleApiError, type SampleApiPath, type SampleApiResource, SampleObjectStore } from "./objects.js";

const FLUNDERS: SampleApiResource = { name: "flunders", singularName: "flunder", namespaced: true, kind: "Flunder" };
const FISCHERS: SampleApiResource = { name: "fischers", singularName: "fischer", namespaced: false, kind: "Fischer" };
const VERSIONS: Readonly<Record<string, readonly SampleApiResource[]>> = {
  v1beta1: [FLUNDERS],
  v1alpha1: [FISCHERS, FLUNDERS],
};
const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "update"];

const jsonResponse = (value: object, status = 200): WebResponse =>
  createTextResponse(`${goJson(value)}\n`, status, { "Content-Type": "application/json" });
const successStatus = (details: object): object => ({
  kind: "Status",
  apiVersion: "v1",
  metadata: {},
  status: "Success",
  details,
});

const groupVersions = Object.keys(VERSIONS).map((version) => ({ groupVersion: `${GROUP}/${version}`, version }));
const group = { name: GROUP, versions: groupVersions, preferredVersion: groupVersions[0] };

function discoveryResponse(path: string): WebResponse | undefined {
  if (path === "/apis") return jsonResponse({ kind: "APIGroupList", apiVersion: "v1", groups: [group] });
  if (path === `/apis/${GROUP}`) return jsonResponse({ kind: "APIGroup", apiVersion: "v1", ...group });
  const [, version = ""] = /^\/apis\/wardle\.example\.com\/(\w+)$/.exec(path) ?? [];
  if (!Object.hasOwn(VERSIONS, version)) return undefined;
  const resources = VERSIONS[version]?.map((resource) => ({ ...resource, verbs: VERBS }));
  return jsonResponse({ kind: "APIResourceList", apiVersion: "v1", groupVersion: `${GROUP}/${version}`, resources });
}

/** Parses `/apis/GROUP/VERSION[/namespaces/NAMESPACE]/RESOURCE[/NAME]`. A missing namespace or name is empty. */
function parsePath(path: string): SampleApiPath | undefined {
  const [, version = "", namespace = "", plural, name = ""] =
    /^\/apis\/wardle\.example\.com\/(\w+)(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?$/.exec(path) ?? [];
  const resource = Object.hasOwn(VERSIONS, version)
    ? VERSIONS[version]?.find((candidate) => candidate.name === plural)
    : undefined;
  return resource && { resource, apiVersion: `${GROUP}/${version}`, namespace, name };
}

const COLUMNS = [
  { name: "Name", type: "string", format: "name", description: "", priority: 0 },
  { name: "Created At", type: "date", format: "", description: "", priority: 0 },
];

/** Source: apiserver pkg/registry/rest defaultTableConvertor. */
const toTable = (metadata: object, objects: readonly ApiObject[]): object => ({
  kind: "Table",
  apiVersion: "meta.k8s.io/v1",
  metadata,
  columnDefinitions: COLUMNS,
  rows: objects.map((object) => ({
    cells: [object.metadata.name, object.metadata.creationTimestamp],
    object: { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata: object.metadata },
  })),
});

const wantsTable = ({ headers }: WebRequest): boolean => headers.accept?.includes("as=Table") === true;
const parseBody = ({ body }: WebRequest): ApiObject => JSON.parse(body.toString()) as ApiObject;

function handleCollectionRequest(objects: SampleObjectStore, apiPath: SampleApiPath, request: WebRequest): WebResponse {
  const { resource, apiVersion } = apiPath;
  const { method, query } = request;
  const { items, resourceVersion } = objects.list(apiPath, query.get("labelSelector") ?? "");
  if (method === "POST") return jsonResponse(objects.create(apiPath, parseBody(request)), 201);
  if (method === "DELETE") {
    for (const { metadata } of items)
      objects.delete({ ...apiPath, namespace: metadata.namespace ?? "", name: metadata.name ?? "" });
  } else if (method !== "GET" || query.has("watch")) {
    throw new SampleApiError(
      405,
      "MethodNotAllowed",
      "the server does not allow this method on the requested resource",
    );
  }

  if (wantsTable(request)) return jsonResponse(toTable({ resourceVersion }, items));
  return jsonResponse({ kind: `${resource.kind}List`, apiVersion, metadata: { resourceVersion }, items });
}

function handleObjectRequest(objects: SampleObjectStore, apiPath: SampleApiPath, request: WebRequest): WebResponse {
  const { resource, name } = apiPath;
  const { method, headers } = request;
  if (method === "GET") {
    const found = objects.get(apiPath);
    const { resourceVersion } = found.metadata;
    return jsonResponse(wantsTable(request) ? toTable({ resourceVersion }, [found]) : found);
  }
  if (method === "PUT") return jsonResponse(objects.replace(apiPath, parseBody(request)));
  if (method === "DELETE") {
    const { uid } = objects.delete(apiPath).metadata;
    return jsonResponse(successStatus({ name, group: GROUP, kind: resource.name, uid }));
  }

  // Any other method is treated as PATCH.
  if (headers["content-type"] !== "application/merge-patch+json")
    throw new SampleApiError(
      415,
      "UnsupportedMediaType",
      "the body of the request was in an unknown format - accepted media types include: application/merge-patch+json",
    );
  return jsonResponse(objects.patch(apiPath, parseBody(request)));
}

function handleRequest(objects: SampleObjectStore, request: WebRequest): WebResponse {
  const { path } = request;
  if (["/readyz", "/livez", "/healthz"].includes(path)) return createTextResponse("ok");
  const apiPath = parsePath(path);
  if (!apiPath) return discoveryResponse(path) ?? notFound();
  try {
    if (apiPath.name === "") return handleCollectionRequest(objects, apiPath, request);
    return handleObjectRequest(objects, apiPath, request);
  } catch (error) {
    const apiError =
      error instanceof SyntaxError || error instanceof SelectorError
        ? new SampleApiError(400, "BadRequest", error.message)
        : error;
    if (!(apiError instanceof SampleApiError)) throw error;
    const { message, reason, details, code } = apiError;
    return jsonResponse(
      { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, reason, details, code },
      code,
    );
  }
}

const FLAGS = {
  ...TLS_FLAGS,
  ...LOG_FLAGS,
  "secure-port": 443,
  "etcd-servers": "",
  "audit-log-path": "",
  "audit-log-maxage": 0,
  "audit-log-maxbackup": 0,
};

export const sampleApiServer: Program = async (process) => {
  const { flags } = parseGoFlags(process.args.slice(1), FLAGS, { v: "v" });
  const identity = await loadTlsIdentity(process, flags, "run.go:72");
  if (!identity) return FATAL_EXIT_CODE;
  const objects = new SampleObjectStore(process);
  const respond: WebHandler = (request) => handleRequest(objects, request);
  await writeKlog(process, `Serving securely on [::]:${flags["secure-port"]}`, "I", "secure_serving.go:210");
  return serve(process, [[flags["secure-port"], respond, identity]]);
};
