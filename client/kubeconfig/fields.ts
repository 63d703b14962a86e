/**
 * The fields of a kubeconfig and their types. Unknown fields are ignored; a value of the wrong type is an error, with
 * Go's message. Source: client-go tools/clientcmd/api/v1 types.go.
 */

import { isRecord } from "../../api/machinery/exact.js";
import { canonicalBase64, jsonTypeName } from "../../server/codec/specials.js";
import { KubeconfigError } from "./error.js";

/** Locates a field for error messages: the name of its Go struct, and its dotted path from the document's root. */
interface FieldLocation {
  readonly struct: string;
  readonly path: string;
}
interface FieldReader<T> {
  /** The type as Go prints it. */
  readonly goType: string;
  /** Reads the value; undefined and null give Go's zero value. */
  read(value: unknown, location: FieldLocation): T;
}
type FieldValue<R> = R extends FieldReader<infer T> ? T : never;

function typeMismatchError(value: unknown, { struct, path }: FieldLocation, goType: string): KubeconfigError {
  return new KubeconfigError(
    `json: cannot unmarshal ${jsonTypeName(value)} into Go struct field ${struct}.${path} of type ${goType}`,
  );
}

const scalar = <T extends string | boolean>(goType: string, zero: T): FieldReader<T> => ({
  goType,
  read(value, location) {
    if (value === undefined || value === null) return zero;
    if (typeof value !== typeof zero) throw typeMismatchError(value, location, goType);
    return value as T;
  },
});
const text = scalar<string>("string", "");
const flag = scalar<boolean>("bool", false);

/** Decodes a base64 field. */
const bytes: FieldReader<Buffer> = {
  goType: "[]uint8",
  read(value, location) {
    const base64OrError = canonicalBase64(text.read(value, location));
    if (typeof base64OrError !== "string") throw new KubeconfigError(String(base64OrError.reason));
    return Buffer.from(base64OrError, "base64");
  },
};

const list = <T>(item: FieldReader<T>): FieldReader<readonly T[]> => ({
  goType: `[]${item.goType}`,
  read(value, location) {
    if (value === undefined || value === null) return [];
    if (!Array.isArray(value)) throw typeMismatchError(value, location, this.goType);
    return value.map((element) => item.read(element, location));
  },
});

const map = <T>(item: FieldReader<T>): FieldReader<Readonly<Record<string, T>>> => ({
  goType: `map[string]${item.goType}`,
  read(value, location) {
    if (value === undefined || value === null) return {};
    if (!isRecord(value)) throw typeMismatchError(value, location, this.goType);
    return Object.fromEntries(Object.entries(value).map(([key, element]) => [key, item.read(element, location)]));
  },
});

const struct = <F extends Readonly<Record<string, FieldReader<unknown>>>>(
  name: string,
  fields: F,
): FieldReader<{ readonly [K in keyof F]: FieldValue<F[K]> }> => ({
  goType: `v1.${name}`,
  read(value, location) {
    if (value !== undefined && value !== null && !isRecord(value))
      throw typeMismatchError(value, location, this.goType);
    const input = value ?? {};
    const fieldLocation = (field: string): FieldLocation => ({
      struct: name,
      path: location.path === "" ? field : `${location.path}.${field}`,
    });
    const entries = Object.entries(fields).map(([field, type]) => [
      field,
      type.read(Object.hasOwn(input, field) ? input[field] : undefined, fieldLocation(field)),
    ]);
    return Object.fromEntries(entries) as { [K in keyof F]: FieldValue<F[K]> };
  },
});

/** Wraps a reader for a Go pointer field, so that a missing value yields undefined. */
const optional = <T>(type: FieldReader<T>): FieldReader<T | undefined> => ({
  goType: type.goType,
  read: (value, location) => (value === undefined || value === null ? undefined : type.read(value, location)),
});
const anything: FieldReader<unknown> = { goType: "runtime.RawExtension", read: (value) => value };

const CLUSTER = struct("Cluster", {
  server: text,
  "tls-server-name": text,
  "insecure-skip-tls-verify": flag,
  "certificate-authority": text,
  "certificate-authority-data": bytes,
  "proxy-url": text,
  // Accepted but unused, because mockube never requests compressed responses.
  "disable-compression": flag,
  extensions: list(struct("NamedExtension", { name: text, extension: anything })),
});
const EXEC = struct("ExecConfig", {
  command: text,
  args: list(text),
  env: list(struct("ExecEnvVar", { name: text, value: text })),
  apiVersion: text,
  installHint: text,
  provideClusterInfo: flag,
  interactiveMode: text,
});
const USER = struct("AuthInfo", {
  "client-certificate": text,
  "client-certificate-data": bytes,
  "client-key": text,
  "client-key-data": bytes,
  token: text,
  tokenFile: text,
  as: text,
  "as-uid": text,
  "as-groups": list(text),
  "as-user-extra": map(list(text)),
  username: text,
  password: text,
  "auth-provider": optional(struct("AuthProviderConfig", { name: text, config: map(text) })),
  exec: optional(EXEC),
});
const CONTEXT = struct("Context", { cluster: text, user: text, namespace: text });
const CONFIG = struct("Config", {
  kind: text,
  apiVersion: text,
  clusters: list(struct("NamedCluster", { name: text, cluster: CLUSTER })),
  users: list(struct("NamedAuthInfo", { name: text, user: USER })),
  contexts: list(struct("NamedContext", { name: text, context: CONTEXT })),
  "current-context": text,
});

export type KubeconfigCluster = FieldValue<typeof CLUSTER>;
export type ExecConfig = FieldValue<typeof EXEC>;
export type KubeconfigUser = FieldValue<typeof USER>;
export type KubeconfigContext = FieldValue<typeof CONTEXT>;
export type Kubeconfig = FieldValue<typeof CONFIG>;

/** Reads a parsed document as a kubeconfig. Throws KubeconfigError. */
export function decodeKubeconfig(value: unknown): Kubeconfig {
  if (value !== null && !isRecord(value))
    throw new KubeconfigError(
      `it contains ${jsonTypeName(value) === "array" ? "a list" : "a scalar"}, not a kubeconfig`,
    );

  const kind = value?.kind || "Config";
  const apiVersion = value?.apiVersion || "v1";
  if (kind !== "Config" || apiVersion !== "v1")
    throw new KubeconfigError(`no kind "${String(kind)}" is registered for version "${String(apiVersion)}"`);

  const config = CONFIG.read(value, { struct: "Config", path: "" });
  for (const field of ["clusters", "users", "contexts"] as const) {
    const names = config[field].map(({ name }) => name);
    const duplicate = names.find((name, i) => names.indexOf(name) < i);
    if (duplicate !== undefined) throw new KubeconfigError(`duplicate name "${duplicate}" in ${field}`);
  }
  return config;
}
