import type { DnsAddress } from "./address.js";

/** The types of records and questions (IANA numbers) that this server handles specially. */
export const TYPE = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  MX: 15,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  OPT: 41,
  DS: 43,
  IXFR: 251,
  AXFR: 252,
} as const;

const fieldsOf = (fields: Readonly<Record<string, "name" | "word" | "long">>) => Object.entries(fields);
const TARGET = fieldsOf({ target: "name" });

/**
 * The fields, in order, of record types that contain only names and numbers. A `word` has 2 bytes and a `long` has 4.
 */
export const RECORD_FIELDS: Readonly<Record<number, ReturnType<typeof fieldsOf>>> = {
  [TYPE.NS]: TARGET,
  [TYPE.CNAME]: TARGET,
  [TYPE.PTR]: TARGET,
  [TYPE.MX]: fieldsOf({ preference: "word", target: "name" }),
  [TYPE.SRV]: fieldsOf({ priority: "word", weight: "word", port: "word", target: "name" }),
  [TYPE.SOA]: fieldsOf({
    primary: "name",
    mailbox: "name",
    serial: "long",
    refresh: "long",
    retry: "long",
    expire: "long",
    minimum: "long",
  }),
};

/**
 * The internal type of records whose data is passed on without being parsed. No real record type has the number 0 (RFC
 * 6895, section 3.1).
 */
export const OPAQUE_TYPE = 0;

export const RCODE = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;

/** The bit masks for the 16-bit flags field of a message header. */
export const FLAG = {
  qr: 0x8000,
  opcode: 0x7800,
  aa: 0x0400,
  tc: 0x0200,
  rd: 0x0100,
  ra: 0x0080,
  ad: 0x0020,
  cd: 0x0010,
} as const;

export const opcodeOf = ({ flags }: { readonly flags: number }): number => (flags & FLAG.opcode) >> 11;

/** The class of all records in a cluster. */
export const CLASS_IN = 1;
export const CLASS_ANY = 255;

/**
 * The data of a record. Names are written without the trailing dot; a dot or backslash inside a label has a backslash
 * before it.
 */
export type RecordData =
  | { readonly type: typeof TYPE.A | typeof TYPE.AAAA; readonly address: DnsAddress }
  | { readonly type: typeof TYPE.CNAME | typeof TYPE.PTR | typeof TYPE.NS; readonly target: string }
  | {
      readonly type: typeof TYPE.SRV;
      readonly priority: number;
      readonly weight: number;
      readonly port: number;
      readonly target: string;
    }
  | { readonly type: typeof TYPE.MX; readonly preference: number; readonly target: string }
  | { readonly type: typeof TYPE.TXT; readonly texts: readonly string[] }
  | {
      readonly type: typeof TYPE.SOA;
      readonly primary: string;
      readonly mailbox: string;
      readonly serial: number;
      readonly refresh: number;
      readonly retry: number;
      readonly expire: number;
      readonly minimum: number;
    }
  /** A record of another type (`actualType`), whose data is not parsed; names in it are uncompressed. */
  | { readonly type: typeof OPAQUE_TYPE; readonly actualType: number; readonly bytes: Uint8Array };

/** Returns a record's type number as it is sent on the wire. */
export const typeOf = (data: RecordData): number => (data.type === OPAQUE_TYPE ? data.actualType : data.type);

/** One resource record; `ttl` in seconds. */
export interface ResourceRecord {
  readonly name: string;
  /** Default: IN. */
  readonly class?: number;
  readonly ttl: number;
  readonly data: RecordData;
}

/** A DNS question. `labels` excludes the root and keeps the client's casing, which the response must echo. */
export interface DnsQuestion {
  readonly labels: readonly string[];
  readonly type: number;
  readonly class: number;
}

/** Lets the response cache resend an answer with a decreasing TTL. */
export interface Aging {
  /** The remaining TTL in seconds, or undefined if the answer has expired. Each call counts as a cache hit. */
  remainingTtl(): number | undefined;
}

/** The content of an answer, without the message around it. */
export interface DnsAnswer {
  readonly rcode: number;
  /** The answer is authoritative. */
  readonly aa: boolean;
  /** Recursion is available, as in forwarded answers. */
  readonly ra?: boolean;
  /** The Authenticated Data flag, which only forwarded answers set. */
  readonly ad?: boolean;
  /** Another server has already truncated the answer. */
  readonly tc?: boolean;
  /** EDNS options for clients that use EDNS. */
  readonly ednsOptions?: Uint8Array;
  /** Set if the answer came from another server. If it has an error code, that server chose the code. */
  readonly isFromUpstream?: boolean;
  /** Set if `error` comes from another server block, so that it is not logged twice. */
  readonly isErrorHandled?: boolean;
  /**
   * Allows the response cache to reuse the answer until a zone or hosts file changes. A plugin that must see every
   * query leaves it unset.
   */
  readonly isCacheable?: boolean;
  /**
   * Set by the `cache` plugin for an answer whose TTL counts down. `preventCaching` clears it together with
   * `isCacheable`.
   */
  readonly aging?: Aging;
  /** Addresses are sent in another order each time (`loadbalance`). */
  readonly shuffle?: boolean;
  /** The plugin that answered. */
  readonly answeredBy?: string;
  /** The cause of a failure. It is logged by the `errors` plugin and never sent to the client. */
  readonly error?: string;
  readonly answers: readonly ResourceRecord[];
  readonly authorities: readonly ResourceRecord[];
  readonly additionals: readonly ResourceRecord[];
}

export const emptyAnswer = (rcode: number, overrides: Partial<DnsAnswer> = {}): DnsAnswer => ({
  rcode,
  aa: false,
  answers: [],
  authorities: [],
  additionals: [],
  ...overrides,
});

const NEEDS_ESCAPE = /[.\\]/;

/** Joins labels with dots, escaping the dots and backslashes inside them. */
export function joinLabels(labels: readonly string[]): string {
  return labels.some((label) => NEEDS_ESCAPE.test(label))
    ? labels.map((label) => label.replace(/[.\\]/g, "\\$&")).join(".")
    : labels.join(".");
}

/** Splits a name at its unescaped dots, and unescapes the labels. The trailing dot is optional. */
export const splitLabels = (name: string): string[] =>
  (name.match(/(?:\\.|[^.\\])+/gs) ?? []).map((label) => label.replace(/\\(.)/gs, "$1"));

/** Removes a name's trailing dot, unless the dot is escaped. */
export const withoutTrailingDot = (name: string): string => name.replace(/(?<!\\)\.$/, "");
