/** Talks to the members of etcd.yaml. Commands go through the kubelet, so they also reach a partitioned pod. */
import type { Cluster } from "mockube";
import { vi } from "vitest";

export const MEMBERS = ["pod/etcd-0", "pod/etcd-1", "pod/etcd-2"];

/** Runs etcdctl against the member in this pod, and returns its output. It fails after five seconds without an answer. */
export async function etcdctl(cluster: Cluster, pod: string, ...args: string[]): Promise<string> {
  const { stdout, stderr, code } = await cluster.exec(pod, ["etcdctl", ...args]);
  if (code !== 0) throw new Error(`etcdctl failed in ${pod}: ${stderr}`);
  return stdout.trim();
}

export const read = (cluster: Cluster, pod: string, key: string): Promise<string> =>
  etcdctl(cluster, pod, "get", key, "--print-value-only");

export async function isLeader(cluster: Cluster, pod: string): Promise<boolean> {
  const [{ Status }] = JSON.parse(await etcdctl(cluster, pod, "endpoint", "status", "--write-out=json"));
  return Status.leader === Status.header.member_id;
}

/** Waits until one of these pods is the leader. */
export function waitForLeader(cluster: Cluster, pods = MEMBERS): Promise<{ leader: string; followers: string[] }> {
  return vi.waitFor(
    async () => {
      for (const pod of pods)
        if (await isLeader(cluster, pod)) return { leader: pod, followers: pods.filter((other) => other !== pod) };
      throw new Error(`none of ${pods.join(", ")} is the leader`);
    },
    { timeout: 60_000, interval: 250 },
  );
}
