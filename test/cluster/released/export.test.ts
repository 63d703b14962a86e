import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { RECORDED_PODS_FILE } from "../../../cluster/manifests/export-folder.js";
import { listUnhealthyPods, startAt } from "./contents.js";
import { unpackSample, unpackState } from "./samples.js";

/** Allows for the fields and list items that a cluster adds, such as its finalizers and a token's volume. */
function containing(value: unknown): unknown {
  if (Array.isArray(value)) return expect.arrayContaining(value.map(containing));
  if (typeof value !== "object" || value === null) return value;
  return expect.objectContaining(
    Object.fromEntries(Object.entries(value).map(([key, item]) => [key, containing(item)])),
  );
}

it.each([
  ["3aa5dea", 42, false],
  ["1.11.0", 43, true],
])("loads an export of %s with all %i objects", async (release, objects, hasRecordedPods) => {
  const from = path.join(await unpackSample(`export-${release}.tar.gz`), "export");
  expect(existsSync(path.join(from, RECORDED_PODS_FILE))).toBe(hasRecordedPods);
  const files = readdirSync(from, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".yaml"));
  expect(files).toHaveLength(objects);

  const cluster = await startAt((await unpackState(release)).record, { from, images: "any" });
  await cluster.time.advance(60_000);
  for (const file of files) {
    const manifest = parse(readFileSync(path.join(from, file), "utf8"));
    const { name, namespace } = manifest.metadata;
    expect
      .soft(await cluster.get(`${path.basename(path.dirname(file))}/${name}`, { namespace }), file)
      .toEqual(containing(manifest));
  }

  const claims = await cluster.list("persistentvolumeclaims");
  expect(claims.filter(({ status }) => status?.phase !== "Bound").map(({ metadata }) => metadata.name)).toEqual([
    "classless",
  ]);
  expect(await cluster.list("persistentvolumes")).toHaveLength(8);
  // The Job has finished, and the quota for one pod is newer than the Deployment.
  expect(await cluster.list("pods", { labels: "job-name=once" })).toEqual([]);
  expect(await cluster.list("pods", { namespace: "limited" })).toHaveLength(2);
  expect(await listUnhealthyPods(cluster)).toEqual([]);
});
