import { describe, expect, it } from "vitest";
import type { ProvisionRequest } from "../../../controllers/volume/driver/driver.js";
import { modelOf } from "../../../controllers/volume/driver/models.js";
import { claim, storageClass, volume } from "./support.js";

const AZURE = "disk.csi.azure.com";
const EBS = "ebs.csi.aws.com";
const GCE = "pd.csi.storage.gke.io";
const device = { volumeMode: "Block" };

function request(provisioner: string, accessModes: string[], spec: object, parameters: object): ProvisionRequest {
  const made = claim("c", "1Gi", { accessModes, ...spec });
  return { claim: made, storageClass: storageClass("s", provisioner, { parameters }), name: "pvc-u", node: undefined };
}

describe("access modes of disks", () => {
  it.each<[string, string[], object, object, string | undefined]>([
    [EBS, ["ReadWriteOnce"], {}, {}, undefined],
    [EBS, ["ReadWriteOncePod"], {}, {}, undefined],
    [EBS, ["ReadWriteMany"], device, {}, undefined],
    [EBS, ["ReadWriteOnce", "ReadWriteMany"], {}, {}, "Volume capabilities not supported"],
    [EBS, ["ReadOnlyMany"], device, {}, "Volume capabilities not supported"],
    [AZURE, ["ReadWriteMany"], {}, {}, "mountVolume is not supported for access mode: MULTI_NODE_MULTI_WRITER"],
    [
      AZURE,
      ["ReadOnlyMany"],
      {},
      { maxShares: "2" },
      "mountVolume is not supported for access mode: MULTI_NODE_READER_ONLY",
    ],
    [AZURE, ["ReadWriteMany"], device, {}, "access mode: MULTI_NODE_MULTI_WRITER is not supported for non-shared disk"],
    [AZURE, ["ReadWriteMany"], device, { maxShares: "2" }, undefined],
    [GCE, ["ReadOnlyMany"], {}, {}, "VolumeContentSource must be provided when AccessMode is set to read only"],
    [GCE, ["ReadWriteMany"], device, {}, undefined],
    ["csi.hetzner.cloud", ["ReadWriteOnce", "ReadWriteMany"], {}, {}, "capability at index 1 is not supported"],
    [
      "dobs.csi.digitalocean.com",
      ["ReadWriteMany"],
      {},
      {},
      "volume capabilities cannot be satisified: unsupported access mode MULTI_NODE_MULTI_WRITER",
    ],
    ["nfs.csi.k8s.io", ["ReadWriteMany"], {}, {}, undefined],
  ])("%s, %j, %j, %j: %s", (name, modes, spec, parameters, refusal) => {
    const provision = (): unknown => modelOf(name)?.provision(request(name, modes, spec, parameters));
    if (refusal === undefined) expect(provision()).toHaveProperty("capacity");
    else expect(provision).toThrow(`rpc error: code = InvalidArgument desc = ${refusal}`);
  });

  it("a copy for many readers is fine on Google's disks", () => {
    const copied = { ...request(GCE, ["ReadOnlyMany"], {}, {}), source: { volume: volume("v") } };
    expect(modelOf(GCE)?.provision(copied)).toHaveProperty("capacity");
  });
});
