/** Implements `cluster.why`. */
import { CALLERS } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { type Explanation, explain } from "../../diagnosis/why/index.js";
import { NAMESPACE_RULES } from "../arguments/common-options.js";
import type { ObjectLike } from "../arguments/object-types.js";
import { type OptionRule, text, validateCallOptions } from "../arguments/rules.js";
import { resolveTarget } from "../arguments/targets.js";
import { findByName } from "./find-by-name.js";

/** The options of `cluster.why`. */
export interface WhyOptions {
  /** The namespace. Default: `"default"`. */
  readonly namespace?: string;
  /**
   * The language of the explanation, such as `"ko"`. Messages from the API are not translated. Default: English, which
   * is also the fallback.
   */
  readonly language?: string;
  /** Who reads the advice, which names calls and options as they would write them. Default: `"javascript"`. */
  readonly caller?: "cli" | "javascript" | "python" | "pytest" | "go" | "java";
}

/** The type of `cluster.why`. */
export type Why = (object: string | ObjectLike, options?: WhyOptions) => Promise<Explanation>;

const OPTIONS: Readonly<Record<keyof WhyOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  language: { ...text, expected: "a language, such as ko" },
  caller: { expected: `one of ${CALLERS.join(", ")}`, isValid: (value) => CALLERS.some((name) => name === value) },
};

export const createWhy =
  (context: CheckContext, withLogs: boolean): Why =>
  async (reference, options = {}) => {
    validateCallOptions("why", options, OPTIONS);
    const { namespace = "default", language, caller = context.caller } = options;
    const isOnlyName = typeof reference === "string" && reference !== "" && !reference.includes("/");
    const target = isOnlyName
      ? await findByName(context, reference, namespace)
      : resolveTarget(context.kinds, reference, namespace);
    return explain({ ...context, caller }, target, { language, withLogs });
  };
