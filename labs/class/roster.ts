/**
 * The class settings that persist across restarts, so that links and kubeconfigs stay valid. Each cluster's own
 * credentials are in its folder.
 */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { parseJsonRecord } from "../../host/files/json-record.js";
import { ignoreMissing } from "../../host/files/missing.js";
import { UserError } from "../../host/user-error.js";
import type { Withholding } from "../../ui/protocol/class.js";
import type { KnownLearner } from "./names.js";

export interface Roster extends Withholding {
  /** The teacher's token, which opens the board that shows all learners' progress. */
  readonly token: string;
  /** The port of the class's web UI. */
  readonly port: number;
  readonly lab: string;
  /** The values of `--lab` and `--withhold` that have taken effect since the last `--again`. */
  readonly request?: { readonly lab?: string; readonly withhold?: boolean };
  /** The class's list of labs, with absolute paths. Default: the built-in labs. */
  readonly labs?: readonly string[];
  /**
   * The number of times that the class has changed or restarted its lab. A learner's cluster from an earlier round is
   * emptied. Default: 0.
   */
  readonly round?: number;
  /** Whether learners may start other labs themselves. */
  readonly isSelfPaced?: boolean;
  /** The bytes that the pods of each learner may store, if the teacher has chosen a limit. */
  readonly diskLimit?: number;
  /** The learners of the previous run. */
  readonly names: readonly string[];
  /** Their student numbers, if the class list has any. */
  readonly studentIds?: readonly string[];
  /** The cluster ports of all learners that the class has ever had, the most recent last. */
  readonly ports: readonly (KnownLearner & { readonly port: number })[];
}

const fileOf = (folder: string): string => path.join(folder, "class.json");

/** Reads the saved roster. Returns undefined for a new class. */
export async function readRoster(folder: string): Promise<Roster | undefined> {
  const file = fileOf(folder);
  const text = await readFile(file, "utf8").catch(ignoreMissing);
  if (text === undefined) return undefined;
  const roster = parseJsonRecord<Roster>(text) ?? {};
  const { token, lab, names, ports, round = 0 } = roster;
  const isComplete = typeof token === "string" && typeof lab === "string" && [names, ports].every(Array.isArray);
  if (isComplete && Number.isInteger(round)) return roster as Roster;
  throw new UserError(
    `${file} is damaged. Delete it, and start the class with its names, its current --lab and any --withhold: learners keep their work, but get new links and kubeconfigs`,
  );
}

export const writeRoster = (folder: string, roster: Roster): Promise<void> =>
  writeFileAtomic(fileOf(folder), `${JSON.stringify(roster, undefined, 2)}\n`);
