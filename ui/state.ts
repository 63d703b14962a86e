/** The state of the page: data from the server, and the user's choices. */
import type { Kit } from "./class/state.js";
import type { EditingSession, Editor } from "./editor/editor.js";
import type { FileList } from "./editor/protocol.js";
import type { ClusterHistory, ClusterSnapshot } from "./history/history.js";
import type { RecordedReasons } from "./history/wait-reasons.js";
import type { LabPanelState } from "./lab/state.js";
import type { TerminalTabs } from "./lab/terminals.js";
import type { ViewFilter } from "./model/filter.js";
import type { ShownFinding, StorageFacts } from "./model/reasons.js";
import type { Texts } from "./texts/index.js";

/** What the server says about the selected object. It describes the present, whatever moment is shown. */
export interface Details {
  readonly key: string;
  /** The explanation from `mockube why`. */
  readonly why?: string;
  /** Whether the object is not waiting for anything. */
  readonly isSettled?: boolean;
  /** All that `mockube why` prints for a healthy Service or Ingress, or else only its URLs. */
  readonly notes?: string;
  /** The findings of `mockube check`. */
  readonly findings?: readonly ShownFinding[];
  /** Takes the place of `why` if a fix has several steps. */
  readonly causes?: readonly ShownFinding[];
  /** One message for each container command that was skipped rather than run. */
  readonly skipped?: readonly string[];
  /** The facts about a volume, or about the volume of a claim. */
  readonly storage?: StorageFacts;
  readonly yaml?: string;
  /** The message to show if the object has neither YAML nor an explanation. */
  readonly gone?: string;
}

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
  readonly editor?: Readonly<{ View: typeof Editor; session: EditingSession; name?: string; takesFocus: boolean }>;
  readonly maximized?: "editor" | "terminal" | "map";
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
