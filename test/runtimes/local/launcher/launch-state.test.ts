import { describe, expect, it } from "vitest";
import {
  hasRun,
  isServing,
  type LaunchEvent,
  type LaunchState,
  mustBeFrozen,
  nextLaunchState,
  PREPARING,
} from "../../../../runtimes/local/launcher/launch-state.js";

type Event = LaunchEvent<string, string>;

const PREPARED = { type: "prepared", surroundings: "surroundings" } as const;
const STARTED = { type: "started", process: "process" } as const;
const RUNNING = [PREPARED, STARTED];
const FROZEN = [...RUNNING, { type: "freeze", isFrozen: true }] as const;

const stateAfter = (events: readonly Event[]) => events.reduce<LaunchState<string, string>>(nextLaunchState, PREPARING);

describe("the state of a launch", () => {
  it.each<[string, readonly Event[], object]>([
    ["serves once its process runs", RUNNING, { name: "running", hasRun: true, isServing: true }],
    ["cannot run without surroundings", [STARTED], { name: "preparing", hasRun: false }],
    ["remembers that it has run", [...RUNNING, { type: "exited" }], { hasRun: true, process: undefined }],
    ["stays ended", [{ type: "exited" }, ...RUNNING], { name: "ended", hasRun: false, surroundings: undefined }],
    ["keeps a signal from before its start", [{ type: "signalled" }, ...RUNNING], { isServing: false }],
    ["stays killed after a signal", [{ type: "killed" }, { type: "signalled" }], { stop: "killed" }],
    ["freezes for a fault", FROZEN, { mustBeFrozen: true }],
    ["thaws for a kill", [...FROZEN, { type: "killed" }], { mustBeFrozen: false }],
    [
      "thaws until the last final save has ended",
      [...FROZEN, { type: "finalSaveBegun" }, { type: "finalSaveBegun" }, { type: "finalSaveEnded" }],
      { mustBeFrozen: false },
    ],
    ["freezes for a hibernation", [...RUNNING, { type: "hibernation", stage: "suspended" }], { mustBeFrozen: true }],
    [
      "keeps a fault's freeze when it wakes",
      [...FROZEN, { type: "hibernation", stage: "waking" }],
      { mustBeFrozen: true },
    ],
    [
      "keeps its first failure",
      ["first", "second"].map((message) => ({ type: "failed", error: new Error(message) })),
      { failure: { message: "first" } },
    ],
  ])("%s", (_, events, expected) => {
    const state = stateAfter(events);
    const facts = { hasRun: hasRun(state), isServing: isServing(state), mustBeFrozen: mustBeFrozen(state) };
    expect({ ...state, ...facts }).toMatchObject(expected);
  });
});
