import { describe, expect, it } from "vitest";
import { pod } from "../../../../api/kinds/core/pod/index.js";
import { internalEqual } from "../../../../api/kinds/core/pod/internal.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { PodEnvironment } from "../../../../kubelet/launch-config/pod-environment.js";
import { takeStartSnapshot } from "../../../../kubelet/launch-config/start.js";
import { encodeMessage } from "../../../../server/codec/protobuf/members.js";
import { validateCreate } from "../../../../server/pipeline/write/strategy.js";
import type { Fixture } from "../../../support/fixture.js";
import { countReads, readGrowthFactor } from "../../../support/reads.js";
import { defaultedObject } from "../support.js";

const MANY = 1000;
const list = <T>(count: number, item: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => item(i));
const volumes = (count: number) => list(count, (i) => ({ name: `v${i}`, emptyDir: {} }));
const withVolumes = (count = MANY): Fixture =>
  defaultedObject(pod, { spec: { containers: [{ name: "a", image: "a" }], volumes: volumes(count) } });

describe("processing a pod with long lists", () => {
  it("reads few properties per volume when encoding and comparing", () => {
    const [first, other] = [withVolumes(), withVolumes()];
    const each = (use: (object: Fixture) => unknown): number => Math.round(countReads(first, use) / MANY);
    expect(each((object) => encodeMessage(pod.schema.name, object))).toBeLessThan(20);
    expect(each((object) => internalEqual("PodSpec", object.spec, other.spec))).toBeLessThan(10);
  });

  it("reads few properties per container when validating", () => {
    const object = defaultedObject(pod, { spec: { containers: list(MANY, (i) => ({ name: `c${i}`, image: "a" })) } });
    const reads = countReads(object, (given) => [validateCreate(pod, given, DEFAULT_RELEASE), pod.warnings?.(given)]);
    expect(Math.round(reads / MANY)).toBeLessThan(60);
  });

  it("matches mounts to volumes in linear time", () => {
    const around = { services: () => [], configObject: () => undefined } as unknown as PodEnvironment;
    const make = (count: number) => ({
      metadata: {},
      spec: {
        volumes: volumes(count),
        containers: [{ name: "a", volumeMounts: list(count, (i) => ({ name: `v${i}`, mountPath: `/${i}` })) }],
      },
    });
    expect(
      readGrowthFactor(make, (object) => takeStartSnapshot(object, object.spec.containers[0], around)),
    ).toBeLessThan(5);
  });
});
