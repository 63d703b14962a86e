import { expect, it } from "vitest";
import { assertPodCount } from "../../../testing/check/limits.js";
import { deployment, manifest } from "../../diagnosis/support.js";
import { revision } from "./records.js";

const job = (spec: object) => manifest("batch/v1", "Job", "work", { spec });

it.each([
  ["one Deployment", [deployment({}, {}, 2_000_000_000)], /largest is Deployment shop in app.yaml/],
  ["several workloads", [deployment({}, {}, 3000), job({ parallelism: 3001 })], /6001 pods.*\n.*Job work/],
])("refuses too many pods of %s", (_, objects, message) => {
  expect(() => assertPodCount(revision(...objects).objects)).toThrow(message);
});

it("accepts a Job whose completions limit its pods", () => {
  const { objects } = revision(deployment({}, {}, 4000), job({ parallelism: 9000, completions: 3 }));
  expect(() => assertPodCount(objects)).not.toThrow();
});
