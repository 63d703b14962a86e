import { randomBytes } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { pollUntil } from "../support/cluster.js";
import type { Json } from "../support/http.js";
import { describeAcceptance, type Kubectl } from "../support/kubectl.js";
import { claim, claimSpec, podWithClaim, toManifest, volume } from "../support/manifests.js";

/** Names of cluster objects of one test. */
const unique = (name: string): string => `${name}-${randomBytes(3).toString("hex")}`;
const phase = (kubectl: Kubectl, what: string, is: string) =>
  kubectl.waitForOutput(`get ${what} -o jsonpath={.status.phase}`, is);
const message = (kubectl: Kubectl, about: string, reason: string) =>
  kubectl.waitForOutput(
    `get events --field-selector involvedObject.name=${about},reason=${reason} -o jsonpath={.items[0].message}`,
    (text) => text !== "",
  );

describeAcceptance("volumes: static binding", (fresh) => {
  it("binds a claim to the smallest matching volume, and each volume only once", async () => {
    const kubectl = await fresh("static");
    const className = unique("hand");
    const [small, big] = [unique("small"), unique("big")];
    const sizes = [
      [big, "8Gi"],
      [small, "2Gi"],
    ];
    await kubectl.runOrThrow(
      "create -f -",
      toManifest(
        ...sizes.map(([name, storage]) => volume(name, { capacity: { storage }, storageClassName: className })),
      ),
    );
    await phase(kubectl, `pv ${small}`, "Available");
    await phase(kubectl, `pv ${big}`, "Available");
    await kubectl.runOrThrow("create -f -", claim("first", { storageClassName: className }));
    await phase(kubectl, "pvc first", "Bound");
    expect(await kubectl.output("get pvc first -o jsonpath={.spec.volumeName}/{.status.capacity.storage}")).toBe(
      `${small}/2Gi`,
    );
    await kubectl.runOrThrow("create -f -", claim("second", { storageClassName: className }));
    await phase(kubectl, "pvc second", "Bound");
    expect(await kubectl.output("get pvc second -o jsonpath={.spec.volumeName}")).toBe(big);
    await kubectl.runOrThrow("create -f -", claim("third", { storageClassName: className }));
    expect(await message(kubectl, "third", "ProvisioningFailed")).toBe(
      `storageclass.storage.k8s.io "${className}" not found`,
    );
    expect(await kubectl.output("get pvc third -o jsonpath={.status.phase}")).toBe("Pending");
    await kubectl.runOrThrow("delete pvc first second third");
    await kubectl.runOrThrow(`delete pv ${small} ${big}`);
  });

  it("Retain leaves the volume Released; it binds again when its claimRef is cleared", async () => {
    const kubectl = await fresh("released");
    const className = unique("hand");
    const name = unique("kept");
    await kubectl.runOrThrow("create -f -", volume(name, { storageClassName: className }));
    expect(await kubectl.output(`get pv ${name} -o jsonpath={.spec.persistentVolumeReclaimPolicy}`)).toBe("Retain");
    await kubectl.runOrThrow("create -f -", claim("one", { storageClassName: className }));
    await phase(kubectl, `pv ${name}`, "Bound");
    await kubectl.runOrThrow("delete pvc one");
    await phase(kubectl, `pv ${name}`, "Released");
    await kubectl.runOrThrow("create -f -", claim("two", { storageClassName: className }));
    await message(kubectl, "two", "ProvisioningFailed");
    expect(await kubectl.output("get pvc two -o jsonpath={.status.phase}")).toBe("Pending");
    await kubectl.runOrThrow(`patch pv ${name} --type=json -p '[{"op":"remove","path":"/spec/claimRef"}]'`);
    await phase(kubectl, "pvc two", "Bound");
    await kubectl.runOrThrow("delete pvc two");
    await kubectl.runOrThrow(`delete pv ${name}`);
  });

  it("protects a PVC and PV from deletion while a pod uses them", async () => {
    const kubectl = await fresh("inuse");
    const className = unique("hand");
    const name = unique("used");
    await kubectl.runOrThrow(
      "create -f -",
      toManifest(
        volume(name, { storageClassName: className }),
        claim("c", { storageClassName: className }),
        podWithClaim("p", "c"),
      ),
    );
    await kubectl.waitForReady("p");
    await kubectl.runOrThrow("delete pvc c --wait=false");
    await kubectl.runOrThrow(`delete pv ${name} --wait=false`);
    expect(await kubectl.output("get pvc c -o jsonpath={.metadata.finalizers[0]}/{.status.phase}")).toBe(
      "kubernetes.io/pvc-protection/Bound",
    );
    expect((await kubectl.runOrThrow("get pvc")).split("\n")[1]).toMatch(/^c +Terminating /);
    expect((await kubectl.runOrThrow(`get pv ${name}`)).split("\n")[1]).toMatch(/ Terminating /);
    await kubectl.runOrThrow("delete pod p");
    await kubectl.waitForDeletion("pvc/c");
    await kubectl.waitForDeletion(`pv/${name}`);
  });
});

describeAcceptance("volumes: dynamic provisioning", (fresh) => {
  it("provisions a WaitForFirstConsumer claim on its pod's node", async () => {
    const kubectl = await fresh("wait");
    await kubectl.runOrThrow("create -f -", claim("c"));
    expect(await message(kubectl, "c", "WaitForFirstConsumer")).toBe(
      "waiting for first consumer to be created before binding",
    );
    expect(await kubectl.output("get pvc c -o jsonpath={.status.phase}")).toBe("Pending");
    await kubectl.runOrThrow("create -f -", podWithClaim("p", "c"));
    await kubectl.waitForReady("p");
    const { metadata, spec, status } = await kubectl.json("get pvc c");
    expect(status.phase).toBe("Bound");
    expect(metadata.annotations["volume.kubernetes.io/selected-node"]).toBe(
      await kubectl.output("get pod p -o jsonpath={.spec.nodeName}"),
    );
    // Delete: the volume goes with its claim
    await kubectl.runOrThrow("delete pod p");
    await kubectl.runOrThrow("delete pvc c");
    await kubectl.waitForDeletion(`pv/${spec.volumeName}`);
  });

  it("an unknown provisioner leaves the claim Pending, with its Event", async () => {
    const kubectl = await fresh("unknown");
    const name = unique("nobody");
    const unknown = {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name },
      provisioner: "example.com/nobody",
    };
    await kubectl.runOrThrow("create -f -", toManifest(unknown, claim("c", { storageClassName: name })));
    expect(await message(kubectl, "c", "ExternalProvisioning")).toBe(
      "Waiting for a volume to be created either by the external provisioner 'example.com/nobody' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.",
    );
    await kubectl.runOrThrow("create -f -", podWithClaim("p", "c"));
    await message(kubectl, "p", "FailedScheduling");
    expect(await kubectl.output("get pvc c -o jsonpath={.status.phase}")).toBe("Pending");
    expect(await kubectl.output("get pod p -o jsonpath={.status.phase}/{.status.conditions[0].reason}")).toBe(
      "Pending/Unschedulable",
    );
    await kubectl.runOrThrow(`delete sc ${name}`);
  });

  it("names the missing PVC in a pod's FailedScheduling event", async () => {
    const kubectl = await fresh("absent");
    await kubectl.runOrThrow("create -f -", podWithClaim("p", "nowhere"));
    expect(await message(kubectl, "p", "FailedScheduling")).toContain('persistentvolumeclaim "nowhere" not found');
    await kubectl.runOrThrow("create -f -", claim("nowhere"));
    await kubectl.waitForReady("p");
  });
});

describeAcceptance(
  "volumes: real directories",
  (fresh) => {
    it("creates a directory per volume, which Delete removes and Retain keeps", async () => {
      const kubectl = await fresh("dirs");
      const at = kubectl.cluster?.volumesDir as string;
      const keeping = unique("keeping");
      const gp2 = await kubectl.json("get sc gp2");
      const claims = [claim("gone", { storageClassName: "gp2" }), claim("kept", { storageClassName: keeping })];
      const retaining = { ...gp2, metadata: { name: keeping }, reclaimPolicy: "Retain" };
      await kubectl.runOrThrow(
        "create -f -",
        toManifest(retaining, ...claims, podWithClaim("pod-gone", "gone"), podWithClaim("pod-kept", "kept")),
      );
      await kubectl.waitForReady("pod-gone", "pod-kept");
      const [gone, kept] = await Promise.all(
        ["gone", "kept"].map((name) => kubectl.output(`get pvc ${name} -o jsonpath={.spec.volumeName}`)),
      );
      expect(readdirSync(at).sort()).toEqual([gone, kept].sort());
      await kubectl.runOrThrow("delete pod pod-gone pod-kept");
      await kubectl.runOrThrow("delete pvc gone kept");
      await kubectl.waitForDeletion(`pv/${gone}`);
      await pollUntil(
        () => existsSync(path.join(at, gone)),
        (there) => !there,
      );
      await phase(kubectl, `pv ${kept}`, "Released");
      // `.disks` records the handle of the retained disk
      expect(readdirSync(at).filter((name) => name !== ".disks")).toEqual([kept]);
    });
  },
  { requiresMockube: "it looks at the directories of the volumes" },
);

const ENVIRONMENTS: readonly [
  NonNullable<Parameters<typeof describeAcceptance>[2]>["environment"],
  readonly string[],
][] = [
  ["eks", ["gp2 kubernetes.io/aws-ebs Delete WaitForFirstConsumer"]],
  [
    "gke",
    [
      "premium-rwo pd.csi.storage.gke.io Delete WaitForFirstConsumer",
      "standard kubernetes.io/gce-pd Delete Immediate",
      "standard-rwo* pd.csi.storage.gke.io Delete WaitForFirstConsumer",
    ],
  ],
  [
    "aks",
    [
      "azurefile file.csi.azure.com Delete Immediate",
      "azurefile-csi file.csi.azure.com Delete Immediate",
      "azurefile-csi-premium file.csi.azure.com Delete Immediate",
      "azurefile-premium file.csi.azure.com Delete Immediate",
      "default* disk.csi.azure.com Delete WaitForFirstConsumer",
      "managed disk.csi.azure.com Delete WaitForFirstConsumer",
      "managed-csi disk.csi.azure.com Delete WaitForFirstConsumer",
      "managed-csi-premium disk.csi.azure.com Delete WaitForFirstConsumer",
      "managed-premium disk.csi.azure.com Delete WaitForFirstConsumer",
    ],
  ],
  ["kind", ["standard* rancher.io/local-path Delete WaitForFirstConsumer"]],
  ["minikube", ["standard* k8s.io/minikube-hostpath Delete Immediate"]],
  ["k3s", ["local-path* rancher.io/local-path Delete WaitForFirstConsumer"]],
  ["none", []],
];
for (const [environment, classes] of ENVIRONMENTS) {
  describeAcceptance(
    `environment ${environment}`,
    (fresh) => {
      it("creates its StorageClasses and assigns the default one, if any", async () => {
        const kubectl = await fresh("env");
        const { items } = await kubectl.json("get sc");
        const line = (c: Json): string =>
          `${c.metadata.name}${c.metadata.annotations?.["storageclass.kubernetes.io/is-default-class"] === "true" ? "*" : ""} ${c.provisioner} ${c.reclaimPolicy} ${c.volumeBindingMode}`;
        expect(items.map(line)).toEqual(classes);
        const chosen = classes.find((c) => c.includes("*"))?.split("*")[0];
        const { storageClassName: _, ...spec } = claimSpec() as { storageClassName: string };
        await kubectl.runOrThrow(
          "create -f -",
          toManifest(
            { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "c" }, spec },
            podWithClaim("p", "c"),
          ),
        );
        if (chosen) {
          await kubectl.waitForReady("p");
          expect(await kubectl.output("get pvc c -o jsonpath={.status.phase}/{.spec.storageClassName}")).toBe(
            `Bound/${chosen}`,
          );
        } else {
          expect(await message(kubectl, "c", "FailedBinding")).toBe(
            "no persistent volumes available for this claim and no storage class is set",
          );
          expect(await message(kubectl, "p", "FailedScheduling")).toContain(
            "pod has unbound immediate PersistentVolumeClaims",
          );
        }
      });
    },
    { environment, requiresMockube: "it is about what our environments ship" },
  );
}
