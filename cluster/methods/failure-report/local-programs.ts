/** A local program can be ready while its work fails, so a failed assertion needs what it wrote and was refused. */
import { escapeControlCharacters } from "../../../api/kinds/text.js";
import { PODS } from "../../../client/api.js";
import { inEnglish } from "../../../client/explanations/phrase.js";
import { logOf } from "../../../diagnosis/causes/containers.js";
import { containersOf, type InspectedContainer } from "../../../diagnosis/containers/inspected.js";
import type { CheckContext } from "../../../diagnosis/context.js";
import { isErrorLine, quoteLog } from "../../../diagnosis/evidence/log-excerpt.js";
import { formatLog } from "../../../diagnosis/findings/finding.js";
import { explainRefusal } from "../../../diagnosis/refusals/index.js";
import type { CallContext } from "../context/call-context.js";

const listLocalContainers = (context: CheckContext): InspectedContainer[] =>
  context.informers
    .informer(PODS)
    .list()
    .flatMap(containersOf)
    .filter(({ pod, container }) => context.standInOf(pod.metadata.uid ?? "", container.name));

const namePod = ({ pod: { metadata } }: InspectedContainer): string => `pod ${metadata.namespace}/${metadata.name}`;

/** `said` is the text that the reader already has. */
export function describeRefusedDrivers({ checkContext: context }: CallContext, said: string): string[] {
  return listLocalContainers(context).flatMap((target) =>
    context
      .refusals(target.pod.metadata.uid ?? "", target.container.name)
      .filter(({ kind }) => kind === "driver")
      .map((refusal) => explainRefusal(context, target, refusal))
      .map(({ cause, facts }) => [cause, ...facts].map((line) => inEnglish(line)))
      .filter(([cause]) => !said.includes(cause))
      .map((lines) => `${namePod(target)}: ${lines.join("\n  ")}`),
  );
}

/** Logs with errors come first. Replicas that share a process have the same log, which is quoted once. */
export function describeLocalOutput({ checkContext: context }: CallContext, said: string): string[] {
  const logs = listLocalContainers(context).flatMap((target) =>
    [true, false]
      .filter((isPrevious) => !isPrevious || target.status.restartCount > 0)
      .map((isPrevious) => ({
        title: `container ${target.container.name} of ${namePod(target)}${isPrevious ? ", before its restart" : ""}:`,
        lines: formatLog(quoteLog(context, target.pod, logOf(target, { isPrevious, isNewOnly: true }))).map(
          escapeControlCharacters,
        ),
      })),
  );
  const news = logs.filter(({ lines }) => lines.some((line) => !said.includes(line.trimStart())));
  return [...Map.groupBy(news, ({ lines }) => lines.join("\n")).values()]
    .map(([first]) => first)
    .sort((a, b) => Number(b.lines.some(isErrorLine)) - Number(a.lines.some(isErrorLine)))
    .map(({ title, lines }) => [title, ...lines].join("\n"));
}
