import { useMemo } from "preact/hooks";
import { offeredLanguages } from "../browser/language.js";
import { ThemeButton } from "../components/theme-button.js";
import { AllLabs } from "../lab/recap.js";
import { type PageProps, type PageState, shownSnapshot } from "../state/page-state.js";
import { ChangeCaption, formatClockTime, TimeLine } from "../views/timeline.js";

/** Lists the namespaces to choose from: the selected one, and those that contain an object of their own. */
function namespacesIn(state: PageState): string[] {
  const { namespace } = state;
  const names = new Set<string>(namespace === "" ? [] : [namespace]);
  for (const { namespace: name, kind, name: objectName } of shownSnapshot(state).values())
    if (name !== "" && kind !== "Event" && objectName !== "kube-root-ca.crt") names.add(name);
  return [...names].sort();
}

/** Returns the name of a language in that language. */
const languageName = (code: string): string => new Intl.DisplayNames(code, { type: "language" }).of(code) ?? code;

interface LanguageSelectProps {
  readonly codes: readonly string[];
  readonly language: string;
  readonly label: string;
  readonly onChoose: (language: string) => void;
}

export function LanguageSelect({ codes, language, label, onChoose }: LanguageSelectProps) {
  const names = useMemo(() => codes.map(languageName), [codes.join()]);
  return (
    <select
      class="language"
      aria-label={label}
      value={language}
      onChange={(event) => onChoose(event.currentTarget.value)}
    >
      {codes.map((code, i) => (
        <option key={code} value={code} lang={code}>
          {names[i]}
        </option>
      ))}
    </select>
  );
}

export function Header({ state, actions }: PageProps) {
  const { texts, namespace, isConnected, language, lab, lostMoment } = state;
  return (
    <header>
      <h1>mockube</h1>
      {lab && <AllLabs course={lab.course} texts={texts} />}
      <label class="namespace">
        <span>{texts.namespace}</span>
        <select value={namespace} onChange={(event) => actions.showNamespace(event.currentTarget.value)}>
          <option value="">{texts.ownNamespaces}</option>
          {namespacesIn(state).map((name) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
        </select>
      </label>
      <TimeLine state={state} actions={actions} />
      <LanguageSelect
        codes={offeredLanguages(lab?.course)}
        language={language}
        label={texts.chooseLanguage}
        onChoose={actions.setLanguage}
      />
      <ThemeButton label={texts.theme} />
      <p role="status" class="trouble">
        {isConnected ? "" : texts.lost}
      </p>
      <p role="status" class="lost-moment">
        {lostMoment !== undefined && (
          <>
            {texts.momentLost(formatClockTime(lostMoment))}{" "}
            <button type="button" onClick={() => actions.goToMoment(undefined)}>
              {texts.ok}
            </button>
          </>
        )}
      </p>
      {state.moment !== undefined && <ChangeCaption state={state} actions={actions} moment={state.moment} />}
    </header>
  );
}
