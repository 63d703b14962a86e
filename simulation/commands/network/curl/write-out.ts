/** Expands the format string of `curl -w`. */
import { type HttpResponse, portOf } from "../../../lib/net/http-client.js";

export interface Transfer {
  readonly url: URL;
  readonly method: string;
  readonly reply: HttpResponse | undefined;
  /** The size of the response body in bytes. */
  readonly downloadedBytes: number;
  /** The size of the request body in bytes. */
  readonly uploadedBytes: number;
  readonly redirectCount: number;
  readonly seconds: number;
  /** The exit code of curl. */
  readonly exitCode: number;
  readonly error: string;
  /** The output file, if any. */
  readonly path: string | undefined;
}

const time = ({ seconds }: Transfer): string => seconds.toFixed(6);
const status = ({ reply }: Transfer): string => String(reply?.status ?? 0).padStart(3, "0");
const VALUES: Readonly<Record<string, (transfer: Transfer) => string | number>> = {
  http_code: status,
  response_code: status,
  http_connect: () => "000",
  http_version: ({ reply }) => reply?.version ?? "0",
  content_type: ({ reply }) => reply?.header("content-type") ?? "",
  redirect_url: ({ reply, url }) => {
    const location = reply?.header("location");
    return location === undefined ? "" : new URL(location, url).href;
  },
  remote_ip: ({ reply }) => reply?.address ?? "",
  remote_port: ({ url }) => portOf(url),
  scheme: ({ url }) => url.protocol.slice(0, -1),
  url: ({ url }) => url.href,
  url_effective: ({ url }) => url.href,
  method: ({ method }) => method,
  size_download: ({ downloadedBytes }) => downloadedBytes,
  size_upload: ({ uploadedBytes }) => uploadedBytes,
  speed_download: ({ downloadedBytes, seconds }) => (seconds > 0 ? Math.floor(downloadedBytes / seconds) : 0),
  num_redirects: ({ redirectCount }) => redirectCount,
  num_connects: ({ redirectCount }) => redirectCount + 1,
  time_total: time,
  time_connect: () => "0.000000",
  time_namelookup: () => "0.000000",
  time_appconnect: () => "0.000000",
  time_pretransfer: () => "0.000000",
  time_starttransfer: time,
  exitcode: ({ exitCode }) => exitCode,
  errormsg: ({ error }) => error,
  filename_effective: ({ path }) => path ?? "",
};
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "\\": "\\" };

const PLACEHOLDER = /%(header|output|time)?\{([^}]*)\}|%%|\\([nrt\\])/g;

/** Lists the variables in `format` that have no value here. */
export const findUnknownVariables = (format: string): string[] =>
  [...format.matchAll(PLACEHOLDER)]
    .filter(([, type, name]) => (type ? type !== "header" : name !== undefined && !Object.hasOwn(VALUES, name)))
    .map(([text]) => text);

/** Replaces `%{variable}`, `%header{name}`, `%%` and backslash escapes in `format`. Unknown variables are left out. */
export const formatWriteOut = (format: string, transfer: Transfer): string =>
  format.replace(PLACEHOLDER, (_, type: string | undefined, name: string | undefined, letter: string | undefined) => {
    if (letter !== undefined) return ESCAPES[letter];
    if (name === undefined) return "%";
    if (type === "header") return transfer.reply?.header(name.toLowerCase()) ?? "";
    return !type && Object.hasOwn(VALUES, name) ? String(VALUES[name](transfer)) : "";
  });
