import type { KindCatalogue } from "../api/kinds/catalogue.js";
import type { ConventionalObject } from "../api/kinds/conventions.js";
import type { Gateway } from "../api/kinds/gateway-api.js";
import type { Kind, KindHook } from "../api/kinds/kind.js";
import type { Service, ServicePort } from "../api/kinds/schema/api/core.v1.js";
import type { Event, PersistentVolume } from "../client/api.js";
import type { DecisionJournal } from "../client/explanations/journal.js";
import type { AdviceReader } from "../client/explanations/usage.js";
import type { Client, Informers } from "../client/index.js";
import type { ClusterNames } from "../dns/corefile/cluster-names.js";
import type { ContainerAccess } from "../kubelet/containers/container-access.js";
import type { ContainerAttempt } from "../kubelet/pod/program-state.js";
import type { ImageInventory } from "../simulation/images/real-image-advice.js";
import type { BuiltInObject } from "./built-ins/objects.js";
import type { Advice } from "./causes/advice.js";
import type { DataHistory } from "./data/store.js";
import type { ErasureWarning } from "./erasures/warnings.js";
import type { InjectedFault, ListedFault } from "./faults.js";
import type { RawFinding } from "./finding.js";
import type { FormerPod } from "./network/former-addresses.js";
import type { ProxyRecord } from "./refusals/proxy-record.js";
import type { PhraseTranslator } from "./sentence.js";
import type { SkipHistory } from "./skip-history.js";
import type { RefusedUpdateRecord } from "./updates/record.js";
import type { CheckSubject } from "./workloads.js";
import type { WriteLoopDetector } from "./write-loops.js";

export type SimilarNameSearch = (wanted: string) => string[];

/** `true` if an object is in the desired state. Otherwise the reason, with `isUnreachable` set if waiting will not help. */
export type WaitVerdict = true | { readonly because: string; readonly isUnreachable?: true };

export interface UnmatchedImages {
  /** The names of `realImages` that have matched no container since the cluster started. */
  readonly names: readonly string[];
  /** The images that containers had, starting with those that are not real. */
  readonly seen: readonly string[];
}

export type ContainerFacts = Pick<
  ContainerAccess,
  "configAtStart" | "evidence" | "findListeners" | "realRunOf" | "refusals" | "skippedCommands" | "standInOf"
>;

/** What is on the storage of a volume. The volume's object need not exist any more. */
export interface VolumeFiles {
  hasFiles(volume: PersistentVolume): boolean;
  /** Undefined for a folder on a node's own disk, and for storage that is missing. */
  usedBytes(volume: PersistentVolume): number | undefined;
}

/** All that the diagnosis knows of a cluster, and of who asks. */
export interface CheckContext extends ContainerFacts, AdviceReader {
  readonly kinds: KindCatalogue;
  readonly client: Client;
  readonly informers: Informers;
  /** The controllers' records of what each object is waiting for. */
  readonly journal: DecisionJournal;
  readonly writeLoops: WriteLoopDetector;
  readonly refusedUpdates: RefusedUpdateRecord;
  readonly proxyRecord: ProxyRecord;
  readonly skipHistory: SkipHistory;
  readonly dataHistory: DataHistory;
  readonly volumeFiles: VolumeFiles;
  /** Why the last pod that a Job deleted had failed, by the Job's UID. */
  readonly deletedPods: Map<string, Advice>;
  /** The deleted pods that had these addresses last. */
  readonly formerAddresses: Map<string, FormerPod>;
  /** The revisions of workloads whose pods have worked, but may be gone. */
  readonly workingRevisions: Set<string>;
  readonly clusterDomain: string;
  /** Set if the cluster serves Gateways. */
  readonly gateways?: { serves(gateway: Gateway): boolean; gatewayAt(address: string): Gateway | undefined };
  /** Set only during a pass over many objects: see `withNameCache`. */
  readonly nameSearches?: Map<string, SimilarNameSearch>;
  /** Set only while an answer is being written: see `withErasureWarnings`. */
  readonly erasureWarnings?: readonly ErasureWarning[];
  /** Whether timers fire only when the user advances the clock. */
  readonly hasManualClock: boolean;
  now(): number;
  /** The objects of a new cluster with these options that nothing restores while it runs. */
  builtInObjects(): readonly BuiltInObject[];
  /** Judges an object as `cluster.wait(…, "ready")` does. */
  readyVerdict(kind: Kind, object: ConventionalObject): WaitVerdict;
  /** Returns the last lines of the log of one run of a container, or "" if it has none. */
  logTail(attempt: ContainerAttempt, lines: number): string;
  /** Whether containers with this image run something real. */
  isMapped(image: string): boolean;
  /** What the advice to run real images is based on. */
  listImages(): ImageInventory;
  /** The images whose mappings have served no container. */
  unusedMappings(): readonly string[];
  /** Undefined without real images. */
  unmatchedRealImages(): UnmatchedImages | undefined;
  readonly faults: {
    /** The active faults of nodes, containers and the network. */
    describe(): readonly InjectedFault[];
    /** The faults of all types. */
    list(): readonly ListedFault[];
  };
  /** The Warning Events of a namespace, or of all. */
  warningEvents(namespace?: string): readonly Event[];
  /** The ports of this machine that lead into the cluster. */
  published(): {
    readonly ingress?: { readonly port: number; readonly tlsPort?: number } | undefined;
    readonly servicePorts?: {
      findHostPort(service: Service, port: ServicePort): Promise<number | undefined>;
      list(): readonly { readonly port: number }[];
    };
  };
  /** Why DNS has rejected the Corefile in its ConfigMap, if it has. */
  corefileError(): string | undefined;
  /** Whether the Corefile that is in use answers for the cluster domain, and whether a file has replaced the ConfigMap. */
  clusterNames(): { readonly state: ClusterNames; readonly isFromFile: boolean };
}

/** Inspects one object and returns its findings, without side effects. */
export type CheckRule<T = ConventionalObject> = KindHook<
  [context: CheckContext, subject: CheckSubject<T>, translate: PhraseTranslator],
  RawFinding[]
>;
