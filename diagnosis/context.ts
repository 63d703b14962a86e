import type { KindCatalogue } from "../api/kinds/catalogue.js";
import type { ConventionalObject } from "../api/kinds/conventions.js";
import type { Gateway } from "../api/kinds/gateway-api.js";
import type { Kind, KindHook } from "../api/kinds/kind.js";
import type { ApiObject } from "../api/kinds/object.js";
import type { Service, ServicePort } from "../api/kinds/schema/api/core.v1.js";
import type { Event, PersistentVolume } from "../client/api.js";
import type { DecisionJournal } from "../client/explanations/journal.js";
import type { AdviceReader } from "../client/explanations/usage.js";
import type { Client } from "../client/index.js";
import type { ImageInventory } from "../containers/contract/index.js";
import type { ClusterNames } from "../dns/corefile/cluster-names.js";
import type { ContainerAccess } from "../kubelet/containers/container-access.js";
import type { ContainerAttempt } from "../kubelet/pod/program-state.js";
import type { Advice } from "./findings/advice.js";
import type { OwnFinding, RawFinding } from "./findings/finding.js";
import type { PhraseTranslator } from "./findings/sentence.js";
import type { SearchContext } from "./objects/similar-names.js";
import type { CheckSubject } from "./objects/workloads.js";
import type { InjectedFault, ListedFault } from "./records/faults.js";
import type { FormerPod } from "./records/former-addresses.js";
import type { FailingOperation } from "./records/former-failures.js";
import type { ObjectHistory } from "./records/object-history.js";
import type { ProxyRecord } from "./records/proxy-record.js";
import type { RefusedUpdateRecord } from "./records/refused-updates.js";
import type { SkipHistory } from "./records/skip-history.js";
import type { DataHistory } from "./records/volumes/store.js";
import type { WriteLoopDetector } from "./records/write-loops.js";

/** `true` if an object is in the desired state. Otherwise the reason, with `isUnreachable` set if waiting will not help. */
export type WaitVerdict = true | { readonly because: string; readonly isUnreachable?: true };

export interface UnmatchedImages {
  /** The names of `realImages` that have matched no container since the cluster started. */
  readonly names: readonly string[];
  /** The images that containers had, starting with those that are not real. */
  readonly seen: readonly string[];
}

export interface ConfigDigest {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  readonly digest: string;
}

export type ContainerFacts = Pick<
  ContainerAccess,
  "configAtStart" | "evidence" | "findListeners" | "realRunOf" | "refusals" | "skippedCommands" | "externalProgramOf"
>;

/** What is on the storage of a volume. The volume's object need not exist any more. */
export interface VolumeFiles {
  /** With `subPath`, only that folder of the volume counts. */
  hasFiles(volume: PersistentVolume, subPath?: string): boolean;
  /** Undefined for a folder on a node's own disk, and for storage that is missing. */
  usedBytes(volume: PersistentVolume): number | undefined;
}

/** The TCP ports on which local programs listen. Their addresses are not known. */
interface LocalPorts {
  /** Undefined unless a local program serves the pod, and has a network of its own, so that all its ports are seen. */
  find(uid: string): readonly number[] | undefined;
  /** The ports are polled, so call this before an answer that names them. */
  refresh(): Promise<void>;
}

/** The complete manifest of an object that a new cluster has. */
export type BuiltInObject = ApiObject & { readonly apiVersion: string; readonly kind: string };

interface ErasureWarning {
  readonly finding: RawFinding;
  /** The namespaces whose answers have the warning. */
  readonly namespaces: ReadonlySet<string>;
}

/** All that the diagnosis knows of a cluster, and of who asks. */
export interface CheckContext extends ContainerFacts, AdviceReader, SearchContext {
  readonly kinds: KindCatalogue;
  readonly client: Client;
  /** The controllers' records of what each object is waiting for. */
  readonly journal: DecisionJournal;
  readonly writeLoops: WriteLoopDetector;
  readonly refusedUpdates: RefusedUpdateRecord;
  readonly proxyRecord: ProxyRecord;
  readonly skipHistory: SkipHistory;
  readonly dataHistory: DataHistory;
  readonly objectHistory: ObjectHistory;
  readonly volumeFiles: VolumeFiles;
  readonly localPorts: LocalPorts;
  /** Why the last pod that a Job deleted had failed, by the Job's UID, and why a Helm test had, by `keyOfObject`. */
  readonly deletedPods: Map<string, Advice>;
  /** The deleted pods that had these addresses last. */
  readonly formerAddresses: Map<string, FormerPod>;
  /** What kept failing in deleted pods, by their UIDs. */
  readonly formerFailures: Map<string, FailingOperation>;
  /** The revisions of workloads whose pods have worked, but may be gone, with what such a pod had read. */
  readonly workingRevisions: Map<string, readonly ConfigDigest[]>;
  readonly clusterDomain: string;
  /** Set if the cluster serves Gateways. */
  readonly gateways?: { serves(gateway: Gateway): boolean; gatewayAt(address: string): Gateway | undefined };
  /** Set only while an answer is being written: see `withErasureWarnings`. */
  readonly erasureWarnings?: readonly ErasureWarning[];
  /** Set for the temporary cluster of `mockube check PATH`. Nothing has happened yet to the cluster of its reader. */
  readonly rehearsal?: { isStandInClass(name: string): boolean };
  /** Whether timers fire only when the user advances the clock. */
  readonly hasManualClock: boolean;
  now(): number;
  /** The objects of a new cluster with these options that nothing restores while it runs. */
  builtInObjects(): readonly BuiltInObject[];
  /** Judges an object as `cluster.wait(…, "ready")` does. */
  readyVerdict(kind: Kind, object: ConventionalObject): WaitVerdict;
  /** Judges an object by its status alone, which suits a past version. */
  hadReadyStatus(kind: Kind, object: ConventionalObject): boolean;
  /** Returns the last lines of the log of one run of a container, or "" if it has none. */
  logTail(attempt: ContainerAttempt, lines: number, isNewOnly?: boolean): string;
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
  OwnFinding[]
>;
