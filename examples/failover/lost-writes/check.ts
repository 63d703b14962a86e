/** Writes to every member of a database during faults, and then looks for each acknowledged write on each member. */
import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import type { Cluster } from "mockube";
import { vi } from "vitest";
import { FAULTS, type Step } from "./faults.js";
import type { Member } from "./members.js";

export interface Write {
  readonly key: string;
  /** The pod that acknowledged it. */
  readonly pod: string;
}

/** A container that is killed repeatedly waits up to five minutes for its restart. */
export const RECOVERY = { timeout: 360_000, interval: 250 };
const WRITE_INTERVAL_MS = 20;
const WRITES_PER_PHASE = 50;

export async function findLostWrites(
  cluster: Cluster,
  members: Member[],
  steps: Step[],
): Promise<{ acknowledged: Write[]; lost: Write[] }> {
  const acknowledged: Write[] = [];
  const load = new AbortController();
  const writers = members.map((member) => keepWriting(member, acknowledged, load.signal));
  try {
    await waitForWrites(members, acknowledged);
    for (const step of steps) await runStep(cluster, members, step, acknowledged);
  } finally {
    load.abort();
    await Promise.all(writers);
  }

  await waitForReplication(members);
  const copies = await vi.waitFor(
    () => Promise.all(members.map(async (member) => new Set(await member.keys()))),
    RECOVERY,
  );
  const lost = acknowledged.filter(({ key }) => copies.some((copy) => !copy.has(key)));
  console.log(`${lost.length} of ${acknowledged.length} acknowledged writes were lost`);
  return { acknowledged, lost };
}

async function keepWriting(member: Member, acknowledged: Write[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const key = randomUUID();
    try {
      await member.write(key);
      acknowledged.push({ key, pod: member.pod });
    } catch {
      // A write that failed or timed out may be stored or not. Both are correct.
    }
    await setTimeout(WRITE_INTERVAL_MS);
  }
}

async function runStep(cluster: Cluster, members: Member[], step: Step, acknowledged: Write[]): Promise<void> {
  const leader = await waitForLeader(members);
  const [follower] = members.filter((member) => member !== leader);
  const victim = step.target === "leader" ? leader : follower;
  const others = members.filter((member) => member !== victim);
  const peers = others.map(({ pod }) => pod);
  console.log(`${step.fault}: ${step.target} ${victim.pod}`);

  const fault = await FAULTS[step.fault](cluster, victim.pod, peers);
  // A killed leader may restart in time to win the election. The other faults last until they have forced a failover.
  if (step.fault !== "kill") await waitForLeader(others);
  await waitForWrites(others, acknowledged);
  await fault.end();
  await waitForReplication(members);
}

/** Waits until these members have acknowledged more writes. */
async function waitForWrites(members: Member[], acknowledged: Write[]): Promise<void> {
  const start = acknowledged.length;
  const pods = members.map(({ pod }) => pod);
  await vi.waitFor(() => {
    const count = acknowledged.slice(start).filter(({ pod }) => pods.includes(pod)).length;
    if (count < WRITES_PER_PHASE) throw new Error(`${pods.join(", ")} acknowledged only ${count} writes`);
  }, RECOVERY);
}

/** Waits until all of these members answer, and exactly one claims to be the leader. */
function waitForLeader(members: Member[]): Promise<Member> {
  return vi.waitFor(async () => {
    const claims = await Promise.all(members.map((member) => member.isLeader()));
    const leaders = members.filter((_, index) => claims[index]);
    if (leaders.length !== 1) throw new Error(`there are ${leaders.length} leaders`);
    return leaders[0];
  }, RECOVERY);
}

/** Writes are replicated in order, so once a member has a new one, an earlier one that it lacks is lost and not late. */
async function waitForReplication(members: Member[]): Promise<void> {
  const marker = randomUUID();
  await vi.waitFor(async () => {
    const leader = await waitForLeader(members);
    await leader.write(marker);
    for (const member of members)
      if (!(await member.keys()).includes(marker)) throw new Error(`${member.pod} has not caught up`);
  }, RECOVERY);
}
