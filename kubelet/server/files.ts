import { containerStatusesOf } from "../../client/helpers/pod-util.js";
import type { LogChunks } from "../logs/index.js";
import type { KubeletHost } from "./host.js";

/** A folder, or a function that opens a log file. */
type LogTreeEntry = Folder | (() => LogChunks);
interface Folder extends ReadonlyMap<string, LogTreeEntry> {}

function buildLogTree({ pods, logFile }: KubeletHost): Folder {
  const byPod = new Map<string, Folder>();
  const containers = new Map<string, LogTreeEntry>();
  for (const pod of pods) {
    const { name, namespace, uid = "" } = pod.metadata;
    const podFolder = new Map<string, Folder>();
    for (const { name: container, containerID = "", restartCount: restarts = 0 } of containerStatusesOf(pod)) {
      if (!containerID) continue;
      const file = (): LogChunks => logFile({ uid, container, restartCount: restarts });
      podFolder.set(container, new Map([[`${restarts}.log`, file]]));
      const idWithoutScheme = containerID.replace(/^.*:\/\//, "");
      containers.set(`${name}_${namespace}_${container}-${idWithoutScheme}.log`, file);
    }
    byPod.set(`${namespace}_${name}_${uid}`, podFolder);
  }
  return new Map<string, LogTreeEntry>([
    ["containers", containers],
    ["pods", byPod],
  ]);
}

const isFolder = (entry: LogTreeEntry): entry is Folder => typeof entry !== "function";

/** Renders a folder as an HTML page of links. Source: net/http dirList. */
function renderListing(folder: Folder): string {
  const names = [...folder].map(([name, entry]) => (isFolder(entry) ? `${name}/` : name)).sort();
  const links = names.map((name) => `<a href="${encodeURI(name)}">${name}</a>\n`).join("");
  return `<!doctype html>\n<meta name="viewport" content="width=device-width">\n<pre>\n${links}</pre>\n`;
}

type LogFileResponse =
  { readonly page: string } | { readonly file: LogChunks } | { readonly redirect: string } | undefined;

/** Resolves a log request. `path` is the part of the URL after `/logs/`. */
export function findLog(host: KubeletHost, path: string): LogFileResponse {
  const segments = path.split("/").filter(Boolean);
  let entry: LogTreeEntry | undefined = buildLogTree(host);
  for (const segment of segments) entry = entry && isFolder(entry) ? entry.get(segment) : undefined;
  if (!entry) return undefined;

  // The URL of a folder must end with a slash, and that of a file must not. Redirect any other URL.
  const endsWithSlash = path === "" || path.endsWith("/");
  if (!isFolder(entry)) return endsWithSlash ? { redirect: `../${segments.at(-1)}` } : { file: entry() };
  return endsWithSlash ? { page: renderListing(entry) } : { redirect: `${segments.at(-1)}/` };
}
