/** Resolves the backends of routes and the certificates of listeners. */
import { createSecureContext, type SecureContext } from "node:tls";
import { type Gateway, type GatewayRoute, permitsReference, type TargetRef } from "../../api/kinds/gateway-api.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Secret } from "../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { refOf } from "../../client/explanations/journal.js";
import type { GatewayLookup, GatewayProblem } from "./types.js";

export const formatGroupKind = ({ group, kind = "" }: TargetRef): string => (group ? `${kind}.${group}` : kind);

export type BackendRefLookup = Pick<GatewayLookup, "grants" | "service">;

function checkGrant(
  lookup: BackendRefLookup,
  object: ApiObject,
  target: { kind: string; namespace: string; name: string },
): GatewayProblem | undefined {
  const { kind, namespace, name } = target;
  const source = refOf(object.kind ?? "", object);
  if (namespace === source.namespace) return undefined;
  if (lookup.grants(namespace).some((grant) => permitsReference(grant, source, target))) return undefined;
  const message = `no ReferenceGrant in namespace ${namespace} lets ${source.kind}s of namespace ${source.namespace} use ${kind} ${name}`;
  return { reason: "RefNotPermitted", message };
}

/** The standard values of `appProtocol` that rule out HTTP/1.1 in plain text. */
const UNSUPPORTED_APP_PROTOCOLS = ["kubernetes.io/h2c", "kubernetes.io/wss"];

export function checkBackendRef(
  lookup: BackendRefLookup,
  route: GatewayRoute,
  ref: TargetRef,
): GatewayProblem | undefined {
  const { group, kind = "Service", namespace = route.metadata.namespace ?? "", name = "" } = ref;
  if (group || kind !== "Service")
    return { reason: "InvalidKind", message: `mockube supports no backends of kind ${formatGroupKind(ref)}` };
  // The grant comes first, so that the status does not reveal what exists in another namespace.
  const refusal = checkGrant(lookup, route, { kind, namespace, name });
  if (refusal) return refusal;

  const subject = `Service ${namespace}/${name}`;
  const spec = lookup.service(namespace, name)?.spec;
  if (!spec) return { reason: "BackendNotFound", message: `${subject} does not exist` };
  // The specification advises against them, because of CVE-2021-25740.
  if (spec.type === "ExternalName")
    return { reason: "InvalidKind", message: `${subject} has type ExternalName, which mockube does not support` };
  const protocol = route.kind === "UDPRoute" ? "UDP" : "TCP";
  const port = spec.ports?.find((other) => other.port === ref.port && other.protocol === protocol);
  if (!port) return { reason: "BackendNotFound", message: `${subject} has no ${protocol} port ${ref.port}` };
  if (!UNSUPPORTED_APP_PROTOCOLS.includes(port.appProtocol ?? "")) return undefined;
  const message = `${subject} has appProtocol ${port.appProtocol}, which mockube does not support`;
  return { reason: "UnsupportedProtocol", message };
}

function parseKeyPair({ data = {} }: Secret): SecureContext | undefined {
  const [cert, key] = ["tls.crt", "tls.key"].map((field) => Buffer.from(data[field] ?? "", "base64"));
  return unlessThrows(() => (cert.length > 0 && key.length > 0 ? createSecureContext({ cert, key }) : undefined));
}

/** Parsing takes milliseconds, and the proxy asks for every request. */
const keyPairs = new WeakMap<Secret, SecureContext | undefined>();

export function resolveCertificateRef(
  lookup: GatewayLookup,
  gateway: Gateway,
  ref: TargetRef,
): { readonly certificate?: SecureContext; readonly problem?: GatewayProblem } {
  const { group, kind = "Secret", namespace = gateway.metadata.namespace ?? "", name = "" } = ref;
  const invalid = (message: string) => ({ problem: { reason: "InvalidCertificateRef", message } });
  if (group || kind !== "Secret") return invalid(`a certificate must be a Secret, not a ${formatGroupKind(ref)}`);
  const problem = checkGrant(lookup, gateway, { kind, namespace, name });
  if (problem) return { problem };

  const secret = lookup.secret(namespace, name);
  if (!secret) return invalid(`Secret ${namespace}/${name} does not exist`);
  // Only this type is portable, but the controller of an extra class may accept others.
  if (secret.type !== "kubernetes.io/tls" && !lookup.extraClasses.includes(gateway.spec?.gatewayClassName ?? ""))
    return invalid(`Secret ${namespace}/${name} has type ${secret.type}, not kubernetes.io/tls`);
  if (!keyPairs.has(secret)) keyPairs.set(secret, parseKeyPair(secret));
  const certificate = keyPairs.get(secret);
  return certificate ? { certificate } : invalid(`Secret ${namespace}/${name} has no valid tls.crt and tls.key`);
}
