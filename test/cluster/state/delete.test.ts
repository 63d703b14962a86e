import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { createDiskFolders } from "../../../client/disks/disk-folders.js";
import { deleteCluster } from "../../../cluster/state/delete.js";
import { scratch } from "../../storage/helpers.js";

it("deletes a retained disk whose PersistentVolume is gone, and keeps the user's folder beside it", async () => {
  const folder = scratch();
  try {
    const volumes = folder.path("state/volumes");
    const disk = createDiskFolders(volumes).assign({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "static" },
      spec: { csi: { driver: "ebs.csi.aws.com", volumeHandle: "vol-1" } },
    });
    for (const name of [disk.folder, "mine"]) mkdirSync(`${volumes}/${name}`);
    for (const suffix of ["owners", "owners.new"]) writeFileSync(`${volumes}/.${disk.folder}.${suffix}`, "");
    expect(await deleteCluster(folder.path("state"), [])).toEqual({ kubeconfigs: [], keptEntries: ["volumes"] });
    expect(readdirSync(volumes)).toEqual(["mine"]);
  } finally {
    folder.remove();
  }
});
