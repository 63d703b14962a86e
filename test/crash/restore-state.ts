/** A state with objects and files that all hold one word, so that a mix of two states shows. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Cluster } from "../../cluster/index.js";

export const CONFIG_MAPS = { group: "", version: "v1", resource: "configmaps" };
export const OPTIONS = { nodes: 1, environment: "none", dnsPort: false } as const;
export const FOLDERS = ["nodes/node-0/data", "volumes/pvc-00000000-0000-4000-8000-000000000000"];
/** More than the store puts into one commit if they are written one by one. */
export const OBJECTS = 520;
export const FILES = 50;

export async function writeState(cluster: Cluster, state: string, word: string): Promise<void> {
  const configMaps = cluster.client.resource(CONFIG_MAPS);
  await Promise.all(
    Array.from({ length: OBJECTS }, (_, i) =>
      configMaps.create("default", { metadata: { name: `${word}-${i}` }, data: { word } }),
    ),
  );
  for (const folder of FOLDERS) {
    mkdirSync(path.join(state, folder), { recursive: true });
    for (let i = 0; i < FILES; i++) writeFileSync(path.join(state, folder, String(i)), word);
  }
}

/** How many objects and files hold each word. */
export async function readState(cluster: Cluster, state: string): Promise<Record<string, number>> {
  const { items } = await cluster.client.resource(CONFIG_MAPS).list("default");
  const files = FOLDERS.flatMap((folder) =>
    readdirSync(path.join(state, folder)).map((name) => path.join(state, folder, name)),
  );
  const words = items.flatMap(({ data }) => (data as { word?: string }).word ?? []).map((word) => `${word} objects`);
  const counts: Record<string, number> = {};
  for (const word of [...words, ...files.map((file) => `${readFileSync(file, "utf8")} files`)])
    counts[word] = (counts[word] ?? 0) + 1;
  return counts;
}
