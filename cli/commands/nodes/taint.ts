import { InvalidArgumentError } from "commander";
import type { Taint } from "../../../api/kinds/schema/api/core.v1.js";

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

/** Parses `key=value:effect` or `key:effect`, as in `kubectl taint`. An empty string adds no taint. */
export function parseTaintFlag(text: string, before: readonly Taint[] = []): readonly Taint[] {
  if (text === "") return before;
  const [, key, value, effect = ""] = /^([^=:]+)(?:=([^:]*))?:([^:]+)$/.exec(text) ?? [];
  if (!key || !EFFECTS.includes(effect))
    throw new InvalidArgumentError(`expected key=value:effect, with ${EFFECTS.join(", ")} for the effect.`);
  return [...before, { key, ...(value ? { value } : {}), effect }];
}
