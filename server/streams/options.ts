/** Parses the options in the URL of requests for a pod's subresources. */

import type { PodAttachOptions, PodLogOptions } from "../../api/kinds/schema/api/core.v1.js";
import { canonicalTime, TimeError, ZERO_TIME } from "../../api/kinds/time.js";
import { EMPTY_PATH, type FieldError, forbidden, invalid as invalidField } from "../../api/machinery/field.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { badRequest, invalid } from "../errors.js";
import { booleanParameter, integerParameter } from "../transport/query-parameters.js";

/** Parses a time parameter. An empty string is Go's zero time. Source: metav1.Time.UnmarshalQueryParameter. */
function parseTimeParameter(query: URLSearchParams, name: string): string | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  if (text === "" || text === "null") return ZERO_TIME;
  const time = resultOrError(TimeError, () => canonicalTime(text));
  if (time instanceof TimeError) throw badRequest(time.message);
  return time ?? ZERO_TIME;
}

/** Parses and validates PodLogOptions from the URL. Source: ValidatePodLogOptions. */
export function parseLogOptions(query: URLSearchParams, pod: string): PodLogOptions {
  const options: PodLogOptions = {
    container: query.get("container") ?? "",
    follow: booleanParameter(query, "follow") === true,
    previous: booleanParameter(query, "previous") === true,
    sinceSeconds: integerParameter(query, "sinceSeconds"),
    sinceTime: parseTimeParameter(query, "sinceTime"),
    timestamps: booleanParameter(query, "timestamps") === true,
    tailLines: integerParameter(query, "tailLines"),
    limitBytes: integerParameter(query, "limitBytes"),
    insecureSkipTLSVerifyBackend: booleanParameter(query, "insecureSkipTLSVerifyBackend") === true,
  };
  const errors = validateLogOptions(options, query.has("stream"));
  if (errors.length > 0) throw invalid({ group: "", kind: "PodLogOptions" }, pod, errors);
  return options;
}

function validateLogOptions(
  { tailLines, limitBytes, sinceSeconds, sinceTime }: PodLogOptions,
  hasStream: boolean,
): FieldError[] {
  const errors: FieldError[] = [];
  if (tailLines !== undefined && tailLines < 0)
    errors.push(invalidField("tailLines", tailLines, "must be greater than or equal to 0"));
  if (limitBytes !== undefined && limitBytes < 1)
    errors.push(invalidField("limitBytes", limitBytes, "must be greater than 0"));
  if (sinceSeconds !== undefined && sinceTime !== undefined)
    errors.push(forbidden(EMPTY_PATH, "at most one of `sinceTime` or `sinceSeconds` may be specified"));
  else if (sinceSeconds !== undefined && sinceSeconds < 1)
    errors.push(invalidField("sinceSeconds", sinceSeconds, "must be greater than 0"));
  // Selecting only stdout or stderr needs the PodLogsQuerySplitStreams feature gate, which is off by default.
  if (hasStream) errors.push(forbidden("stream", "may not be specified"));
  return errors;
}

type AttachOptions = Required<Omit<PodAttachOptions, "kind" | "apiVersion">>;
type ExecParameters = AttachOptions & { readonly command: readonly string[] };

export const parseAttachOptions = (query: URLSearchParams): AttachOptions => ({
  stdin: booleanParameter(query, "stdin") === true,
  stdout: booleanParameter(query, "stdout") === true,
  stderr: booleanParameter(query, "stderr") === true,
  tty: booleanParameter(query, "tty") === true,
  container: query.get("container") ?? "",
});

export const parseExecOptions = (query: URLSearchParams): ExecParameters => ({
  ...parseAttachOptions(query),
  command: query.getAll("command"),
});

/** Parses the `ports` of PodPortForwardOptions. Source: metav1.Convert_Slice_string_To_Slice_int32. */
export function parsePorts(query: URLSearchParams): number[] {
  return query.getAll("ports").flatMap((text) => text.split(",").map(parsePort));
}

function parsePort(port: string): number {
  const parseError = (reason: string) =>
    badRequest(`cannot convert to []int32: strconv.ParseUint: parsing ${JSON.stringify(port)}: ${reason}`);
  if (!/^\d+$/.test(port)) throw parseError("invalid syntax");
  if (Number(port) > 65_535) throw parseError("value out of range");
  return Number(port);
}
