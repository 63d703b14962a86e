/** Puts a write that has found no room down to the claim that holds its path. */
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { claimNameOf } from "../../controllers/volume/api.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import type { InspectedContainer } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { adviseOnFullClaim, describeUsage } from "../storage/full.js";
import { storageOf } from "../storage/record.js";
import type { ExplainedRefusal } from "./explained.js";
import { volumeAt } from "./files.js";

type FailedFileOperation = Extract<RefusalEntry, { kind: "file" | "save" }>;

/** How the servers tell a client that they cannot store its change. */
const NO_ROOM_REPLY = /^MISCONF |No space left on device|^The table '…' is full/;

/** Returns undefined unless a claim's size has refused the write. `effect` says what has failed. */
export function explainFullClaim(
  context: CheckContext,
  writer: InspectedContainer,
  { target: path, capacity, freeBytes }: FailedFileOperation,
  effect: Phrase,
): ExplainedRefusal | undefined {
  const volume = capacity === undefined ? undefined : volumeAt(writer, path);
  const claimName = volume && claimNameOf(writer.pod, volume);
  if (!claimName || capacity === undefined) return undefined;
  const storage = storageOf(context, writer.pod.metadata.namespace, claimName);
  const { usage } = storage;
  if (!usage?.isEnforced) return undefined;

  const { cause, facts, fix } = adviseOnFullClaim(context, storage);
  if (storage.condition === "full") return { cause: say`${cause}, so ${effect}`, facts, fix, isBlocking: true };
  // A program that removes its partial file leaves room behind, and fails again. Only a server reports that room.
  const hasMoreRoom = freeBytes !== undefined && usage.capacityBytes - usage.usedBytes > freeBytes;
  return {
    cause: say`claim ${claimName} had too little room, so ${effect}`,
    facts: [say`the claim now has ${describeUsage(usage)}`, ...facts],
    fix,
    isOver: usage.capacityBytes > capacity || hasMoreRoom,
    isBlocking: true,
  };
}

/** Explains a database's reply with the full claim of that server, if it has recorded one. */
export function explainFullServer(
  context: CheckContext,
  server: InspectedContainer,
  reply: string,
  effect: Phrase,
): ExplainedRefusal | undefined {
  if (!NO_ROOM_REPLY.test(reply)) return undefined;
  const save = context
    .refusals(server.pod.metadata.uid ?? "", server.container.name)
    .find(({ kind }) => kind === "save");
  return save?.kind === "save" ? explainFullClaim(context, server, save, effect) : undefined;
}
