/** The view model of a snapshot, computed once and shared by all views. Pure. */
import type { Scene } from "../history/history.js";
import { type IngressPicture, ingressesIn } from "./ingresses.js";
import { type NodePicture, nodesOf } from "./nodes.js";
import { type PolicyPicture, policiesIn } from "./policies.js";
import { type Answering, answeringIn, dnsNamesOf } from "./services.js";
import { type VolumesPicture, volumesIn } from "./volumes.js";
import { groupsOf, type WorkloadPicture } from "./workloads.js";

export interface ScenePicture {
  readonly scene: Scene;
  readonly ingresses: readonly IngressPicture[];
  readonly services: readonly Answering[];
  readonly groups: readonly WorkloadPicture[];
  readonly volumes: VolumesPicture;
  readonly machines: readonly NodePicture[];
  readonly policies: readonly PolicyPicture[];
  /** By the keys of the pods. */
  readonly dnsNames: ReadonlyMap<string, readonly string[]>;
  /** The selected object, if it is a Service. */
  readonly selected?: Answering;
}

export function pictureOf(scene: Scene, isShown: (namespace: string) => boolean): ScenePicture {
  const services = answeringIn(scene, isShown);
  return {
    scene,
    ingresses: ingressesIn(scene, isShown),
    services,
    groups: groupsOf(scene, isShown),
    volumes: volumesIn(scene, isShown),
    machines: nodesOf(scene, isShown),
    policies: policiesIn(scene, isShown),
    dnsNames: dnsNamesOf(services),
  };
}
