import { describe, expect, it } from "vitest";
import type { PersistentVolume } from "../../../client/api.js";
import { findDriverModel } from "../../../controllers/volume/driver/models.js";
import type { PathReport } from "../../../testing/check/record.js";
import { listOtherValues } from "../../../testing/check/recording/release.js";
import { adaptToRecording, listPrivateValues, withoutRecordedValues } from "../../../testing/check/recording/report.js";
import { adaptSurrounding } from "../../../testing/check/recording/stand-ins.js";
import type { RecordedState } from "../../../testing/check/recording/state.js";
import { deployment, manifest } from "../../diagnosis/support.js";

describe("adaptSurrounding", () => {
  it.for([
    { source: { csi: { driver: "ebs.csi.aws.com", volumeHandle: "vol-1" } }, isAttached: true },
    { source: { csi: { driver: "disk.example.com", volumeHandle: "1" } }, isAttached: false },
    { source: { local: { path: "/data" } }, isAttached: false },
  ])("gives a volume of $source a driver that attaches: $isAttached", ({ source, isAttached }) => {
    const volume = manifest("v1", "PersistentVolume", "data", { spec: source });
    const { spec } = adaptSurrounding({ object: volume, source: "" }).object as PersistentVolume;
    expect(findDriverModel(spec.csi?.driver)?.requiresAttach).toBe(isAttached);
  });
});

describe("listOtherValues", () => {
  it.for([
    { name: "no values", recorded: {}, given: { a: 1 }, others: [] },
    { name: "equal values", recorded: { a: { b: [1] } }, given: { a: { b: [1], c: 2 } }, others: [] },
    { name: "a changed value", recorded: { a: { b: 1, c: 2 } }, given: { a: { b: 2, c: 2 } }, others: ["a.b"] },
    { name: "a value that is left out", recorded: { a: { b: false } }, given: {}, others: ["a.b"] },
    { name: "a null, which Helm drops", recorded: { a: null }, given: {}, others: [] },
  ])("compares $name", ({ recorded, given, others }) => {
    expect(listOtherValues(recorded, given)).toEqual(others);
  });
});

const object = { kind: "Deployment", name: "shop" };

const reportWith = (text: string): PathReport => ({
  path: "chart",
  verdict: "none",
  reason: text,
  steps: [],
  objects: 1,
  workloads: 1,
  needs: [],
  allowedRemovals: [],
  notChecked: [{ what: text, file: "test.yaml" }],
  changes: [{ ...object, fate: "changed", images: [{ container: "main", from: text, to: "shop:2" }] }],
  findings: [
    {
      severity: "error",
      code: "NotReady",
      object,
      file: "all.yaml",
      field: "",
      message: text,
      fix: text,
      steps: [{ text, command: text }],
      log: [text],
    },
  ],
});

describe("adaptToRecording", () => {
  const current = { namespace: "default", objects: [{ object: deployment({ image: "nginx:1.27" }), file: "" }] };
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, data: { pin: btoa("4711") } };
  const values = [{ token: "sesame-seed", tags: ["r47"], image: "nginx:1.27", name: "login", replicas: 3 }];
  const privateValues = listPrivateValues(values, [{ object: secret, source: "" }], current);
  const old = { ...current, recording: { privateValues } as RecordedState };

  it.for([
    { text: "token sesame-seed", masked: "token ***" },
    { text: `data ${btoa("sesame-seed")}`, masked: "data ***" },
    { text: "shop:r47, pin 4711", masked: "shop:***, pin ***" },
    { text: "3 pods of nginx:1.27 read login at 147110", masked: "3 pods of nginx:1.27 read login at 147110" },
  ])("turns $text into $masked", ({ text, masked }) => {
    expect(adaptToRecording(reportWith(text), { old })).toEqual(reportWith(masked));
  });
});

describe("withoutRecordedValues", () => {
  it("keeps no text that could quote an object", () => {
    const published = withoutRecordedValues(reportWith("oolong"));
    expect(JSON.stringify(published)).not.toContain("oolong");
    expect(published.findings).toMatchObject([{ code: "NotReady", object, message: "A rollout or Job is unfinished" }]);
  });
});
