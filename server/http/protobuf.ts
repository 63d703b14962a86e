import { loadOnce } from "../codec/lazy.js";
import type { MediaType } from "./negotiate.js";

/** The encoder for protobuf responses. To keep startup fast, it is loaded on first use. */
export type ProtobufResponseEncoder = typeof import("../codec/protobuf/response.js");

/** Loads the protobuf encoder. Returns undefined for other media types. */
export const getProtobufEncoder = (
  mediaType: MediaType,
): ProtobufResponseEncoder | Promise<ProtobufResponseEncoder> | undefined =>
  mediaType === "application/vnd.kubernetes.protobuf" ? loadEncoder() : undefined;

const loadEncoder = loadOnce((): Promise<ProtobufResponseEncoder> => import("../codec/protobuf/response.js"));
