import { describe, expect, it } from "vitest";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../client/api.js";
import { findBestMatch, findMismatches } from "../../../controllers/volume/match.js";

const CLAIM: PersistentVolumeClaim = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { namespace: "store", name: "data", uid: "1" },
  spec: {
    storageClassName: "manual",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
    selector: { matchLabels: { tier: "gold" } },
  },
};

const VARIATIONS: PersistentVolume["spec"][] = [
  { storageClassName: "other" },
  { accessModes: ["ReadWriteMany"] },
  { capacity: { storage: "1Mi" } },
  { volumeMode: "Block" },
  { volumeAttributesClassName: "fast" },
  { claimRef: { namespace: "store", name: "data" } },
  { claimRef: { namespace: "store", name: "data", uid: "2" } },
];

describe("findMismatches", () => {
  it.each(["gold", "iron"])("finds none exactly if the binder takes a volume labelled %s", (tier) => {
    for (let choice = 0; choice < 2 ** VARIATIONS.length; choice++) {
      const matching = { storageClassName: "manual", accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" } };
      const volume: PersistentVolume = {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: "disk", labels: { tier } },
        spec: Object.assign(matching, ...VARIATIONS.filter((_, i) => choice & (1 << i))),
        status: { phase: "Available" },
      };
      const isTaken = findBestMatch(CLAIM, [volume], false) !== undefined;
      expect(findMismatches(CLAIM, volume).length === 0, JSON.stringify(volume.spec)).toBe(isTaken);
    }
  });
});
