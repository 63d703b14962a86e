/**
 * Defaults of pods and pod templates. Sources: pkg/apis/core/v1/defaults.go and zz_generated.defaults.go; conversion.go
 * for fields with two names (serviceAccount, podIP) and for negative grace periods.
 */

import { compareQuantity } from "../../../machinery/quantity.js";
import { emptyStruct } from "../../object.js";
import type { Features, Release } from "../../releases/types.js";
import type { ResourceList } from "../../resource-list.js";
import type {
  Container,
  DownwardAPIVolumeFile,
  EnvVar,
  HTTPGetAction,
  Pod,
  PodSpec,
  PodTemplateSpec,
  Probe,
  Volume,
  VolumeProjection,
} from "../../schema/api/core.v1.js";
import { defaultPullPolicy } from "./image.js";
import { aggregateContainerResources } from "./requirements.js";
import { isHugePageName, isPodLevelResource, roundUpQuantities } from "./resources.js";
import { listAllContainers } from "./visit.js";

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
type MutableAmounts = Record<string, string>;

const defaultRequirements = (requirements: { limits?: unknown; requests?: unknown } | undefined | null): void => {
  roundUpQuantities(requirements?.limits as MutableAmounts);
  roundUpQuantities(requirements?.requests as MutableAmounts);
};

function hasSource(volume: Volume): boolean {
  for (const key in volume) {
    const value = volume[key as keyof Volume];
    if (key !== "name" && value !== undefined && value !== null) return true;
  }
  return false;
}

/** Defaults the volume sources that pods and PersistentVolumes share. */
export function defaultSharedSources({ hostPath, iscsi, rbd, azureDisk, scaleIO }: Partial<Volume>): void {
  if (hostPath) hostPath.type ??= "";
  if (iscsi) iscsi.iscsiInterface ||= "default";
  if (rbd) {
    rbd.pool ||= "rbd";
    rbd.user ||= "admin";
    rbd.keyring ||= "/etc/ceph/keyring";
  }
  if (azureDisk) {
    azureDisk.cachingMode ??= "ReadWrite";
    azureDisk.fsType ??= "ext4";
    azureDisk.readOnly ??= false;
    azureDisk.kind ??= "Shared";
  }
  if (scaleIO) {
    scaleIO.storageMode ||= "ThinProvisioned";
    scaleIO.fsType ||= "xfs";
  }
}

/** Annotations in which older servers stored init containers; they are dropped when a pod or template is read. */
const INIT_CONTAINER_ANNOTATIONS = ["init-containers", "init-container-statuses"].flatMap((name) => [
  `pod.beta.kubernetes.io/${name}`,
  `pod.alpha.kubernetes.io/${name}`,
]);

export function dropInitContainerAnnotations(annotations: Record<string, string> | undefined): void {
  if (!annotations) return;
  for (const key of INIT_CONTAINER_ANNOTATIONS) delete annotations[key];
}

const FILE_MODE = 0o644;

function defaultFieldRef({ fieldRef }: Pick<DownwardAPIVolumeFile, "fieldRef">): void {
  if (fieldRef) fieldRef.apiVersion ||= "v1";
}

function defaultVariable({ valueFrom }: EnvVar): void {
  if (valueFrom) defaultFieldRef(valueFrom);
  if (valueFrom?.fileKeyRef) valueFrom.fileKeyRef.optional ??= false;
}

function defaultHTTPGet(action: HTTPGetAction | undefined, httpProtocol: string | undefined): void {
  if (!action) return;
  action.path ||= "/";
  action.scheme ||= "HTTP";
  if (httpProtocol) action.protocol ??= httpProtocol;
}

function defaultProbe(probe: Probe | undefined, httpProtocol: string | undefined): void {
  if (!probe) return;
  probe.failureThreshold ||= 3;
  probe.periodSeconds ||= 10;
  probe.successThreshold ||= 1;
  probe.timeoutSeconds ||= 1;
  if (probe.grpc) probe.grpc.service ??= "";
  defaultHTTPGet(probe.httpGet, httpProtocol);
}

function defaultContainer(container: Container, httpProtocol: string | undefined): void {
  container.imagePullPolicy ||= defaultPullPolicy(container.image);
  container.resources ??= {};
  container.terminationMessagePath ||= "/dev/termination-log";
  container.terminationMessagePolicy ||= "File";

  defaultRequirements(container.resources);
  container.env?.forEach(defaultVariable);
  for (const port of container.ports ?? []) port.protocol ||= "TCP";
  defaultHTTPGet(container.lifecycle?.postStart?.httpGet, httpProtocol);
  defaultHTTPGet(container.lifecycle?.preStop?.httpGet, httpProtocol);
  defaultProbe(container.livenessProbe, httpProtocol);
  defaultProbe(container.readinessProbe, httpProtocol);
  defaultProbe(container.startupProbe, httpProtocol);
}

function defaultProjection({ downwardAPI, serviceAccountToken }: VolumeProjection): void {
  downwardAPI?.items?.forEach(defaultFieldRef);
  if (serviceAccountToken) serviceAccountToken.expirationSeconds ??= 3600;
}

function defaultVolume(volume: Volume): void {
  if (!hasSource(volume)) volume.emptyDir = {};
  defaultSharedSources(volume);
  const { configMap, downwardAPI, ephemeral, image, projected, secret } = volume;
  if (image) image.pullPolicy ||= defaultPullPolicy(image.reference);
  for (const files of [configMap, downwardAPI, projected, secret]) {
    if (files) files.defaultMode ??= FILE_MODE;
  }
  downwardAPI?.items?.forEach(defaultFieldRef);
  projected?.sources?.forEach(defaultProjection);

  const claim = ephemeral?.volumeClaimTemplate;
  if (!claim) return;
  claim.spec ??= emptyStruct();
  claim.spec.volumeMode ??= "Filesystem";
  defaultRequirements(claim.spec.resources);
}

/** Applies the defaults that pods and templates share. `httpProtocol` is the default for HTTP probes and hooks. */
function defaultSpec(spec: PodSpec, httpProtocol?: string): void {
  spec.dnsPolicy ||= "ClusterFirst";
  spec.restartPolicy ||= "Always";
  spec.schedulerName ||= "default-scheduler";
  spec.securityContext ??= {};
  spec.terminationGracePeriodSeconds ??= 30;

  const account = spec.serviceAccountName || spec.serviceAccount;
  if (account) {
    spec.serviceAccountName = account;
    spec.serviceAccount = account;
  } else if ("serviceAccount" in spec) {
    delete spec.serviceAccount;
  }

  if (spec.overhead) roundUpQuantities(spec.overhead);
  if (spec.resources) defaultRequirements(spec.resources);
  for (const container of spec.containers ?? []) defaultContainer(container, httpProtocol);
  for (const container of spec.initContainers ?? []) defaultContainer(container, httpProtocol);
  for (const container of spec.ephemeralContainers ?? []) defaultContainer(container, httpProtocol);
  spec.volumes?.forEach(defaultVolume);
}

export function defaultPodTemplate(template: Mutable<PodTemplateSpec>): void {
  template.spec ??= { containers: [] };
  defaultSpec(template.spec);
  dropInitContainerAnnotations(template.metadata?.annotations);
}

const hasAmounts = (amounts: ResourceList | undefined): boolean => Object.keys(amounts ?? {}).length > 0;

/** Copies the selected amounts that `target` lacks. */
function fillAmounts(target: MutableAmounts, source: ResourceList, selects: (name: string) => boolean): void {
  for (const name of Object.keys(source)) {
    if (!Object.hasOwn(target, name) && selects(name)) target[name] = source[name];
  }
}

/**
 * Completes partial pod-level resources from those of the containers. It replaces `spec.resources`, because the stored
 * pod may share that object.
 */
export function defaultPodLevelResources(spec: PodSpec, features: Features): void {
  const given = spec.resources;
  if (!given || !(hasAmounts(given.limits) || hasAmounts(given.requests))) return;
  const limits = { ...given.limits };
  const requests = { ...given.requests };
  const containerLimits = aggregateContainerResources(spec, "limits");

  fillAmounts(limits, containerLimits, (name) => isHugePageName(name) && !(name in requests));
  if (features.PodLevelResourcesFixDefaulting || hasAmounts(limits)) {
    fillAmounts(requests, aggregateContainerResources(spec, "requests"), (name) => name === "cpu" || name === "memory");
    fillAmounts(requests, limits, isPodLevelResource);
  }
  if (features.PodLevelResourcesFixDefaulting) {
    const containers = listAllContainers(spec);
    const isBounded = (name: string): boolean =>
      name in containerLimits && containers.every(({ resources }) => resources?.limits?.[name] !== undefined);
    for (const name of Object.keys(requests).filter(isPodLevelResource).filter(isBounded))
      limits[name] ??=
        compareQuantity(requests[name], containerLimits[name]) > 0 ? requests[name] : containerLimits[name];
  }

  spec.resources = { ...given };
  if (hasAmounts(limits)) spec.resources.limits = limits;
  if (hasAmounts(requests)) spec.resources.requests = requests;
}

/** Derives requests from limits, and host ports from container ports. Templates do not get these defaults. */
function deriveContainerFields({ resources, ports }: Container, spec: PodSpec, features: Features): void {
  if (resources?.limits && (!features.RewordedValidationErrors || hasAmounts(resources.limits))) {
    resources.requests ??= {};
    fillAmounts(resources.requests, resources.limits, () => true);
  }
  if (!spec.hostNetwork) return;
  for (const port of ports ?? []) port.hostPort ||= port.containerPort;
}

export function defaultPod(pod: Pod, { features }: Release): void {
  pod.spec ??= { containers: [] };
  const { spec } = pod;
  for (const container of spec.containers ?? []) deriveContainerFields(container, spec, features);
  for (const container of spec.initContainers ?? []) deriveContainerFields(container, spec, features);
  // The containers' amounts are added up before they are rounded.
  if (!features.PodLevelResourcesFixDefaulting) defaultPodLevelResources(spec, features);

  spec.enableServiceLinks ??= true;
  defaultSpec(spec, features.H2CContainerProbe ? "HTTP1" : undefined);
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) spec.terminationGracePeriodSeconds = 1;
  defaultPodWithoutSpec(pod);
}

/** Defaults a Pod's metadata and status. */
export function defaultPodWithoutSpec(pod: Pick<Pod, "metadata" | "status">): void {
  dropInitContainerAnnotations(pod.metadata?.annotations);
  const status = pod.status;
  if (!status) return;

  for (const list of [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses]) {
    for (const containerStatus of list ?? []) {
      roundUpQuantities(containerStatus.allocatedResources as MutableAmounts);
      defaultRequirements(containerStatus.resources);
    }
  }

  // Keep the first entry of podIPs in sync with podIP, which takes precedence.
  if (status.podIP && status.podIPs?.[0]?.ip !== status.podIP) status.podIPs = [{ ip: status.podIP }];
  else if (!status.podIP && status.podIPs?.[0]?.ip) status.podIP = status.podIPs[0].ip;
}
