import { useEffect, useMemo, useRef } from "preact/hooks";
import { Mirror, MirrorNotice } from "../class/mirror.js";
import { KitBar } from "../class/show-kit.js";
import { MaximizeButton, Pane } from "../components/pane.js";
import { Terminal } from "../lab/terminal.js";
import { Lab } from "../lab/view.js";
import { createRelatedFinder } from "../model/related.js";
import { type PageProps, type PageState, shownSnapshot } from "../state/page-state.js";
import { Cluster } from "../views/cluster.js";
import { Details } from "../views/details.js";
import { RelatedKeys, SelectedKey } from "../views/object-button.js";
import { Header } from "./header.js";

const NONE: ReadonlySet<string> = new Set();

const haveSameKeys = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean => a.size === b.size && a.isSubsetOf(b);

/**
 * Returns the keys related to the selection. The same Set instance is returned while its contents are equal, because a
 * new context value re-renders every `ObjectButton`.
 */
function useRelatedKeys(state: PageState): ReadonlySet<string> {
  const stableKeys = useRef(NONE);
  const snapshot = shownSnapshot(state);
  const key = state.details?.key;
  // The live snapshot is mutated in place, so depend on the last change too.
  const findRelated = useMemo(() => createRelatedFinder(snapshot), [snapshot, state.history.changes.at(-1)]);
  const currentKeys = useMemo(() => (key ? findRelated(key) : NONE), [findRelated, key]);
  if (!haveSameKeys(currentKeys, stableKeys.current)) stableKeys.current = currentKeys;
  return stableKeys.current;
}

export function Page({ state, actions }: PageProps) {
  const { lab, kit, details, texts, files, editor } = state;
  // A step's setup may add files.
  useEffect(() => void (lab && actions.refreshFiles()), [lab?.course.begun]);
  const related = useRelatedKeys(state);
  return (
    <SelectedKey.Provider value={details?.key}>
      <RelatedKeys.Provider value={related}>
        <Header state={state} actions={actions} />
        <div class="workspace" data-maximized={state.maximized}>
          {lab && (
            <Pane name="lesson" label={texts.resize.lesson}>
              <Lab state={lab} texts={texts} actions={actions} files={files} />
            </Pane>
          )}
          {editor && <editor.View state={state} actions={actions} session={editor.session} />}
          <div class="stage">
            <div class="objects">
              <div class="cluster-pane">
                {kit && <KitBar of={kit} language={state.language} />}
                <div class="corner">{lab && <MaximizeButton pane="map" state={state} actions={actions} />}</div>
                <Cluster state={state} actions={actions} />
              </div>
              {details && (
                <Pane name="details" label={texts.resize.details}>
                  <aside key={details.key}>
                    <Details of={details} state={state} actions={actions} />
                  </aside>
                </Pane>
              )}
            </div>
            {lab?.course.terminal && (
              <Pane name="terminal" label={texts.resize.terminal}>
                {state.visitor === "teacher" && <Mirror state={state} actions={actions} />}
                <Terminal tabs={state.terminals} texts={texts} actions={actions}>
                  {state.visitor === "learner" && <MirrorNotice language={state.language} />}
                  <MaximizeButton pane="terminal" state={state} actions={actions} />
                </Terminal>
              </Pane>
            )}
          </div>
        </div>
      </RelatedKeys.Provider>
    </SelectedKey.Provider>
  );
}
