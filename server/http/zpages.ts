/**
 * Serves `/statusz` and `/flagz` as text, or as an object if the Accept header names its kind. Source: apiserver
 * pkg/server/statusz and pkg/server/flagz.
 */
import { notAcceptable } from "../errors.js";
import { formatTimestamp } from "../objects/timestamp.js";
import { parseAccept } from "./accept.js";
import type { MediaType } from "./negotiate.js";
import type { NonResourceRequest } from "./non-resource-request.js";
import { sendValue } from "./respond.js";

const OBJECT_MEDIA_TYPES: readonly MediaType[] = ["application/json", "application/yaml"];
const TEXT_MEDIA_TYPE = "text/plain";

/** The data about one server. */
interface ZPagesOptions {
  readonly now: () => number;
  /** The server's start time, in milliseconds since the epoch. */
  readonly startedAt: number;
  readonly goVersion: string;
  /** The Kubernetes version, such as `1.36.3`. */
  readonly version: string;
  /** All paths in the list at `/`. */
  readonly paths: () => readonly string[];
  /** Returns the flags that would make a real kube-apiserver behave like this server. */
  readonly flags: () => Readonly<Record<string, string>>;
}

type ZPagesFormat = { readonly mediaType: MediaType; readonly version: string } | "text";

function matchesMediaRange(range: { readonly type: string; readonly subtype: string }, mediaType: string): boolean {
  const [type, subtype] = mediaType.split("/");
  return (range.type === "*" || range.type === type) && (range.subtype === "*" || range.subtype === subtype);
}

/**
 * Negotiates the format. JSON and YAML require a kind in the Accept header, and plain text forbids one. Source:
 * negotiation.NegotiateMediaTypeOptions with StatuszEndpointRestrictions.
 */
function negotiateFormat(accept: string | undefined, kind: string): ZPagesFormat {
  if (!accept?.trim()) return "text";
  for (const range of parseAccept(accept)) {
    const { as: requestedKind, g: group, v: version = "" } = range.params;
    if (requestedKind === undefined && matchesMediaRange(range, TEXT_MEDIA_TYPE)) return "text";

    const namesKind = requestedKind === kind && group === "config.k8s.io" && ["v1alpha1", "v1beta1"].includes(version);
    const mediaType = OBJECT_MEDIA_TYPES.find((candidate) => matchesMediaRange(range, candidate));
    if (namesKind && mediaType) return { mediaType, version };
  }
  throw notAcceptable([...OBJECT_MEDIA_TYPES, TEXT_MEDIA_TYPE]);
}

/** Successive responses use different separators, to discourage programs from parsing the text. */
const DELIMITERS = [":", ": ", "=", " "];

/** Top-level paths that the page does not list. */
const UNLISTED_PATHS = new Set(["apis", "api", "openid", "openapi", ".well-known"]);

export class ZPages {
  private pageCount = 0;

  constructor(private readonly options: ZPagesOptions) {}

  async serveStatusz(call: NonResourceRequest): Promise<void> {
    const { now, startedAt, goVersion, version, paths } = this.options;
    const firstSegments = new Set(paths().map((path) => path.split("/")[1]));
    const pages = [...firstSegments]
      .filter((segment) => segment && !UNLISTED_PATHS.has(segment))
      .map((segment) => `/${segment}`);
    const uptimeSeconds = Math.max(0, Math.floor((now() - startedAt) / 1000));
    const fields = {
      startTime: formatTimestamp(startedAt),
      uptimeSeconds,
      goVersion,
      binaryVersion: version,
      emulationVersion: version.split(".").slice(0, 2).join("."),
      paths: pages.sort(),
    };
    return this.send(call, "Statusz", fields, (delimiter) =>
      [
        "",
        `Started${delimiter} ${unixDate(startedAt)}`,
        `Up${delimiter} ${uptime(uptimeSeconds)}`,
        `Go version${delimiter} ${goVersion}`,
        `Binary version${delimiter} ${version}`,
        `Emulation version${delimiter} ${fields.emulationVersion}`,
        `Paths${delimiter} ${fields.paths.join(" ")}`,
      ].join("\n"),
    );
  }

  async serveFlagz(call: NonResourceRequest): Promise<void> {
    const flags = this.options.flags();
    return this.send(call, "Flagz", { flags }, (delimiter) =>
      Object.entries(flags)
        .map(([name, value]) => `${name}${delimiter}${value}`)
        .join("\n"),
    );
  }

  private async send(
    { request, reply }: NonResourceRequest,
    kind: "Statusz" | "Flagz",
    fields: object,
    text: (delimiter: string) => string,
  ): Promise<void> {
    const format = negotiateFormat(request.headers.accept, kind);
    const page = kind.toLowerCase();
    if (format === "text") {
      const head = `\napiserver ${page}\nWarning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.\n`;
      const delimiter = DELIMITERS[this.pageCount % DELIMITERS.length];
      this.pageCount++;
      reply.header("content-type", "text/plain; charset=utf-8").send(`${head}${text(delimiter)}\n`);
      return;
    }

    const { mediaType, version } = format;
    if (version === "v1alpha1")
      reply.header(
        "warning",
        `299 - "This version of the ${page} endpoint is deprecated. Please use a newer version."`,
      );
    const value = { kind, apiVersion: `config.k8s.io/${version}`, metadata: { name: "apiserver" }, ...fields };
    return sendValue(reply, value, { mediaType, parameters: `;g=config.k8s.io;v=${version};as=${kind}` });
  }
}

const pad2 = (n: number): string => String(n).padStart(2, "0");
const uptime = (s: number): string =>
  `${Math.floor(s / 3600)} hr ${pad2(Math.floor(s / 60) % 60)} min ${pad2(s % 60)} sec`;

/** Source: Go's time.UnixDate, in UTC: `Fri Dec 18 16:45:25 UTC 2026`. */
function unixDate(ms: number): string {
  const [day = "", date = "", month = "", year = "", time = ""] = new Date(ms)
    .toUTCString()
    .replace(",", "")
    .split(" ");
  return `${day} ${month} ${date.replace(/^0/, " ")} ${time} UTC ${year}`;
}
