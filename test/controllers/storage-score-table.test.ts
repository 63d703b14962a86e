import { describe, expect, it } from "vitest";
import type { VolumeListers } from "../../controllers/scheduler/listers.js";
import type { NodeInfo } from "../../controllers/scheduler/node-info.js";
import { scoreStorage } from "../../controllers/scheduler/storage-score.js";
import type { VolumeChoice } from "../../controllers/scheduler/volumes.js";

const claim = (storageClassName: string, storage: string): object => ({
  metadata: {},
  spec: { storageClassName, resources: { requests: { storage } } },
});
const binding = (className: string, storage: string): object => ({
  claim: claim(className, storage),
  volume: { spec: { capacity: { storage: "10Gi" } } },
});
const listers = {
  storageClass: (name: string) => ({ metadata: { name }, provisioner: name }),
  driver: (name: string) => ({ spec: { storageCapacity: name === "ssd" } }),
  capacities: () => [{ nodeTopology: {}, capacity: "20Gi" }],
} as unknown as VolumeListers;

describe("the storage score", () => {
  it.each([
    ["averages over classes", [binding("ssd", "1Gi"), binding("ssd", "3Gi"), binding("nfs", "6Gi")], [], 60],
    ["ignores new volumes if one exists", [binding("ssd", "1Gi")], [claim("ssd", "9Gi")], 90],
    ["shares the capacity among new volumes", [], [claim("ssd", "2Gi"), claim("ssd", "3Gi")], 75],
    ["is 0 without a reported capacity", [], [claim("nfs", "2Gi")], 0],
  ])("%s", (_name, bindings, provisions, expected) => {
    const choice = { bindings, provisions } as unknown as VolumeChoice;
    expect(scoreStorage(choice, { labels: {} } as NodeInfo, listers)).toBe(expected);
  });
});
