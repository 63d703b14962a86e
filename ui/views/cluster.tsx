/** The cluster's objects, one view at a time. */

import type { ComponentChild } from "preact";
import { useContext, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { loadPreference, savePreference } from "../browser/storage.js";
import { KubeconfigFlag } from "../components/kubeconfig-flag.js";
import { Code } from "../markdown/markdown.js";
import { hidesCauses, modelWithoutCauses, snapshotWithoutCauses } from "../model/causes.js";
import { filterToProblems, filterViewModel, type ViewFilter } from "../model/filter.js";
import { countPods } from "../model/map/groups.js";
import { countMaps } from "../model/map/map.js";
import { listNotices } from "../model/notices.js";
import { type ListedProblem, withProblems } from "../model/problems.js";
import { buildViewModel, type ViewModel } from "../model/view-model.js";
import { reasonsAt, type ShownReason } from "../model/wait-reasons.js";
import type { Actions } from "../state/actions.js";
import { namespaceFilter, type PageProps, type PageState, shownSnapshot } from "../state/page-state.js";
import { DnsQueryForm } from "./dns-query.js";
import { Events, filterEvents, latestEvents } from "./events.js";
import { FoundObjects } from "./found.js";
import { HiddenCauses } from "./hidden-causes.js";
import { InjectedFaults, ShownFaults, useInjectedFaults } from "./injected-faults.js";
import { NamespaceMaps } from "./map/map.js";
import { useRevealSubject } from "./map/reveal.js";
import { Nodes } from "./nodes.js";
import { Notices } from "./notices.js";
import { FoundKeys, RelatedKeys } from "./object-button.js";
import { usePlaceholders } from "./placeholders.js";
import { usePolledOrPending, useProblems } from "./problems.js";
import { RovingTabIndexContext, useRovingFocus } from "./roving.js";
import { Services } from "./services.js";
import { Toolbar, VIEWS, type ViewName } from "./toolbar.js";
import { Volumes } from "./volumes.js";
import { Workloads } from "./workloads.js";

/** No view folds or pages so few objects of a kind. */
const FEW_RESULTS = 8;

const NO_FILTER: ViewFilter = { query: "", problemsOnly: false };

/** Holds the selected view, and preserves it across reloads. */
function useView(): readonly [ViewName, (view: ViewName) => void] {
  const [view, setView] = useState<ViewName>(
    () => VIEWS.find((name) => name === loadPreference("sessionStorage", "view")) ?? "map",
  );
  const show = (next: ViewName): void => {
    setView(next);
    savePreference("sessionStorage", "view", next);
  };
  return [view, show];
}

/** Renders a view's content, or returns false if it is empty. */
function renderContent(view: ViewName, state: PageState, fullModel: ViewModel, filter: ViewFilter): ComponentChild {
  const { texts } = state;
  if (view === "events") {
    const events = filterEvents(latestEvents(state), filter);
    return events.length > 0 && <Events of={events} state={state} />;
  }

  // `moment` is the point in the history that the page shows. It is undefined for the live state.
  const waitReasons = reasonsAt(fullModel.hidesCauses ? [] : state.reasonLog, fullModel.snapshot, state.moment);
  const searchResults = filterViewModel(fullModel, filter.query, texts);
  const model = filter.problemsOnly ? filterToProblems(searchResults, waitReasons, view === "map") : searchResults;
  const objects = renderObjects(view, state, { model, fullModel, waitReasons });
  const unlisted = model.isFiltered ? model.unlisted : [];
  const exactMatches = objects ? listUnnamedMatches(view, model) : [];
  return (
    (unlisted.length > 0 || objects) && (
      <FoundKeys.Provider value={model.found}>
        <FoundObjects keys={exactMatches} label={texts.exactMatches} state={state} />
        <FoundObjects keys={unlisted} label={texts.unlisted} state={state} />
        {objects}
      </FoundKeys.Provider>
    )
  );
}

/** Lists the exact matches of a search, if the view may fold or page them. A node's pods are always symbols. */
function listUnnamedMatches(
  view: ViewName,
  { found = new Set(), groups, services, ingresses, volumes }: ViewModel,
): string[] {
  if (view === "nodes") return [...found].filter((key) => key.startsWith("Pod/"));
  const lists = [groups, services, ingresses, volumes.claims, volumes.unbound];
  return countPods(groups) > FEW_RESULTS || lists.some(({ length }) => length > FEW_RESULTS) ? [...found] : [];
}

interface FilteredView {
  readonly model: ViewModel;
  readonly fullModel: ViewModel;
  readonly waitReasons: ReadonlyMap<string, ShownReason>;
}

function renderObjects(
  view: Exclude<ViewName, "events">,
  state: PageState,
  { model, fullModel, waitReasons }: FilteredView,
): ComponentChild {
  const { texts } = state;
  const { groups, services, ingresses, volumes, nodes } = model;
  switch (view) {
    case "map":
      return (
        countMaps(model) > 0 && (
          <NamespaceMaps
            model={model}
            waitReasons={waitReasons}
            texts={texts}
            selectedNamespace={state.namespace}
            showsNamespaces={countMaps(fullModel) > 1}
          />
        )
      );
    case "workloads":
      return groups.length > 0 && <Workloads state={state} model={model} waitReasons={waitReasons} />;
    case "services":
      return services.length + ingresses.length > 0 && <Services state={state} model={model} />;
    case "volumes":
      return volumes.claims.length + volumes.unbound.length > 0 && <Volumes state={state} model={model} />;
    case "nodes":
      return nodes.length > 0 && <Nodes model={model} texts={texts} />;
  }
}

interface ViewContent {
  /** False if the view is empty. */
  readonly objects: ComponentChild;
  readonly notices: readonly ListedProblem[];
}

/** Memoizes a view's content, because large clusters are slow to render. */
function useContent(view: ViewName, state: PageState, filter: ViewFilter, actions: Actions): ViewContent {
  const { history, namespace, details, texts, reasonLog, moment } = state;
  const snapshot = shownSnapshot(state);
  const isHidden = hidesCauses(state);
  // The live snapshot is mutated in place, so depend on the last change too.
  const model = useMemo(
    () =>
      isHidden
        ? modelWithoutCauses(buildViewModel(snapshotWithoutCauses(snapshot), namespaceFilter(state)))
        : buildViewModel(snapshot, namespaceFilter(state)),
    [snapshot, history.changes.at(-1), namespace, isHidden],
  );
  const selected = model.services.find(({ key }) => key === details?.key);
  const problems = useProblems(state, model, actions);
  const usage = usePolledOrPending(
    view === "volumes" && moment === undefined && !isHidden,
    () => actions.loadUsage(),
    [],
  );
  const placeholders = usePlaceholders(state, actions);
  return useMemo(() => {
    const fullModel = { ...withProblems(model, problems), placeholders, selected, usage };
    const withOtherKinds = filter.problemsOnly && (view === "map" || view === "workloads");
    return {
      objects: renderContent(view, state, fullModel, filter),
      notices: listNotices(fullModel, { isShown: namespaceFilter(state), withOtherKinds }),
    };
  }, [view, filter, model, problems, placeholders, selected, usage, texts, reasonLog, moment]);
}

interface EmptyProps {
  readonly view: ViewName;
  readonly state: PageState;
  readonly filter: ViewFilter;
  readonly onClear: () => void;
}

/** Replaces a view that has nothing to show. If a filter is set, offers to clear it. */
function Empty({ view, state: { texts, lab, moment }, filter, onClear }: EmptyProps) {
  const flag = useContext(KubeconfigFlag);
  const query = filter.query.trim();
  if (query || filter.problemsOnly) {
    const queryText = filter.problemsOnly ? texts.noProblemsFor(query) : texts.noResults(query);
    const noProblems = moment === undefined ? texts.noProblems : texts.noPastProblems;
    return (
      <div class="nothing">
        <p role="status">{query ? queryText : noProblems}</p>
        <button type="button" onClick={onClear}>
          {texts.showAll}
        </button>
      </div>
    );
  }

  const emptyMessages = {
    services: texts.noServices,
    volumes: texts.noVolumes,
    nodes: texts.noNodes,
    events: texts.noEvents,
  };
  const isPodView = view === "map" || view === "workloads";
  const isLive = moment === undefined;
  return (
    <div class="nothing">
      <p>{isPodView ? texts.noWorkloads : emptyMessages[view]}</p>
      {isPodView && !lab && isLive && flag !== undefined && (
        <Code text={`kubectl${flag} create deployment web --image nginx --replicas 3`} />
      )}
    </div>
  );
}

export function Cluster({ state, actions }: PageProps) {
  const [view, setView] = useView();
  const [filter, setFilter] = useState(state.savedFilter ?? NO_FILTER);
  const changeFilter = (next: ViewFilter): void => {
    setFilter(next);
    actions.saveFilter(next);
  };
  const { objects, notices } = useContent(view, state, filter, actions);
  const faults = useInjectedFaults(state, actions);

  const panel = useRef<HTMLDivElement>(null);
  const rovingFocusProps = useRovingFocus(panel);
  // Scroll to the top when the view or filter changes.
  useLayoutEffect(() => {
    panel.current?.parentElement?.scrollTo(0, 0);
  }, [view, filter]);
  useRevealSubject(panel, state.lab?.course);

  const isListingProblems = filter.problemsOnly && notices.length > 0;
  // The keys of the objects that are related to the selected one.
  const related = useContext(RelatedKeys);
  const clearFilter = (): void => {
    changeFilter(NO_FILTER);
    // Move the focus to the tab, because the focused button is about to disappear.
    document.getElementById(`tab-${view}`)?.focus();
  };

  return (
    <main class={related.size > 0 ? "cluster calm" : "cluster"}>
      <Toolbar view={view} filter={filter} texts={state.texts} onView={setView} onFilter={changeFilter} />
      <HiddenCauses state={state} actions={actions} nextFocus={`tab-${view}`} />
      <div
        key={view}
        ref={panel}
        id="view"
        class="view"
        role="tabpanel"
        aria-labelledby={`tab-${view}`}
        {...rovingFocusProps}
      >
        <RovingTabIndexContext.Provider value={true}>
          <Notices of={notices} state={state} />
          <InjectedFaults of={faults} texts={state.texts} />
          {view === "services" && <DnsQueryForm state={state} actions={actions} />}
          <ShownFaults.Provider value={faults}>
            {objects ||
              (!isListingProblems && <Empty view={view} state={state} filter={filter} onClear={clearFilter} />)}
          </ShownFaults.Provider>
        </RovingTabIndexContext.Provider>
      </div>
    </main>
  );
}
