/** Manifests of the Gateway API. A name may have a namespace: `team/shop`. */
import type { KeyAndCert } from "../../../server/auth/certificate.js";
import type { Fixture } from "../../support/fixture.js";

const GROUP = "gateway.networking.k8s.io";

function metadataOf(key: string) {
  const [name, namespace = "default"] = key.split("/").reverse();
  return { name, namespace };
}

export const manifest = (kind: string, key: string, spec: object, apiVersion = `${GROUP}/v1`): Fixture => ({
  apiVersion,
  kind,
  metadata: /Class|Namespace/.test(kind) ? { name: key } : metadataOf(key),
  spec,
});

export const HTTP = { name: "http", protocol: "HTTP", port: 80 };
export const https = (secret: string, more: object = {}) => ({
  name: "https",
  protocol: "HTTPS",
  port: 443,
  tls: { certificateRefs: [metadataOf(secret)] },
  ...more,
});

export const gateway = (key: string, listeners: object[] = [HTTP], more: object = {}) =>
  manifest("Gateway", key, { gatewayClassName: "mockube", listeners, ...more });

/** A route for the host `NAME.example` on the Gateway `front`. */
export const route = (key: string, rules: object[], more: object = {}) =>
  manifest("HTTPRoute", key, {
    parentRefs: [metadataOf("front")],
    hostnames: [`${metadataOf(key).name}.example`],
    rules,
    ...more,
  });

/** A rule with one backend. */
export const to = (key: string, more: object = {}) => ({ backendRefs: [{ ...metadataOf(key), port: 80 }], ...more });

export const service = (key: string, targetPort = 3000, more: object = {}) =>
  manifest(
    "Service",
    key,
    { selector: { app: metadataOf(key).name }, ports: [{ port: 80, targetPort, protocol: "TCP" }], ...more },
    "v1",
  );

/** Lets a kind in the default namespace refer to `target`. */
export const grant = (namespace: string, kind: string, target: object) =>
  manifest("ReferenceGrant", `${namespace}/${kind.toLowerCase()}`, {
    from: [{ group: GROUP, kind, namespace: "default" }],
    to: [{ group: "", ...target }],
  });

export const tlsSecret = (name: string, { cert, key }: KeyAndCert) => ({
  apiVersion: "v1",
  kind: "Secret",
  type: "kubernetes.io/tls",
  metadata: metadataOf(name),
  data: { "tls.crt": btoa(cert), "tls.key": btoa(key) },
});

export const CORS = { filters: [{ type: "CORS", cors: {} }] };
export const EXTENSION = {
  filters: [{ type: "ExtensionRef", extensionRef: { group: "a.example", kind: "Login", name: "staff" } }],
};
