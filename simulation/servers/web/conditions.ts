import type { WebRequest } from "../../lib/net/http-server.js";

const CONDITIONAL_HEADERS = ["Range", "If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"];

/** Names the headers for which a real server might not send the whole file, as the simulated servers do. */
export const unsimulatedConditions = ({ headers }: WebRequest): string[] =>
  CONDITIONAL_HEADERS.filter((name) => name.toLowerCase() in headers).map((name) => `the ${name} header`);
