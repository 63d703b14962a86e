import type { ComponentChildren, RefObject } from "preact";
import { useContext, useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { KubeconfigFlag } from "../components/kubeconfig-flag.js";
import { type ContainerSummary, type PodSummary, summaryKey } from "../history/summary.js";
import type { ShownLog } from "../log/follow.js";
import { findPlace } from "../log/place.js";
import type { LogLine } from "../log/tail.js";
import { WithCode } from "../markdown/inline-code.js";
import type { Actions } from "../state/actions.js";
import type { Texts } from "../texts/index.js";

interface LogProps {
  readonly pod: PodSummary;
  /** Whether the page shows a past moment. The log is that of the present even then. */
  readonly isPast: boolean;
  readonly texts: Texts;
  readonly follow: Actions["followLog"];
}

/** The number of lines that are shown at first, and after each request for earlier ones. */
const LINE_LIMITS = [1000, 5000, 20_000];
/** A scroll position this close to the bottom counts as the end of the log. */
const END_TOLERANCE_PX = 20;

/** Scrolls to the end, and pads the bottom so that the first visible line is not cut off. */
function scrollToEnd(log: HTMLElement): void {
  log.style.paddingBottom = "";
  const maxScrollTop = log.scrollHeight - log.clientHeight;

  // Walk backwards to the first line that is fully visible when scrolled to the end.
  let firstVisibleLine = log.lastElementChild as HTMLElement | null;
  let line = firstVisibleLine;
  while (line && line.offsetTop >= maxScrollTop) {
    firstVisibleLine = line;
    line = line.previousElementSibling as HTMLElement | null;
  }

  if (firstVisibleLine && maxScrollTop > 0)
    log.style.paddingBottom = `${Math.max(0, firstVisibleLine.offsetTop - maxScrollTop)}px`;
  log.scrollTop = log.scrollHeight;
}

const renderLine = ({ number, parts }: LogLine) => (
  <span key={number}>
    {parts.map(({ text, classes }) => (classes ? <span class={classes}>{text}</span> : text))}
    {"\n"}
  </span>
);

interface ReadersPlace {
  /** The lines from the first visible one to the end. */
  readonly lines: readonly LogLine[];
  /** How far that line is below the top of the view, in pixels. */
  readonly offset: number;
}

function measurePlace(log: HTMLElement, lines: readonly LogLine[]): ReadersPlace | undefined {
  const elements = [...log.children] as HTMLElement[];
  const index = elements.findIndex(({ offsetTop, offsetHeight }) => offsetTop + offsetHeight > log.scrollTop);
  return index < 0 ? undefined : { lines: lines.slice(index), offset: elements[index].offsetTop - log.scrollTop };
}

/** Keeps the same lines in view while others come and go above them, unless the reader follows the end. */
function useReadersPlace(element: RefObject<HTMLElement | null>, log: ShownLog | undefined, isAtEnd: boolean): void {
  const rendered = useRef(log?.lines);
  const place = useRef<ReadersPlace>(undefined);
  // The document has the old lines until this render ends.
  if (element.current && rendered.current && rendered.current !== log?.lines && !isAtEnd)
    place.current ??= measurePlace(element.current, rendered.current);

  useLayoutEffect(() => {
    const { current: pre } = element;
    rendered.current = log?.lines;
    if (!pre || !place.current) return;
    const index = log && findPlace(log.lines, place.current.lines);
    const mayYetArrive = log && index === undefined && !log.cutBy;
    if (mayYetArrive) return;
    const line = pre.children[index ?? 0] as HTMLElement | undefined;
    if (line) pre.scrollTop = line.offsetTop - place.current.offset;
    place.current = undefined;
  }, [log?.lines]);
}

/** Keeps the newest line in view, unless the user has scrolled up. `log` is undefined while it is loading. */
function LogLines({ log, texts }: { readonly log: ShownLog | undefined; readonly texts: Texts }) {
  const lines = log?.lines;
  // The page renders after every change in the cluster.
  const renderedLines = useMemo(() => lines?.map(renderLine), [lines]);
  const element = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useReadersPlace(element, log, isAtEnd.current);
  useEffect(() => {
    const { current } = element;
    if (current && isAtEnd.current) scrollToEnd(current);
  }, [lines]);
  const updateIsAtEnd = (): void => {
    const { scrollTop = 0, clientHeight = 0, scrollHeight = 0 } = element.current ?? {};
    isAtEnd.current = scrollTop + clientHeight > scrollHeight - END_TOLERANCE_PX;
  };
  return (
    <pre
      ref={element}
      class="log"
      role="log"
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard
      tabIndex={0}
      aria-label={texts.log}
      lang="en"
      onScroll={updateIsAtEnd}
    >
      {lines?.length === 0 && !log?.isInterrupted ? (log?.refusal ?? texts.noLog) : renderedLines}
    </pre>
  );
}

interface LogDialogProps {
  readonly title: string;
  readonly texts: Texts;
  readonly children: ComponentChildren;
  onClose(): void;
}

/** Shows the log as large as the window allows. */
function LogDialog({ title, texts, children, onClose }: LogDialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  // Escape must not also close the details behind the dialog.
  return (
    <dialog
      ref={dialog}
      class="modal enlarged"
      aria-label={title}
      onClose={onClose}
      onKeyDown={(event) => event.stopPropagation()}
    >
      <div class="choice">
        <strong>{title}</strong>
        <button type="button" onClick={() => dialog.current?.close()}>
          {texts.close}
        </button>
      </div>
      {children}
    </dialog>
  );
}

interface LogSource extends LogProps {
  readonly container: ContainerSummary;
  readonly isPrevious: boolean;
}

interface FollowedLog {
  /** Undefined while it is loading. */
  readonly log: ShownLog | undefined;
  /** Undefined if no more lines can be shown. */
  readonly showEarlier: (() => void) | undefined;
}

/** Follows the log of one run of a container. */
function useLog({ pod, container: { name, state, restarts }, isPrevious, follow }: LogSource): FollowedLog {
  const run = `${name} ${restarts} ${isPrevious}`;
  const [received, setReceived] = useState<{ readonly run: string; readonly log: ShownLog }>();
  const [maxLines, setMaxLines] = useState(LINE_LIMITS[0]);
  const isRunning = state === "running" && !isPrevious;
  // The reason why a container has no log changes with the pod's status.
  const waitingStatus = state === "waiting" && pod.status;
  useEffect(() => {
    const onChange = (log: ShownLog): void => setReceived({ run, log });
    return follow({ podKey: summaryKey(pod), container: name, isPrevious, isRunning, maxLines, onChange });
  }, [follow, run, state, waitingStatus, maxLines]);

  const log = received?.run === run ? received.log : undefined;
  const nextLimit = log?.cutBy === "lines" && LINE_LIMITS.find((limit) => limit > maxLines);
  return { log, showEarlier: nextLimit ? () => setMaxLines(nextLimit) : undefined };
}

/** Renders the lines, and says which are missing before and after them. */
function LogFrame({ pod, container, isPrevious, texts, log, showEarlier }: LogSource & FollowedLog) {
  const flag = useContext(KubeconfigFlag);
  const command = `kubectl${flag} logs ${pod.name} --namespace ${pod.namespace} --container ${container.name}`;
  return (
    <div class="log-frame">
      {log?.cutBy && (
        <p class="log-note">
          {log.cutBy === "lines" ? texts.lastLines(log.lines.length) : texts.logEnd}{" "}
          {showEarlier ? (
            <button type="button" onClick={showEarlier}>
              {texts.earlierLines}
            </button>
          ) : (
            flag !== undefined && (
              <WithCode text={texts.restOfLog(isPrevious ? `${command} --previous` : command)} copyTexts={texts} />
            )
          )}
        </p>
      )}
      <LogLines key={`${container.name} ${isPrevious}`} log={log} texts={texts} />
      {log?.isInterrupted && <p class="log-note">{texts.logInterrupted}</p>}
    </div>
  );
}

/** Shows a pod's live log. */
export function Log(props: LogProps) {
  const { pod, texts } = props;
  const { containers } = pod;
  const [chosenName, setChosenName] = useState<string>();
  const [wantsPrevious, setWantsPrevious] = useState(false);
  const [isEnlarged, setEnlarged] = useState(false);
  const container = containers.find(({ name }) => name === (chosenName ?? pod.logContainer)) ?? containers[0];
  const isPrevious = wantsPrevious && container.restarts > 0;
  const source = { ...props, container, isPrevious };
  const frameProps = { ...source, ...useLog(source) };
  const heading = props.isPast ? `${texts.log} (${texts.now})` : texts.log;
  const title = [heading, pod.name, containers.length > 1 && container.name, isPrevious && texts.previousRun];

  return (
    <>
      <div class="choice">
        <h3>{texts.log}</h3>
        {containers.length > 1 && (
          <select
            aria-label={texts.container}
            value={container.name}
            onChange={(event) => setChosenName(event.currentTarget.value)}
          >
            {containers.map(({ name, role }) => (
              <option key={name} value={name}>
                {role ? `${name} (${role})` : name}
              </option>
            ))}
          </select>
        )}
        <button type="button" onClick={() => setEnlarged(true)}>
          {texts.enlargeLog}
        </button>
      </div>
      {container.restarts > 0 && (
        <label class="previous-run">
          <input type="checkbox" checked={isPrevious} onChange={() => setWantsPrevious(!isPrevious)} />
          {texts.previousRun}
        </label>
      )}
      <LogFrame {...frameProps} />
      {isEnlarged && (
        <LogDialog title={title.filter(Boolean).join(" · ")} texts={texts} onClose={() => setEnlarged(false)}>
          <LogFrame {...frameProps} />
        </LogDialog>
      )}
    </>
  );
}
