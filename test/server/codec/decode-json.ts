import { JsonText } from "../../../server/codec/decode.js";
import type { Decoded } from "../../../server/codec/run.js";

/** Decodes JSON text or bytes. Throws DecodeError with Go's messages for syntax errors and type errors. */
export const decodeJson = (body: Buffer | string, schema: Parameters<JsonText["decode"]>[0]): Decoded =>
  new JsonText(typeof body === "string" ? body : body.toString("utf8")).decode(schema);
