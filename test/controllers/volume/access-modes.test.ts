import { describe, expect, it } from "vitest";
import type { ProvisionRequest } from "../../../controllers/volume/driver/driver.js";
import { findDriverModel } from "../../../controllers/volume/driver/models.js";
import { claim, storageClass, volume } from "./support.js";

const AZURE = "disk.csi.azure.com";
const EBS = "ebs.csi.aws.com";
const GCE = "pd.csi.storage.gke.io";
const device = { volumeMode: "Block" };

function request(provisioner: string, accessModes: string[], spec: object, parameters: object): ProvisionRequest {
  const newClaim = claim("c", "1Gi", { accessModes, ...spec });
  return {
    claim: newClaim,
    storageClass: storageClass("s", provisioner, { parameters }),
    name: "pvc-u",
    node: undefined,
  };
}

describe("CSI driver access modes", () => {
  it.each<[string, string, string[], object, object, string | undefined]>([
    ["accepts ReadWriteOnce on EBS", EBS, ["ReadWriteOnce"], {}, {}, undefined],
    ["accepts ReadWriteOncePod on EBS", EBS, ["ReadWriteOncePod"], {}, {}, undefined],
    ["accepts a ReadWriteMany block volume on EBS", EBS, ["ReadWriteMany"], device, {}, undefined],
    [
      "rejects a ReadWriteMany filesystem on EBS",
      EBS,
      ["ReadWriteOnce", "ReadWriteMany"],
      {},
      {},
      "Volume capabilities not supported",
    ],
    ["rejects ReadOnlyMany on EBS", EBS, ["ReadOnlyMany"], device, {}, "Volume capabilities not supported"],
    [
      "rejects a ReadWriteMany filesystem on Azure Disk",
      AZURE,
      ["ReadWriteMany"],
      {},
      {},
      "mountVolume is not supported for access mode: MULTI_NODE_MULTI_WRITER",
    ],
    [
      "rejects a ReadOnlyMany filesystem on Azure Disk",
      AZURE,
      ["ReadOnlyMany"],
      {},
      { maxShares: "2" },
      "mountVolume is not supported for access mode: MULTI_NODE_READER_ONLY",
    ],
    [
      "rejects a shared Azure block volume without maxShares",
      AZURE,
      ["ReadWriteMany"],
      device,
      {},
      "access mode: MULTI_NODE_MULTI_WRITER is not supported for non-shared disk",
    ],
    [
      "accepts a shared Azure block volume with maxShares",
      AZURE,
      ["ReadWriteMany"],
      device,
      { maxShares: "2" },
      undefined,
    ],
    [
      "rejects ReadOnlyMany without a data source on GCE PD",
      GCE,
      ["ReadOnlyMany"],
      {},
      {},
      "VolumeContentSource must be provided when AccessMode is set to read only",
    ],
    ["accepts a ReadWriteMany block volume on GCE PD", GCE, ["ReadWriteMany"], device, {}, undefined],
    [
      "rejects ReadWriteMany on Hetzner",
      "csi.hetzner.cloud",
      ["ReadWriteOnce", "ReadWriteMany"],
      {},
      {},
      "capability at index 1 is not supported",
    ],
    [
      "rejects ReadWriteMany on DigitalOcean",
      "dobs.csi.digitalocean.com",
      ["ReadWriteMany"],
      {},
      {},
      "volume capabilities cannot be satisified: unsupported access mode MULTI_NODE_MULTI_WRITER",
    ],
    ["accepts ReadWriteMany on NFS", "nfs.csi.k8s.io", ["ReadWriteMany"], {}, {}, undefined],
  ])("%s", (_title, name, modes, spec, parameters, refusal) => {
    const provision = (): unknown => findDriverModel(name)?.provision(request(name, modes, spec, parameters));
    if (refusal === undefined) expect(provision()).toHaveProperty("capacity");
    else expect(provision).toThrow(`rpc error: code = InvalidArgument desc = ${refusal}`);
  });

  it("accepts a ReadOnlyMany clone on GCE PD", () => {
    const copied = { ...request(GCE, ["ReadOnlyMany"], {}, {}), source: { volume: volume("v") } };
    expect(findDriverModel(GCE)?.provision(copied)).toHaveProperty("capacity");
  });
});
