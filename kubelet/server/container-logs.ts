/** Serves `/containerLogs/NAMESPACE/POD/CONTAINER`. Source: pkg/kubelet/server getContainerLogs. */
import type { PodLogOptions } from "../../api/kinds/schema/api/core.v1.js";
import type { LogChunks } from "../logs/index.js";
import type { KubeletHost } from "./host.js";

/** An error that is sent as the HTTP response, with its message as the body. */
export class ContainerLogError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

const INVALID_QUERY_BODY = '{"message": "Unable to decode query."}';
const NUMBER_PARAMETERS = ["tailLines", "limitBytes", "sinceSeconds"] as const;
const BOOLEAN_PARAMETERS = ["follow", "previous", "timestamps"] as const;

function parseNumberParameter(name: string, text: string): number {
  if (!/^-?\d{1,15}$/.test(text)) throw new ContainerLogError(400, INVALID_QUERY_BODY);
  const minimum = name === "tailLines" ? 0 : 1;
  if (Number(text) < minimum) throw new ContainerLogError(422, '{"message": "Invalid request."}');
  return Number(text);
}

const parseBoolean = (text: string): boolean => !["false", "0"].includes(text.toLowerCase());

function parseLogOptions(query: URLSearchParams): PodLogOptions {
  // The `tail` parameter overrides `tailLines`.
  const tail = query.get("tail");
  if (tail) query.delete("tailLines");
  if (tail && tail !== "all") query.set("tailLines", tail);

  const numbers = NUMBER_PARAMETERS.flatMap((name) => {
    const text = query.get(name);
    return text === null ? [] : [[name, parseNumberParameter(name, text)]];
  });
  const flags = BOOLEAN_PARAMETERS.filter((name) => query.has(name)).map((name) => [
    name,
    parseBoolean(query.get(name) ?? ""),
  ]);
  const texts = ["sinceTime", "stream"].filter((name) => query.get(name)).map((name) => [name, query.get(name)]);
  return Object.fromEntries([...numbers, ...flags, ...texts]);
}

/** Opens the requested container log. Throws ContainerLogError for an invalid request. */
export function openContainerLog(
  host: KubeletHost,
  namespace: string,
  name: string,
  container: string,
  query: URLSearchParams,
): Promise<LogChunks> {
  const options = parseLogOptions(query);
  const pod = host.pods.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  if (!pod) throw new ContainerLogError(404, `pod ${JSON.stringify(name)} does not exist`);
  const { initContainers = [], containers = [], ephemeralContainers = [] } = pod.spec ?? {};
  if (![...initContainers, ...containers, ...ephemeralContainers].some((spec) => spec.name === container))
    throw new ContainerLogError(404, `container ${JSON.stringify(container)} not found in pod ${JSON.stringify(name)}`);
  return host.log({ namespace, pod: name, uid: pod.metadata.uid ?? "", container }, options);
}
