/** The cluster's objects, one view at a time. */
import type { ComponentChild } from "preact";
import { useContext, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Actions } from "../actions.js";
import { reasonsAt } from "../history/wait-reasons.js";
import { Code } from "../lab/markdown.js";
import { problemsIn, search } from "../model/filter.js";
import { countMaps } from "../model/map/map.js";
import { pictureOf, type ScenePicture } from "../model/view-model.js";
import { namespaceFilter, type PageState, sceneOf } from "../state.js";
import { loadChoice, saveChoice } from "../storage.js";
import { DnsQueryForm } from "./dns-query.js";
import { Events, filterEvents, latestEvents } from "./events.js";
import { NamespaceMaps } from "./map/map.js";
import { Nodes } from "./nodes.js";
import { RelatedKeys } from "./object-button.js";
import { Roving, useRovingFocus } from "./roving.js";
import { Services } from "./services.js";
import { Toolbar, VIEWS, type ViewFilter, type ViewName } from "./toolbar.js";
import { Volumes } from "./volumes.js";
import { Workloads } from "./workloads.js";

const NO_FILTER: ViewFilter = { query: "", problemsOnly: false };

/** The view survives a reload. */
function useView(): readonly [ViewName, (view: ViewName) => void] {
  const [view, setView] = useState<ViewName>(
    () => VIEWS.find((name) => name === loadChoice("sessionStorage", "view")) ?? "map",
  );
  const show = (next: ViewName): void => {
    setView(next);
    saveChoice("sessionStorage", "view", next);
  };
  return [view, show];
}

/** The content of a view; false if it has nothing to show. */
function contentOf(view: ViewName, state: PageState, whole: ScenePicture, filter: ViewFilter): ComponentChild {
  const { words } = state;
  if (view === "events") {
    const events = filterEvents(latestEvents(state), filter);
    return events.length > 0 && <Events of={events} words={words} />;
  }
  const waits = reasonsAt(state.told, whole.scene, state.moment);
  const found = search(whole, filter.query);
  const picture = filter.problemsOnly ? problemsIn(found, waits, view === "map") : found;
  const { groups, services, ingresses, volumes, machines } = picture;
  switch (view) {
    case "map":
      return (
        countMaps(picture) > 0 && (
          <NamespaceMaps picture={picture} waits={waits} words={words} showsNamespaces={countMaps(whole) > 1} />
        )
      );
    case "workloads":
      return groups.length > 0 && <Workloads state={state} picture={picture} waits={waits} />;
    case "services":
      return services.length + ingresses.length > 0 && <Services state={state} picture={picture} />;
    case "volumes":
      return volumes.claims.length + volumes.loose.length > 0 && <Volumes state={state} picture={picture} />;
    case "nodes":
      return machines.length > 0 && <Nodes picture={picture} words={words} />;
  }
}

/** Large clusters are slow to draw, so the content is reused until something that it shows has changed. */
function useContent(view: ViewName, state: PageState, filter: ViewFilter): ComponentChild {
  const { film, namespace, details, words, told, moment } = state;
  const scene = sceneOf(state);
  // The live snapshot is mutated in place, so depend on the last change too.
  const picture = useMemo(() => pictureOf(scene, namespaceFilter(state)), [scene, film.changes.at(-1), namespace]);
  const selected = picture.services.find(({ key }) => key === details?.key);
  return useMemo(
    () => contentOf(view, state, { ...picture, selected }, filter),
    [view, filter, picture, selected, words, told, moment],
  );
}

interface EmptyProps {
  readonly view: ViewName;
  readonly state: PageState;
  readonly filter: ViewFilter;
  readonly onClear: () => void;
}

function Empty({ view, state: { words, lab, moment }, filter, onClear }: EmptyProps) {
  const query = filter.query.trim();
  if (query || filter.problemsOnly) {
    const text = filter.problemsOnly ? words.noProblemsFor(query) : words.noResults(query);
    return (
      <div class="nothing">
        <p role="status">{query ? text : words.noProblems}</p>
        <button type="button" onClick={onClear}>
          {words.showAll}
        </button>
      </div>
    );
  }
  const texts = { services: words.noServices, volumes: words.noVolumes, nodes: words.noNodes, events: words.noEvents };
  const isOfPods = view === "map" || view === "workloads";
  return (
    <div class="nothing">
      <p>{isOfPods ? words.noWorkloads : texts[view]}</p>
      {isOfPods && !lab && moment === undefined && (
        <Code text="kubectl create deployment web --image nginx --replicas 3" />
      )}
    </div>
  );
}

interface ClusterProps {
  readonly state: PageState;
  readonly actions: Actions;
}

export function Cluster({ state, actions }: ClusterProps) {
  const [view, setView] = useView();
  const [filter, setFilter] = useState(NO_FILTER);
  const content = useContent(view, state, filter);
  const panel = useRef<HTMLDivElement>(null);
  const roving = useRovingFocus(panel);
  // a new view or result starts at its top
  useLayoutEffect(() => {
    panel.current?.parentElement?.scrollTo(0, 0);
  }, [view, filter]);
  const belonging = useContext(RelatedKeys);
  const clear = (): void => {
    setFilter(NO_FILTER);
    // the button that had the focus is about to disappear
    document.getElementById(`tab-${view}`)?.focus();
  };
  return (
    <main class={belonging.size > 0 ? "cluster calm" : "cluster"}>
      <Toolbar view={view} filter={filter} words={state.words} onView={setView} onFilter={setFilter} />
      <div key={view} ref={panel} id="view" class="view" role="tabpanel" aria-labelledby={`tab-${view}`} {...roving}>
        <Roving.Provider value={true}>
          {view === "services" && <DnsQueryForm state={state} actions={actions} />}
          {content || <Empty view={view} state={state} filter={filter} onClear={clear} />}
        </Roving.Provider>
      </div>
    </main>
  );
}
