import { formatAddress } from "./address.js";
import { CLASS_IN, RECORD_FIELDS, type RecordData, type ResourceRecord, typeOf } from "./records.js";
import { className, typeName } from "./types.js";

function dataText(data: RecordData): string {
  if ("address" in data) return formatAddress(data.address);
  if ("texts" in data) return data.texts.map((text) => JSON.stringify(text)).join(" ");
  // Data of an unknown type is printed as `\# LENGTH HEX`. Source: RFC 3597, section 5.
  if ("bytes" in data) return `\\# ${data.bytes.length} ${Buffer.from(data.bytes).toString("hex")}`.trimEnd();
  const values = RECORD_FIELDS[data.type].map(([field]) => data[field as keyof typeof data] as string | number);
  // The string fields are domain names, which are printed with a trailing dot.
  return values.map((value) => (typeof value === "string" ? `${value}.` : value)).join(" ");
}

/** A record in the format of zone files: `nginx.default.svc.cluster.local. 5 IN A 10.244.0.5`. */
export const formatRecord = ({ name, class: recordClass = CLASS_IN, ttl, data }: ResourceRecord): string =>
  `${name}. ${ttl} ${className(recordClass)} ${typeName(typeOf(data))} ${dataText(data)}`;
