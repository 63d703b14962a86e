import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { object, saved } from "../copies/import-export/support.js";

it("starts a cluster that never comes to rest, and says what is busy", async () => {
  // The snapshot's status names a content that does not exist, so the controller keeps changing its readiness.
  const api = "snapshot.storage.k8s.io/v1";
  const objects = [
    object(api, "VolumeSnapshotContent", "kept", {
      spec: {
        driver: "example.com",
        deletionPolicy: "Retain",
        source: { snapshotHandle: "a" },
        volumeSnapshotRef: { name: "looping", namespace: "default" },
      },
    }),
    object(api, "VolumeSnapshot", "looping", { spec: { source: { volumeSnapshotContentName: "kept" } } }),
  ];
  const state = (await saved([])).replace("app.json", "state");
  const options = { environment: "gke", dnsPort: false, state } as const;
  const first = await startCluster({ ...options, controllers: false, from: await saved(objects) });
  const setStatus = (name: string, status: object) => first.patch(name, { status }, { subresource: "status" });
  await setStatus("volumesnapshotcontent/kept", { readyToUse: true });
  await setStatus("volumesnapshot/looping", { boundVolumeSnapshotContentName: "gone" });
  await first.stop();

  const notices: string[] = [];
  const cluster = await startCluster({
    ...options,
    from: await saved(objects),
    onNotice: (text) => notices.push(text),
  });
  onTestFinished(() => cluster.stop());
  expect(notices).toEqual([expect.stringMatching(/has not come to rest: .*volumesnapshots\/default\/looping/)]);
});
