/** Everything that the page draws of a moment, found once for all its parts. Pure. */
import type { Scene } from "../film/film.js";
import { type IngressPicture, ingressesIn } from "./ingresses.js";
import { machinesOf, type NodePicture } from "./nodes.js";
import { type PolicyPicture, policiesIn } from "./policies.js";
import { type Answering, answeringIn } from "./services.js";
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
}

export const pictureOf = (scene: Scene, isShown: (namespace: string) => boolean): ScenePicture => ({
  scene,
  ingresses: ingressesIn(scene, isShown),
  services: answeringIn(scene, isShown),
  groups: groupsOf(scene, isShown),
  volumes: volumesIn(scene, isShown),
  machines: machinesOf(scene, isShown),
  policies: policiesIn(scene, isShown),
});
