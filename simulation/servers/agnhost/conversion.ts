/**
 * The conversion webhook of Kubernetes' own tests, for CronTabs of stable.example.com. Source:
 * test/images/agnhost/crd-conversion-webhook.
 */

import type { ApiObject } from "../../../api/kinds/object.js";
import { quote } from "../../../api/machinery/field.js";
import type { Process } from "../../kernel/program.js";
import { CLOSE_CONNECTION, type WebHandler, type WebResponse } from "../../lib/net/http-server.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, httpError, notFound } from "../go/web.js";
import { FATAL_EXIT_CODE, LOG_FLAGS, loadTlsIdentity, TLS_FLAGS } from "./identity.js";
import { readReview } from "./reviews.js";
import type { AgnhostCommand } from "./servers.js";
import { serve } from "./serving.js";

const V1 = "stable.example.com/v1";
const V2 = "stable.example.com/v2";
const REVIEW_VERSIONS = ["apiextensions.k8s.io/v1", "apiextensions.k8s.io/v1beta1"];

/** A conversion failure, which the response reports as a Status. */
class AgnhostConversionError extends Error {}

type CronTab = ApiObject & { readonly hostPort?: string; readonly host?: string; readonly port?: string };

/** Converts between `hostPort` in v1, and `host` and `port` in v2. Throws AgnhostConversionError. */
function convertObject(object: CronTab, to: string): CronTab {
  const { apiVersion: from = "", hostPort, host, port, ...rest } = object;
  if (to === from)
    throw new AgnhostConversionError(`conversion from a version to itself should not call the webhook: ${to}`);
  if (from !== V1 && from !== V2) throw new AgnhostConversionError(`unexpected conversion version ${quote(from)}`);
  if (to !== V1 && to !== V2) throw new AgnhostConversionError(`unexpected conversion version ${quote(to)}`);

  if (from === V1) {
    if (hostPort === undefined) return { ...object, apiVersion: to };
    const parts = hostPort.split(":");
    if (parts.length !== 2) throw new AgnhostConversionError(`invalid hostPort value \`${hostPort}\``);
    return { ...rest, apiVersion: to, host: parts[0] as string, port: parts[1] as string };
  }
  return host === undefined && port === undefined
    ? { ...object, apiVersion: to }
    : { ...rest, apiVersion: to, hostPort: `${host ?? ""}:${port ?? ""}` };
}

interface ConversionReview {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly request?: { readonly uid: string; readonly desiredAPIVersion: string; readonly objects: readonly CronTab[] };
}

/** Builds the response, with fields in Go's order and an empty request. */
function reviewResponse({ kind, apiVersion, request }: ConversionReview): WebResponse {
  if (!request) return CLOSE_CONNECTION;
  let objects = "null";
  let result: object = { metadata: {}, status: "Success" };
  try {
    const converted = (request.objects ?? []).map((object) => convertObject(object, request.desiredAPIVersion));
    if (converted.length > 0) objects = `[${converted.map(marshalJson).join(",")}]`;
  } catch (error) {
    // Upstream's handler panics on unexpected input, which closes the connection without a response.
    if (!(error instanceof AgnhostConversionError)) return CLOSE_CONNECTION;
    result = { metadata: {}, status: "Failure", message: error.message };
  }
  const response = `{"uid":${quote(request.uid)},"convertedObjects":${objects},"result":${JSON.stringify(result)}}`;
  return createTextResponse(
    `{"kind":"${kind}","apiVersion":"${apiVersion}","request":{"uid":"","desiredAPIVersion":"","objects":null},"response":${response}}\n`,
  );
}

async function rejectRequest(process: Process, message: string): Promise<WebResponse> {
  await writeKlog(process, message, "E", "framework.go:139");
  return httpError(message, 400);
}

async function handleConversionRequest(process: Process, contentType: string, body: string): Promise<WebResponse> {
  if (contentType !== "application/json")
    return rejectRequest(process, `invalid Content-Type header \`${contentType}\``);

  const formatDecodeError = (reason: string): string => `failed to deserialize body (${body}) with error ${reason}`;
  const reviewOrError = readReview<ConversionReview>(body, "ConversionReview", REVIEW_VERSIONS, formatDecodeError);
  return typeof reviewOrError === "string" ? rejectRequest(process, reviewOrError) : reviewResponse(reviewOrError);
}

const TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/**
 * Returns the error that client-go reports if the pod lacks the API server's address or a token. Source:
 * rest.InClusterConfig.
 */
function inClusterConfigError({ env, files }: Process): string | undefined {
  if (!env.get("KUBERNETES_SERVICE_HOST") || !env.get("KUBERNETES_SERVICE_PORT"))
    return "unable to load in-cluster configuration, KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined";
  return files.kind(TOKEN_PATH) === undefined ? `open ${TOKEN_PATH}: no such file or directory` : undefined;
}

export const crdConversionWebhook: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { ...TLS_FLAGS, ...LOG_FLAGS, port: 443 }, { v: "v" });
  const configError = inClusterConfigError(process);
  if (configError !== undefined) {
    await writeKlog(process, configError, "F", "config.go:31");
    return FATAL_EXIT_CODE;
  }
  const identity = await loadTlsIdentity(process, flags, "config.go:43");
  if (!identity) return FATAL_EXIT_CODE;

  const handleRequest: WebHandler = async ({ path, headers, body }, child) => {
    if (path === "/readyz") return createTextResponse("ok");
    if (path !== "/crdconvert") return notFound();
    const text = body.toString();
    if (flags.v >= 2) await writeKlog(child, `handling request: ${text}`, "I", "framework.go:135");
    return handleConversionRequest(child, headers["content-type"] ?? "", text);
  };
  return serve(process, [[flags.port, handleRequest, identity]]);
};
