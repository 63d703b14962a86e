import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PersistentVolumeClaim } from "../../../client/api.js";
import { createClient } from "../../../client/index.js";
import type { VolumeDriver } from "../../../controllers/volume/driver/driver.js";
import { DriverError, type GrpcCode } from "../../../controllers/volume/driver/errors.js";
import { RETRY_MAX_MS } from "../../../controllers/volume/expansion/slow-set.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { planModify } from "../../../controllers/volume/modify/plan.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

interface State {
  wants?: string;
  has?: string;
  status?: string;
  target?: string;
  modifying?: boolean;
  phase?: string;
}
const asClaim = ({ wants, has, status, target, modifying, phase = "Bound" }: State): PersistentVolumeClaim => ({
  metadata: { name: "c" },
  spec: { ...(wants !== undefined && { volumeAttributesClassName: wants }) },
  status: {
    phase,
    ...(has && { currentVolumeAttributesClassName: has }),
    ...(status && { modifyVolumeStatus: { status, ...(target && { targetVolumeAttributesClassName: target }) } }),
    ...(modifying && { conditions: [{ type: "ModifyingVolume", status: "True" }] }),
  },
});

describe("VolumeAttributesClass modification planning", () => {
  it.each<[string, State, { uncertain?: boolean; isRetryDelayed?: boolean }, object]>([
    ["does nothing when the requested class is current", { wants: "gold", has: "gold" }, {}, { do: "nothing" }],
    ["does nothing without a class", {}, {}, { do: "nothing" }],
    ["does nothing for an unbound claim", { wants: "gold", phase: "Pending" }, {}, { do: "nothing" }],
    ["starts when the class changes", { wants: "gold", has: "silver" }, {}, { do: "begin", target: "gold" }],
    ["starts when a class is first set", { wants: "gold" }, {}, { do: "begin", target: "gold" }],
    ["retries a Pending modification", { wants: "gold", status: "Pending" }, {}, { do: "begin", target: "gold" }],
    [
      "continues with the old target while its outcome is uncertain",
      { wants: "gold", status: "InProgress", target: "silver" },
      { uncertain: true },
      { do: "go-on", target: "silver" },
    ],
    [
      "switches to the new target after a final error",
      { wants: "gold", status: "InProgress", target: "silver" },
      {},
      { do: "begin", target: "gold" },
    ],
    [
      "backs off from an infeasible target",
      { wants: "gold", status: "Infeasible", target: "gold" },
      { isRetryDelayed: true },
      { do: "wait" },
    ],
    [
      "starts a new target after an infeasible one",
      { wants: "gold", status: "Infeasible", target: "silver" },
      { isRetryDelayed: true },
      { do: "begin", target: "gold" },
    ],
    [
      "rolls back when an infeasible class is unset",
      { status: "Infeasible", target: "gold", modifying: true },
      {},
      { do: "roll-back" },
    ],
    ["does nothing after the rollback", { status: "Infeasible", target: "gold" }, {}, { do: "nothing" }],
    [
      "continues a running modification when the class is unset",
      { status: "InProgress", target: "gold", modifying: true },
      {},
      { do: "go-on", target: "gold" },
    ],
  ])("%s", (_, state, memory, expected) =>
    expect(planModify(asClaim(state), { uncertain: false, isRetryDelayed: false, ...memory })).toEqual(expected),
  );
});

describe("VolumeAttributesClass modification", () => {
  let cluster: ControllerHarness;
  let answer: GrpcCode | undefined;
  const asked: object[] = [];
  const driver: VolumeDriver = {
    name: "d.example.com",
    podName: "d-0",
    isCsi: true,
    async provision({ name, mutableParameters }) {
      if (mutableParameters) asked.push({ new: mutableParameters });
      return { source: { csi: { driver: "d.example.com", volumeHandle: name } }, capacity: "1Gi" };
    },
    delete: async () => {},
    async modify(_, parameters) {
      asked.push(parameters);
      if (answer) throw new DriverError(answer, "no");
    },
  };
  beforeEach(async () => {
    asked.length = 0;
    answer = undefined;
    const plain: VolumeDriver = { ...driver, name: "plain.example.com", modify: undefined };
    const drivers = (name: string | undefined) => [driver, plain].find((candidate) => candidate.name === name);
    cluster = await startControllers(createVolumeController({ volumesDir: "/nowhere", drivers }));
    await cluster.create("storageclasses/s", { provisioner: "d.example.com" });
    await cluster.create("storageclasses/plain", { provisioner: "plain.example.com" });
    for (const [name, iops] of Object.entries({ silver: "100", gold: "900" })) await attributes(name, { iops });
  });
  afterEach(() => cluster.stop());
  const attributes = async (name: string, parameters: object, driverName = "d.example.com"): Promise<void> => {
    await cluster.create(`volumeattributesclasses/${name}`, { driverName, parameters });
    await cluster.settle();
  };
  const make = async (volumeAttributesClassName?: string, storageClassName = "s"): Promise<void> => {
    await cluster.create("persistentvolumeclaims/c", {
      spec: {
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
        storageClassName,
        ...(volumeAttributesClassName && { volumeAttributesClassName }),
      },
    });
    await cluster.settle();
  };
  const name = async (volumeAttributesClassName: string | null): Promise<void> => {
    await cluster.patch("persistentvolumeclaims/c", { spec: { volumeAttributesClassName } });
    await cluster.settle();
  };
  const later = async (ms: number): Promise<void> => {
    await cluster.clock.advance(ms);
    await cluster.settle();
  };
  const status = () => cluster.get("persistentvolumeclaims/c").status;
  const volumeClass = () =>
    cluster.get(`persistentvolumes/${cluster.get("persistentvolumeclaims/c").spec.volumeName}`).spec
      .volumeAttributesClassName;
  const events = async (): Promise<string[]> => {
    const { items } = await createClient(cluster.services)
      .resource<Fixture>({ group: "", version: "v1", resource: "events" })
      .list("default");
    return items
      .filter((e) => /Modify|ProvisioningFailed/.test(e.reason))
      .map((e) => `${e.type} ${e.source.component}: ${e.reason}: ${e.message}`);
  };

  it("provisions a volume with one class and modifies it to another", async () => {
    await make("silver");
    expect(status()).toMatchObject({ phase: "Bound", currentVolumeAttributesClassName: "silver" });
    expect(await events()).toEqual([]);
    await name("gold");
    expect(asked).toEqual([{ new: { iops: "100" } }, { iops: "900" }]);
    expect(status()).toMatchObject({ currentVolumeAttributesClassName: "gold" });
    expect(status()).not.toHaveProperty("modifyVolumeStatus");
    expect(status()).not.toHaveProperty("conditions");
    expect(volumeClass()).toBe("gold");
    expect(await events()).toEqual([
      "Normal external-resizer d.example.com: VolumeModify: external resizer is modifying volume c with vac gold",
      "Normal external-resizer d.example.com: VolumeModifySuccessful: external resizer modified volume c with vac gold successfully",
    ]);
  });

  it("stays Pending until the class exists", async () => {
    await make();
    await name("late");
    expect(status().modifyVolumeStatus).toEqual({ status: "Pending" });
    expect(status()).not.toHaveProperty("conditions");
    expect(await events()).toEqual([
      'Warning external-resizer d.example.com: VolumeModifyFailed: VAC "late" does not exist.',
    ]);
    await attributes("late", { iops: "5" });
    expect(status().currentVolumeAttributesClassName).toBe("late");
  });

  it("reports an infeasible change, retries after five minutes, and cancels when the class is unset", async () => {
    await make();
    answer = "InvalidArgument";
    await name("gold");
    const at = "2026-01-02T03:04:05Z";
    expect(status().modifyVolumeStatus).toEqual({ targetVolumeAttributesClassName: "gold", status: "Infeasible" });
    const times = { lastProbeTime: at, lastTransitionTime: at };
    expect(status().conditions).toEqual([
      {
        type: "ModifyingVolume",
        status: "True",
        ...times,
        message: 'Modifying volume to "gold" failed. Waiting for retry.',
      },
      { type: "ModifyVolumeError", status: "True", ...times, reason: "InvalidArgument", message: "no" },
    ]);
    expect((await events()).at(-1)).toBe(
      "Warning external-resizer d.example.com: VolumeModifyFailed: rpc error: code = InvalidArgument desc = no",
    );
    await later(RETRY_MAX_MS / 2);
    expect(asked).toHaveLength(1);
    await later(RETRY_MAX_MS / 2);
    expect(asked).toHaveLength(2);
    await name(null);
    expect(status().conditions.map((c: { type: string }) => c.type)).toEqual(["ModifyVolumeError"]);
    expect((await events()).at(-1)).toBe(
      "Normal external-resizer d.example.com: VolumeModifyCanceled: Cancelled modify.",
    );
  });

  it("finishes a timed-out modification before starting the next", async () => {
    await make();
    answer = "DeadlineExceeded";
    await name("silver");
    expect(status().conditions[0].message).toBe('Modifying volume to "silver" is still in progress.');
    expect((await events()).at(-1)).toMatch(
      /VolumeModifyFailed: rpc error: code = DeadlineExceeded desc = no\. Still modifying to VAC silver$/,
    );
    await name("gold");
    answer = undefined;
    await later(RETRY_MAX_MS);
    expect(asked.slice(-2)).toEqual([{ iops: "100" }, { iops: "900" }]);
    expect(status().currentVolumeAttributesClassName).toBe("gold");
  });

  it.each([
    [
      "a driver that cannot modify volumes",
      "plain",
      "gold",
      "CSI driver does not support VolumeAttributesClass: controller MODIFY_VOLUME capability is not reported",
    ],
    ["a missing class", "s", "none", 'volumeattributesclasses.storage.k8s.io "none" not found'],
    [
      "a class for another driver",
      "s",
      "foreign",
      "VAC foreign referenced in PVC is for driver x.example.com which does not match driver name d.example.com",
    ],
  ])("fails provisioning with %s", async (_title, storageClass, named, why) => {
    await attributes("foreign", { iops: "1" }, "x.example.com");
    await make(named, storageClass);
    expect(status()).toEqual({ phase: "Pending" });
    expect((await events())[0]).toContain(
      `ProvisioningFailed: failed to provision volume with StorageClass "${storageClass}": ${why}`,
    );
  });
});
