import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { KindHook } from "../../api/kinds/kind.js";
import type { DecisionJournal } from "../../client/component/journal.js";
import type { Informers } from "../../client/index.js";
import type { PhraseTranslator } from "../../controllers/why/sentence.js";
import type { ConfigLookup } from "../../kubelet/config.js";
import type { SkippedCommand } from "../../kubelet/logs/skipped.js";
import type { RawFinding } from "./finding.js";
import type { SkipHistory } from "./skip-history.js";
import type { CheckSubject } from "./workloads.js";
import type { WriteLoopDetector } from "./write-loops.js";

export type SimilarNameSearch = (wanted: string) => string[];

/** The cluster state that the rules of `mockube check` read. */
export interface CheckContext {
  readonly kinds: KindCatalogue;
  readonly informers: Informers;
  /** The controllers' records of what each object is waiting for. */
  readonly journal: DecisionJournal;
  readonly writeLoops: WriteLoopDetector;
  readonly skipHistory: SkipHistory;
  readonly clusterDomain: string;
  /** Set only during a pass over many objects: see `withNameCache`. */
  readonly nameSearches?: Map<string, SimilarNameSearch>;
  now(): number;
  /** Why DNS has rejected the Corefile in its ConfigMap, if it has. */
  corefileError(): string | undefined;
  /** Finds ConfigMaps and Secrets as a running container read them at its start. */
  configAtStart(podUid: string, container: string): ConfigLookup | undefined;
  /** Lists the commands of a container that mockube skipped instead of running. */
  skippedCommands(podUid: string, container: string): readonly SkippedCommand[];
}

/** Inspects one object and returns its findings, without side effects. */
export type CheckRule<T = ConventionalObject> = KindHook<
  [context: CheckContext, subject: CheckSubject<T>, translate: PhraseTranslator],
  RawFinding[]
>;
