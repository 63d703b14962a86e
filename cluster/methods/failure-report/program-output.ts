/** A local program or a real container can be ready while its work fails, so a failed assertion needs what it wrote. */
import { escapeControlCharacters } from "../../../api/kinds/text.js";
import { PODS } from "../../../client/api.js";
import { logOf } from "../../../diagnosis/causes/containers.js";
import { containersOf, type InspectedContainer } from "../../../diagnosis/containers/inspected.js";
import type { CheckContext } from "../../../diagnosis/context.js";
import { isErrorLine, quoteLog } from "../../../diagnosis/evidence/log-excerpt.js";
import { formatLog } from "../../../diagnosis/findings/finding.js";
import type { CallContext } from "../context/call-context.js";

const listContainers = (context: CheckContext, kind: "local" | "real"): InspectedContainer[] => {
  const findRun = kind === "local" ? context.externalProgramOf : context.realRunOf;
  return context.informers
    .informer(PODS)
    .list()
    .flatMap(containersOf)
    .filter(({ pod, container }) => findRun(pod.metadata.uid ?? "", container.name));
};

const namePod = ({ pod: { metadata } }: InspectedContainer): string => `pod ${metadata.namespace}/${metadata.name}`;

/** Logs with errors come first. Replicas that share a process have the same log, which is quoted once. */
export function describeOutput({ checkContext: context }: CallContext, kind: "local" | "real", said: string): string[] {
  const logs = listContainers(context, kind).flatMap((target) =>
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
