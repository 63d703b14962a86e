/** The course page: the labs in order, with the learner's progress. */

import { useEffect, useRef } from "preact/hooks";
import { LanguageSelect } from "../app/header.js";
import { offeredLanguages } from "../browser/language.js";
import { ThemeButton } from "../components/theme-button.js";
import { KubectlNotice } from "../lab/kubectl-notice.js";
import { renderInline } from "../markdown/markdown.js";
import type { Course, ListedLab } from "../protocol/course.js";
import type { CourseTexts } from "../texts/course.js";
import { textsFor as pageTextsFor } from "../texts/index.js";
import { isUnderWay, suggestLab } from "./suggestion.js";

export interface CourseActions {
  /** Opens a lab. `again` starts it from its first step. */
  open(lab: ListedLab, again: boolean): void;
  setLanguage(language: string): void;
}

export interface CourseState {
  readonly texts: CourseTexts;
  /** Undefined until the first response arrives. */
  readonly course?: Course;
  /** The ID of the lab that this page is starting. */
  readonly startingId?: string;
  readonly problem?: string;
}

type CourseProps = CourseState & { readonly actions: CourseActions };

function LabProgress({ lab, texts }: Pick<CourseProps, "texts"> & { readonly lab: ListedLab }) {
  const { status, steps, stepsDone = 0 } = lab;
  return (
    <p class="standing">
      {status === "finished" && <span class="done">✓ {texts.status.finished}</span>}
      {status !== "finished" && isUnderWay(lab) && <progress max={steps} value={stepsDone} aria-hidden="true" />}
      {isUnderWay(lab) ? (
        <span>{texts.stepsDone(stepsDone, steps)}</span>
      ) : (
        status !== "finished" && texts.status[status]
      )}
    </p>
  );
}

function LabRow({
  lab,
  isSuggested,
  ...props
}: CourseProps & { readonly lab: ListedLab; readonly isSuggested: boolean }) {
  const { texts, course, startingId, actions } = props;
  const { id, name, title, summary, minutes, status, isCurrent, canResume, canStart } = lab;
  const isBusy = startingId !== undefined || course?.run.isStarting;
  const row = useRef<HTMLLIElement>(null);
  // Only when the page opens, so that the list never moves while it is read.
  useEffect(() => {
    if (isSuggested && canResume) row.current?.scrollIntoView({ block: "nearest" });
  }, []);
  const button = (label: string, again: boolean, isMain: boolean) => (
    <button
      type="button"
      class={isMain ? "main" : undefined}
      aria-label={`${label}: ${title.replaceAll("`", "")}`}
      aria-disabled={isBusy || undefined}
      onClick={() => isBusy || actions.open(lab, again)}
    >
      {label}
    </button>
  );
  return (
    <li ref={row} aria-current={isCurrent || undefined}>
      <div class="about">
        <h3>{renderInline(title)}</h3>
        {summary && <p>{renderInline(summary)}</p>}
        <small>
          {name} · {texts.minutes(minutes)}
          {isCurrent && ` · ${texts.running}`}
        </small>
      </div>
      {startingId === id ? <p class="standing">{texts.starting}</p> : <LabProgress lab={lab} texts={texts} />}
      <p class="buttons">
        {canStart &&
          button(status === "notStarted" ? texts.start : texts.restart, canResume, isSuggested && !canResume)}
        {canResume && button(texts.resume, false, isSuggested)}
      </p>
    </li>
  );
}

/** Groups neighbours of the same level, which keeps the teacher's order. */
function runsOfLevels(labs: readonly ListedLab[]): ListedLab[][] {
  const starts = labs.flatMap(({ level }, i) => (level === labs[i - 1]?.level ? [] : i));
  return starts.map((start, i) => labs.slice(start, starts[i + 1]));
}

export function CoursePage(props: CourseProps) {
  const { texts, course, startingId, problem, actions } = props;
  const { chooseLanguage, theme } = pageTextsFor(texts.language);
  const labs = course?.labs ?? [];
  const unfinished = labs.filter(({ status }) => status !== "finished");
  const suggested = suggestLab(labs);
  const error = startingId === undefined && course?.run.error;
  return (
    <>
      <header class="course-header">
        <h1>mockube</h1>
        <span>{texts.title}</span>
        <LanguageSelect
          codes={offeredLanguages()}
          language={texts.language}
          label={chooseLanguage}
          onChoose={actions.setLanguage}
        />
        <ThemeButton label={theme} />
        <p role="alert" class="trouble">
          {problem ?? (error && texts.notStarted(error))}
        </p>
      </header>
      <main class="lab-list">
        <p role="status">
          {course && (startingId ? texts.starting : texts.summary(labs.length - unfinished.length, labs.length))}
        </p>
        {course && !labs.some(({ canStart }) => canStart) && <p>{texts.cannotStart}</p>}
        {course?.isKubectlMissing && <KubectlNotice texts={pageTextsFor(texts.language)} />}
        {course?.problems?.map((problem) => (
          <div key={problem[0]} class="caution">
            <strong>{texts.leftOut}</strong>
            <pre>{problem.join("\n")}</pre>
          </div>
        ))}
        {runsOfLevels(labs).map((run) => (
          <section key={run[0].id}>
            <h2>{texts.levels[run[0].level] ?? run[0].level}</h2>
            <ol>
              {run.map((lab) => (
                <LabRow key={lab.id} lab={lab} isSuggested={lab === suggested} {...props} />
              ))}
            </ol>
          </section>
        ))}
      </main>
    </>
  );
}
