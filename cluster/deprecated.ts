/** Earlier names of the library's exports. */
import type { Logger } from "../client/component/types.js";
import type { FaultFrequency } from "../server/faults/check.js";
import type { DnsFaultOptions } from "../server/faults/dns-and-claims.js";
import type { ProgramContext } from "../simulation/own/types.js";
import type { RecordedRequests, RequestRecordingOptions } from "./audit/request-recorder.js";
import type { ClusterMethods, KindsByName, NamespacedOptions } from "./calls/index.js";
import { IMAGE_MODES } from "./options/index.js";

/** @deprecated Use `ProgramContext`. This is not a Kubernetes Pod, but what a program in a container receives. */
export type Pod = ProgramContext;
/** @deprecated Use `ClusterMethods`. */
export type Calls = ClusterMethods;
/** @deprecated Use `FaultFrequency`. */
export type HowOften = FaultFrequency;
/** @deprecated Use `KindsByName`. */
export type KindWords = KindsByName;
/** @deprecated Use `Logger`. */
export type Log = Logger;
/** @deprecated Use `DnsFaultOptions`. */
export type NameFaultOptions<How extends string = string> = DnsFaultOptions<How>;
/** @deprecated Use `NamespacedOptions`. */
export type Place = NamespacedOptions;
/** @deprecated Use `RequestRecordingOptions`. */
export type RecordedSettings = RequestRecordingOptions;
/** @deprecated Use `RecordedRequests`. */
export type Requests = RecordedRequests;
/** @deprecated Use `IMAGE_MODES`. */
export const IMAGES = IMAGE_MODES;
