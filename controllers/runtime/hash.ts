import type { Release } from "../../api/kinds/releases/types.js";
import { escapeGoJson } from "../../api/machinery/go-json.js";
import { goDump } from "./go-dump.js";
import { safeEncode } from "./safe-encode.js";

const FNV_OFFSET_BASIS = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** 32-bit FNV-1 over the UTF-8 bytes of `text` (Go's fnv.New32). */
export function fnv1(text: string): number {
  const bytes = Buffer.from(text);
  let hash = FNV_OFFSET_BASIS;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash, FNV_PRIME) ^ bytes[i];
  return hash >>> 0;
}

/** 32-bit FNV-1a (Go's fnv.New32a). Strings are hashed as UTF-8. */
export function fnv1a(text: string | Buffer): number {
  const bytes = typeof text === "string" ? Buffer.from(text) : text;
  let hash = FNV_OFFSET_BASIS;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ bytes[i], FNV_PRIME);
  return hash >>> 0;
}

const goString = (text: string): string => escapeGoJson(JSON.stringify(text));

/**
 * Serializes a value as Go's encoding/json prints a map, with sorted keys and HTML escapes. Equal values therefore give
 * equal text. Undefined members are left out.
 */
export function canonicalJson(value: unknown): string {
  if (typeof value === "string") return goString(value);
  if (typeof value === "bigint") return String(value);
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(",")}]`;
  if (value !== null && typeof value === "object") {
    const record = value as Record<string, unknown>;
    const members: string[] = [];
    for (const key of Object.keys(record).sort())
      if (record[key] !== undefined) members.push(`${goString(key)}:${canonicalJson(record[key])}`);
    return `{${members.join(",")}}`;
  }
  return JSON.stringify(value) ?? "null";
}

/** The hash of a pod template, the same as in a real cluster. Source: pkg/controller ComputeHash. */
export function computeHash(template: object, collisionCount: number | undefined, release: Release): string {
  const text = goDump("io.k8s.api.core.v1.PodTemplateSpec", template, release);
  if (collisionCount === undefined) return safeEncode(String(fnv1a(text)));
  // Upstream writes the 32-bit count into an 8-byte buffer, and hashes the whole buffer.
  const count = Buffer.alloc(8);
  count.writeUInt32LE(collisionCount);
  return safeEncode(String(fnv1a(Buffer.concat([Buffer.from(text), count]))));
}
