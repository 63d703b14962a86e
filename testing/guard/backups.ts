/**
 * Saves the old content of a kubeconfig whose entries a run has replaced with its temporary cluster. A script that
 * merges `$KUBECONFIG` into `~/.kube/config` does that, although it keeps the entries without mockube.
 */
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { decodeText, escapeControlCharacters } from "../../api/kinds/text.js";
import { kubeconfigFiles } from "../../client/kubeconfig/locations.js";
import { readGuardFolder } from "./environment.js";
import { serversIn, serversInText } from "./own-clusters.js";
import { readSmallBytes } from "./small-file.js";

export interface KubeconfigWatch {
  /** Takes in the entries that the user has added since the run began. */
  refresh(): void;
  /** Saves the old content of the files that are replaced now, and says so on standard error. */
  saveReplaced(): void;
}

interface ServerChanges {
  /** The URLs of the servers that the file no longer has. */
  readonly lost: readonly string[];
  readonly hasGainedTemporary: boolean;
}

function compareServers(before: Buffer, after: Buffer, runsServers: ReadonlyMap<string, string>): ServerChanges {
  const text = decodeText(after);
  const oldServers = new Map(serversInText(decodeText(before)));
  const newServers = new Map(serversInText(text));
  // The addresses of forks are not known here, but their entries are named mockube.
  const isTemporary = (address: string): boolean =>
    runsServers.has(address) || (address.startsWith("127.0.0.1:") && text.includes("mockube"));
  return {
    lost: [...oldServers].filter(([address]) => !newServers.has(address)).map(([, url]) => url),
    hasGainedTemporary: [...newServers.keys()].some((address) => !oldServers.has(address) && isTemporary(address)),
  };
}

const CURRENT_CONTEXT = /\bcurrent-context["']?[ \t]*:[ \t]*["']?([^\s"',}]+)/;

const currentContextIn = (content: Buffer): string | undefined => CURRENT_CONTEXT.exec(decodeText(content))?.[1];

/** A merge that keeps the user's entries still leaves kubectl on a cluster that is about to end. */
function listLostContext(before: Buffer, after: Buffer, runsContext: string | undefined): string[] {
  const old = currentContextIn(before);
  const isReplaced = old && runsContext && old !== runsContext && currentContextIn(after) === runsContext;
  return isReplaced ? [`the current context ${old}`] : [];
}

/** Returns a sentence with the outcome. */
function saveBeside(file: string, content: Buffer): string {
  const time = new Date().toISOString().replace(/[-:]|\..*/g, "");
  const copy = `${file}.before-mockube-${time}-${randomUUID().slice(0, 8)}`;
  try {
    writeFileSync(copy, content, { flag: "wx", mode: 0o600, flush: true });
    return `Its old content is in ${copy}`;
  } catch (error) {
    return `Its old content could not be saved: ${(error as Error).message}`;
  }
}

/** `kubeconfig` names the run's cluster, if it has only one. A run around this one, which `env` names, saves its own files. */
export function watchKubeconfigs(
  files: readonly string[],
  env: NodeJS.ProcessEnv,
  kubeconfig?: string,
): KubeconfigWatch {
  const ofOuterRun = readGuardFolder(env.MOCKUBE_GUARD_FOLDER)?.own.files ?? [];
  const watched = files.filter((file) => !ofOuterRun.includes(file));
  const contents = new Map(watched.map((file) => [file, readSmallBytes(file)]));
  const runsServers = new Map(kubeconfigFiles(kubeconfig).flatMap(serversIn));
  const runsContext = kubeconfigFiles(kubeconfig).map(readSmallBytes).map(currentContextIn).find(Boolean);

  function listChanged() {
    return [...contents]
      .map(([file, before]) => ({ file, before, now: readSmallBytes(file) }))
      .filter(({ before, now }) => !now.equals(before))
      .map((change) => ({ ...change, ...compareServers(change.before, change.now, runsServers) }));
  }

  return {
    refresh() {
      // Any other change may be the first step of a replacement.
      for (const { file, now, lost, hasGainedTemporary } of listChanged())
        if (lost.length === 0 && !hasGainedTemporary) contents.set(file, now);
    },
    saveReplaced() {
      for (const { file, before, now, lost, hasGainedTemporary } of listChanged()) {
        const replaced = lost.length > 0 ? lost : listLostContext(before, now, runsContext);
        if (replaced.length === 0 || !hasGainedTemporary) continue;
        contents.delete(file);
        const fact = `during this run, a temporary cluster has replaced ${replaced.join(", ")} in your kubeconfig, ${file}`;
        const outcome = saveBeside(file, before);
        process.stderr.write(`mockube: ${escapeControlCharacters(`${fact}. ${outcome}`)}\n`);
      }
    },
  };
}
