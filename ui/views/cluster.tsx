import { useContext } from "preact/hooks";
import type { Actions } from "../actions.js";
import { reasonsAt } from "../film/told.js";
import { pictureOf } from "../picture/picture.js";
import { type PageState, sceneOf, shows } from "../state.js";
import { Belonging } from "./choose.js";
import { Events } from "./events.js";
import { NamespaceMaps } from "./map/map.js";
import { Nodes } from "./nodes.js";
import { Services } from "./services.js";
import { Volumes } from "./volumes.js";
import { Workloads } from "./workloads.js";

interface ClusterProps {
  readonly state: PageState;
  readonly actions: Actions;
}

/** The views of the cluster's objects. */
export function Cluster({ state, actions }: ClusterProps) {
  const { words, moment, told } = state;
  const scene = sceneOf(state);
  const picture = pictureOf(scene, shows(state));
  const waits = reasonsAt(told, scene, moment);
  const belonging = useContext(Belonging);
  return (
    <main class={belonging.size > 0 ? "calm" : undefined}>
      <NamespaceMaps picture={picture} waits={waits} words={words} />
      <Workloads state={state} picture={picture} waits={waits} />
      <Services state={state} picture={picture} actions={actions} />
      <Volumes state={state} picture={picture} />
      <Nodes picture={picture} words={words} />
      <Events state={state} />
    </main>
  );
}
