/** The state of the page: data from the server, and the user's choices. */

import type { FunctionComponent } from "preact";
import type { ClusterHistory, ClusterSnapshot } from "../history/history.js";
import type { ViewFilter } from "../model/filter.js";
import type { Details } from "../model/reasons.js";
import type { RecordedReasons } from "../model/wait-reasons.js";
import type { Kit } from "../protocol/class.js";
import type { FileList } from "../protocol/editor.js";
import type { LabPanelState } from "../protocol/lab.js";
import type { Texts } from "../texts/index.js";
import type { Actions, MaximizablePane } from "./actions.js";
import type { EditingSession } from "./editing-session.js";

/** A query from the page's DNS form, and its result. */
export interface DnsLookup {
  readonly name: string;
  /** The namespace from which the name was looked up. */
  readonly from: string;
  readonly type: string;
  /** An explanation of the result. */
  readonly rule?: string;
  readonly answers: readonly string[];
  /** Each full name that was queried, with its response code. */
  readonly tried: readonly { readonly name: string; readonly rcode: string }[];
}

/** The component of the editor, which the state holds once it has been loaded. */
type EditorView = FunctionComponent<PageProps & { readonly session: EditingSession }>;

export interface PageState extends LabPanelState {
  /**
   * The selected language. It may differ from `texts.language`, because a lab can have translations that the UI lacks.
   */
  readonly language: string;
  readonly texts: Texts;
  readonly history: ClusterHistory;
  /** Whether the page is connected to the server. */
  readonly isConnected: boolean;
  /** The value of `KubeconfigFlag`. */
  readonly kubeconfigFlag?: string;
  /** The moment that is shown; undefined means now. */
  readonly moment: number | undefined;
  /** The moment that was shown until it left the recording, as after a restart. */
  readonly lostMoment?: number;
  /** The search that was set when the page was loaded. */
  readonly savedFilter?: ViewFilter;
  /** The selected namespace, or "" for all namespaces except `kube-system`. */
  readonly namespace: string;
  readonly details: Details | undefined;
  readonly isPlaying: boolean;
  /** The playback speed, in changes per second. */
  readonly speed: number;
  /** The wait reasons recorded since the page was opened. */
  readonly reasonLog: readonly RecordedReasons[];
  readonly dnsLookup: DnsLookup | undefined;
  readonly terminals: TerminalTabs;
  /** The files of the lab. Absent if the page has no editor. */
  readonly files?: FileList;
  /** The open editor. Each new object asks it to show the file `name`. */
  readonly editor?: Readonly<{ View: EditorView; session: EditingSession; name?: string; takesFocus: boolean }>;
  readonly maximized?: MaximizablePane;
  /** The kubeconfig and files that a learner needs to work locally. Set only in a class. */
  readonly kit?: Kit;
  /** Who has opened a learner's page. Set only in a class. */
  readonly visitor?: "learner" | "teacher";
}

/** Returns the objects at the moment that is shown. */
export const shownSnapshot = ({ history, moment }: PageState): ClusterSnapshot =>
  moment === undefined ? history.currentSnapshot : history.snapshotAt(moment);

/**
 * Returns the namespace to display next to an object's name. Returns undefined if a single namespace is selected, or if
 * the object is cluster-scoped or in `default`.
 */
export function namespaceToDisplay(state: Pick<PageState, "namespace">, namespace: string): string | undefined {
  const showsAllNamespaces = state.namespace === "";
  if (!showsAllNamespaces || namespace === "" || namespace === "default") return undefined;
  return namespace;
}

/** Returns a predicate for the visible namespaces. Cluster-scoped objects are always visible. */
export const namespaceFilter =
  ({ namespace }: Pick<PageState, "namespace">) =>
  (candidate: string): boolean => {
    if (candidate === "") return true;
    const showsAllNamespaces = namespace === "";
    return showsAllNamespaces ? candidate !== "kube-system" : candidate === namespace;
  };

export interface PageProps {
  readonly state: PageState;
  readonly actions: Actions;
}

export interface TerminalTabs {
  readonly ids: readonly number[];
  readonly activeId: number;
}
