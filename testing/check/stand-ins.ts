/** Supplies a path's cluster with stand-ins for what the path only names. */
import { groupOf } from "../../api/kinds/kind.js";
import type { PersistentVolumeClaimSpec } from "../../api/kinds/schema/api/core.v1.js";
import type { StorageClass } from "../../api/kinds/schema/api/storage.v1.js";
import { PERSISTENT_VOLUME_CLAIMS, type PersistentVolumeClaim, type Pod } from "../../client/api.js";
import { ignoreErrors, isInvalid } from "../../client/errors.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { configReferences } from "../../client/helpers/config-references.js";
import type { Cluster } from "../../cluster/cluster.js";
import { HOST_PATH_PROVISIONER } from "../../controllers/volume/classes.js";
import { findDriverModel } from "../../controllers/volume/driver/models.js";
import { formatObject, keyOfObject } from "../../diagnosis/findings/finding.js";
import { claimRefOf } from "../../diagnosis/objects/volumes.js";
import { subjectOf } from "../../diagnosis/objects/workloads.js";
import { exampleOf } from "./api-versions.js";
import { STAND_IN_VALUE } from "./manifests.js";
import { indexOf, listForeignObjects, listNeeds, nameOf, typeOf } from "./needs.js";
import { asProvisioned, SHARED_DRIVER_OBJECT } from "./recording/stand-ins.js";
import type { RecordedState } from "./recording/state.js";
import { decodeBuiltIn, listClaimSpecs } from "./references.js";
import type { ClusterNeed, DefinedObject, NamedNeed, RenderedRevision } from "./types.js";

/** A controller, a hook or a StatefulSet may yet create these, so they are supplied only if that has not happened. */
const MAY_BE_CREATED = /^(Secret|ConfigMap|PersistentVolumeClaim)$/;
/** mockube's platform may have these, whereas a cluster that gets them from the path does not. */
export const PLATFORM_OBJECT =
  /^(APIService|StorageClass|CSIDriver|IngressClass|GatewayClass)\/|\/system:aggregated-metrics-reader$/;
const SIZE = { storage: "1Gi" };
const ISSUER = { apiVersion: "cert-manager.io/v1", spec: { selfSigned: {} } };

const BODIES: Readonly<Record<string, (values: Record<string, string>) => object>> = {
  Namespace: () => ({}),
  ServiceAccount: () => ({}),
  Secret: (stringData) => ({ stringData }),
  ConfigMap: (data) => ({ data }),
  PersistentVolumeClaim: () => ({ spec: { accessModes: ["ReadWriteOnce"], resources: { requests: SIZE } } }),
  // This provisioner accepts every access mode.
  StorageClass: () => ({
    apiVersion: "storage.k8s.io/v1",
    provisioner: HOST_PATH_PROVISIONER,
    allowVolumeExpansion: true,
  }),
  PriorityClass: () => ({ apiVersion: "scheduling.k8s.io/v1", value: 1000 }),
  RuntimeClass: () => ({ apiVersion: "node.k8s.io/v1", handler: "runc" }),
  Issuer: () => ISSUER,
  ClusterIssuer: () => ISSUER,
};

function permissiveCrd([{ object }]: readonly DefinedObject[], versions: readonly string[], metadata: object): object {
  const [group, plural] = [groupOf(object.apiVersion), `${object.kind.toLowerCase()}s`];
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const annotations = { ...Reflect.get(metadata, "annotations"), "api-approved.kubernetes.io": "unapproved" };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { ...metadata, name: `${plural}.${group}`, annotations },
    spec: {
      group,
      scope: "Namespaced",
      names: { kind: object.kind, plural },
      versions: versions.map((name, i) => ({ name, served: true, storage: i === 0, schema })),
    },
  };
}

/** A pod with a provisioner that mockube does not simulate would wait for its volume for ever. */
export const listProvisionerNeeds = ({ objects }: RenderedRevision): ClusterNeed[] =>
  objects.flatMap(({ object, file }) => {
    const name = object.kind === "StorageClass" && Reflect.get(object, "provisioner");
    return name && name !== "kubernetes.io/no-provisioner" && !findDriverModel(name)
      ? { kind: "Provisioner", name, file }
      : [];
  });

/** mockube copies claims and snapshots itself. */
function findPopulator({ dataSourceRef }: PersistentVolumeClaimSpec): string | undefined {
  const { apiGroup, kind } = dataSourceRef ?? {};
  return apiGroup && apiGroup !== "snapshot.storage.k8s.io" ? `${kind}.${apiGroup}` : undefined;
}

export const listPopulatorNeeds = ({ objects }: RenderedRevision): ClusterNeed[] =>
  objects.flatMap((item) => {
    const object = decodeBuiltIn(item);
    const specs = object ? listClaimSpecs(subjectOf(item.object.kind, object)) : [];
    const sources = specs.flatMap((spec) => (spec && findPopulator(spec)) ?? []);
    return sources.map((source) => ({ kind: "Populator", name: `for ${source}`, file: item.file }));
  });

export class StandIns {
  /** The objects whose content is invented, by `keyOfObject`. */
  private readonly invented = new Set<string>();
  private readonly formerlyInvented = new Set<string>();
  private readonly supplied = new Map<string, NamedObject>();
  /** The versions of the types that have a permissive CRD. */
  private readonly versions = new Map<string, string[]>();
  private revision: RenderedRevision | undefined;
  private needs: readonly NamedNeed[] = [];
  /** What the revision has turned out to create after all. */
  private readonly created = new Set<string>();

  constructor(private readonly recording?: RecordedState) {}

  has = (object: NamedObject): boolean => this.supplied.has(keyOfObject(object));

  /** A change of an invented value says nothing about the real one. */
  wasInvented = (object: NamedObject): boolean =>
    [this.invented, this.formerlyInvented].some((keys) => keys.has(keyOfObject(object)));

  hasCrdFor = (item: DefinedObject): boolean => this.versions.has(typeOf(item));

  /** The needs of the latest revision. */
  listUnmet = (): NamedNeed[] => this.needs.filter((need) => need.createdBy || !this.created.has(keyOfObject(need)));

  /** A simulated program would fail on an invented password or configuration, or without its data, so such a pod runs none. */
  feeds = ({ metadata: { namespace }, spec }: Pod): boolean => {
    const claims = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
    const lacksData = claims.some((name) =>
      this.recording?.opaqueClaims?.has(keyOfObject(claimRefOf(namespace, name))),
    );
    const isInvented = ({ kind, name }: NamedObject) => this.invented.has(keyOfObject({ kind, namespace, name }));
    return lacksData || configReferences(spec).some(isInvented);
  };

  /** Supplies what a revision needs before it is installed, and removes the stand-ins that it defines. */
  async prepare(cluster: Cluster, revision: RenderedRevision): Promise<void> {
    const isUpgrade = this.revision !== undefined;
    if (!isUpgrade)
      cluster.informers
        .informer(PERSISTENT_VOLUME_CLAIMS)
        .handle({ add: (claim) => void this.supplyVolume(cluster, claim as PersistentVolumeClaim).catch(() => {}) });
    const former = this.revision ? indexOf(this.revision) : new Map();
    this.revision = revision;
    this.needs = listNeeds(revision).filter((need) => !this.recording?.withoutStandIn.has(keyOfObject(need)));
    for (const [key, item] of indexOf(revision)) {
      const isPlatforms = PLATFORM_OBJECT.test(key) && !former.has(key) && !this.recording?.withoutStandIn.has(key);
      const standIn = isPlatforms ? nameOf(item, revision) : this.supplied.get(key);
      this.supplied.delete(key);
      if (item.hasInventedValues) this.invented.add(key);
      else if (this.invented.delete(key)) this.formerlyInvented.add(key);
      // Helm adopts these two, whose deletion would take objects or data along.
      if (!standIn || /^(Namespace|PersistentVolumeClaim)$/.test(standIn.kind)) continue;
      // The platform may lack the object, or its kind.
      await cluster.delete(formatObject(standIn), { namespace: standIn.namespace }).catch(() => {});
    }
    // Helm installs the folder crds only once.
    const installed = revision.objects.filter(
      ({ file }) => !(isUpgrade && revision.chart && /(^|\/)crds\//.test(file)),
    );
    const examples = revision.chart?.apiVersions?.map((entry) => exampleOf(entry, "")) ?? [];
    await this.supplyCrds(cluster, [...installed, ...examples]);
    const namespace = { kind: "Namespace", name: revision.namespace, file: "" };
    const early = this.needs.filter(({ kind }) => !MAY_BE_CREATED.test(kind));
    for (const need of [
      namespace,
      ...early.toSorted((a, b) => Number(b.kind === "Namespace") - Number(a.kind === "Namespace")),
    ])
      await this.supply(cluster, need);
    await cluster.settle();
  }

  /** Supplies what is still missing. It can be called again. */
  async complete(cluster: Cluster): Promise<void> {
    for (const need of this.needs) {
      const key = keyOfObject(need);
      const isFound = await this.supply(cluster, need);
      if (isFound && MAY_BE_CREATED.test(need.kind) && !this.supplied.has(key)) this.created.add(key);
    }
  }

  private get helmOwnership(): object {
    const { chart, namespace } = this.revision ?? {};
    const annotations = { "meta.helm.sh/release-name": chart?.release, "meta.helm.sh/release-namespace": namespace };
    return chart ? { labels: { "app.kubernetes.io/managed-by": "Helm" }, annotations } : {};
  }

  /** Returns whether the object existed. */
  private async supply(cluster: Cluster, need: ClusterNeed): Promise<boolean> {
    const { kind, namespace, name, keys = [] } = need;
    const key = keyOfObject(need);
    if (!Object.hasOwn(BODIES, kind) || this.recording?.withoutStandIn.has(key)) return false;
    const exists = await cluster.get(formatObject(need), { namespace }).then(
      () => true,
      () => false,
    );
    // A stand-in gets the keys that a later revision reads.
    if (exists && !(this.supplied.has(key) && keys.length > 0)) return true;
    const values = Object.fromEntries(keys.map((each) => [each, STAND_IN_VALUE]));
    const ownership = /^(Namespace|PersistentVolumeClaim)$/.test(kind) ? this.helmOwnership : {};
    // The object that names it is refused or reported, if the name is invalid or its namespace is yet to come.
    const isSupplied = await cluster
      .apply({ apiVersion: "v1", kind, metadata: { namespace, name, ...ownership }, ...BODIES[kind](values) })
      .then(
        () => true,
        () => false,
      );
    if (isSupplied) this.supplied.set(key, need);
    if (isSupplied) this.invented.add(key);
    return exists;
  }

  private async supplyCrds(cluster: Cluster, objects: readonly DefinedObject[]): Promise<void> {
    const served = (await cluster.list("customresourcedefinitions")).map(
      ({ spec }) => `${spec.names.kind}.${spec.group}`,
    );
    for (const [type, items] of Map.groupBy(listForeignObjects(objects), typeOf)) {
      if (served.includes(type) && !this.versions.has(type)) continue;
      if (this.recording && !this.recording.typesWithoutCrd.has(type)) continue;
      const versions = [
        ...new Set([...(this.versions.get(type) ?? []), ...items.map(({ object }) => object.apiVersion.split("/")[1])]),
      ];
      this.versions.set(type, versions);
      await cluster.apply(permissiveCrd(items, versions, this.helmOwnership)).catch(ignoreErrors(isInvalid));
    }
  }

  /** Gives a claim the volume that it names, or that a provisioner or a populator of the user's cluster would create. */
  private async supplyVolume(cluster: Cluster, { metadata, spec }: PersistentVolumeClaim): Promise<void> {
    const { accessModes, storageClassName, volumeMode, resources, volumeName } = spec;
    const claimRef = { namespace: metadata.namespace, name: metadata.name };
    const name = volumeName ?? `pvc-${metadata.uid}`;
    const volume = {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name },
      spec: { accessModes, storageClassName, volumeMode, capacity: resources?.requests, claimRef },
    };
    if (volumeName) {
      if (!this.needs.some((need) => need.kind === "PersistentVolume" && need.name === name)) return;
      this.supplied.set(keyOfObject({ kind: "PersistentVolume", name }), { kind: "PersistentVolume", name });
      await cluster.apply({
        ...volume,
        spec: { ...volume.spec, nfs: { server: "stand-in.invalid", path: `/${name}` } },
      });
    } else if (findPopulator(spec) || this.lacksProvisioner(storageClassName)) {
      const classes = await cluster.list<StorageClass>("storageclasses");
      const policy = classes.find((each) => each.metadata.name === storageClassName)?.reclaimPolicy ?? "Delete";
      await cluster.apply(SHARED_DRIVER_OBJECT.object);
      await cluster.apply(
        asProvisioned({ ...volume, spec: { ...volume.spec, persistentVolumeReclaimPolicy: policy } }),
      );
    }
  }

  private lacksProvisioner(className: string | undefined): boolean {
    const isClass = ({ object }: DefinedObject) => object.kind === "StorageClass" && object.metadata.name === className;
    return listProvisionerNeeds({ namespace: "", objects: this.revision?.objects.filter(isClass) ?? [] }).length > 0;
  }
}
