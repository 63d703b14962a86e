/** Finds the held container that keeps a pod, a workload or a Service from working. It reads only specs and statuses. */
import { matchesLabelSet } from "../../api/kinds/labels.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Container, PodTemplateSpec } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod, SERVICES } from "../../client/api.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import type { HeldContainer } from "../../kubelet/pod/hold.js";
import { statusesOf } from "../../kubelet/pod/spec.js";
import { referencedPorts } from "./container.js";
import type { MappedImages } from "./mapped-images.js";

interface Workload extends ApiObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly template?: PodTemplateSpec;
  };
}

const containersOf = (spec: PodTemplateSpec["spec"]): Container[] => [
  ...(spec?.initContainers ?? []),
  ...(spec?.containers ?? []),
];

/** Whether a container had completed before its image was held, as in the origin of a fork, and does not run again. */
function hasCompleted(pod: Pod, container: Container): boolean {
  const isInit = pod.spec.initContainers?.includes(container) === true;
  const restartPolicy = container.restartPolicy ?? (isInit ? "Never" : pod.spec.restartPolicy);
  const status = statusesOf(pod).find(({ name }) => name === container.name);
  return restartPolicy !== "Always" && status?.state?.terminated?.exitCode === 0;
}

export class HeldPods {
  /** `isReplaced` says whether `mockube run` for a workload serves the pod with this UID. */
  constructor(
    private readonly images: Pick<MappedImages, "hasHolds" | "findHold">,
    private readonly informers: () => Informers,
    private readonly isReplaced: (uid: string) => boolean,
  ) {}

  inPod(pod: Pod): HeldContainer | undefined {
    const { name = "", uid = "" } = pod.metadata;
    if (!this.images.hasHolds || !isPodActive(pod) || this.isReplaced(uid)) return undefined;
    for (const container of containersOf(pod.spec)) {
      const hold = this.images.findHold(container);
      if (hold && !hasCompleted(pod, container)) return { pod: name, container: container.name, hold };
    }
    return undefined;
  }

  /** Returns undefined if a container that does run names the port. */
  atPort(pod: Pod, port: number): HeldContainer | undefined {
    const held = this.inPod(pod);
    const servesPort = (container: Container): boolean =>
      !this.images.findHold(container) && referencedPorts(container).includes(port);
    return held && !containersOf(pod.spec).some(servesPort) ? held : undefined;
  }

  /** Returns undefined if the workload is about to lose its held pods, because of its template or its replica count. */
  inWorkload({ metadata, spec }: Workload): HeldContainer | undefined {
    if (!this.images.hasHolds || !spec?.template || spec.replicas === 0) return undefined;
    if (!containersOf(spec.template.spec).some(this.images.findHold)) return undefined;
    const pods = this.select(metadata.namespace, spec.template.metadata?.labels);
    return pods.map((pod) => this.inPod(pod)).find(Boolean);
  }

  /** Returns undefined if any pod of the Service is not held. */
  behindService(namespace: string, name: string): HeldContainer | undefined {
    if (!this.images.hasHolds) return undefined;
    const selector = this.informers().informer(SERVICES).get(namespace, name)?.spec.selector;
    const held = selector ? this.select(namespace, selector).map((pod) => this.inPod(pod)) : [];
    return held.every(Boolean) ? held[0] : undefined;
  }

  private select(namespace: string | undefined, labels: Readonly<Record<string, string>> = {}): Pod[] {
    const pods = this.informers().informer<Pod>(PODS).list(namespace);
    return pods.filter((pod) => isPodActive(pod) && matchesLabelSet(labels, pod.metadata.labels));
  }
}
