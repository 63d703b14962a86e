import { Fragment } from "preact";
import { useContext } from "preact/hooks";
import type { Actions } from "../actions.js";
import { type ObjectSummary, parseSummaryKey } from "../history/summary.js";
import { lookOf } from "../model/pods.js";
import { relationsOf } from "../model/relations.js";
import { type Details as ObjectDetails, type PageState, sceneOf } from "../state.js";
import type { Words } from "../texts/index.js";
import { Commands } from "./commands.js";
import { CopyName } from "./copy-name.js";
import { EventList, latestEvents } from "./events.js";
import { Icon } from "./icon.js";
import { List } from "./list.js";
import { Log } from "./log.js";
import { ObjectButton, RelatedKeys } from "./object-button.js";
import { PodFacts } from "./pod-facts.js";
import { Reason } from "./reason.js";
import { ServiceFacts } from "./service-facts.js";
import { ShortName } from "./short-name.js";

interface DetailsProps {
  readonly of: ObjectDetails;
  readonly state: PageState;
  readonly actions: Actions;
}

/** The limit for each relation. A large node has hundreds of related pods. */
const MAX_RELATED = 20;
const MAX_EVENTS = 30;

const SHORT_KINDS: Readonly<Record<string, string>> = { PersistentVolumeClaim: "PVC", PersistentVolume: "PV" };

/** Lists the related objects, for users who cannot see them highlighted: with a screen reader, or on a phone. */
function RelatedObjects({ of, state }: { readonly of: string; readonly state: PageState }) {
  const { words } = state;
  const belonging = useContext(RelatedKeys);
  const scene = sceneOf(state);
  const others = [...belonging].filter((key) => key !== of && scene.has(key));
  if (others.length === 0) return null;
  return (
    <>
      <h3>{words.belonging}</h3>
      <dl class="relations">
        {relationsOf(scene, of, others).map(([relation, keys]) => (
          <Fragment key={relation}>
            <dt>{words.relations[relation]}</dt>
            <dd>
              <List class="chips">
                {keys.slice(0, MAX_RELATED).map((key) => (
                  <li key={key}>
                    <ObjectButton of={key} title={parseSummaryKey(key).name}>
                      <ShortName of={key} scene={scene} />
                    </ObjectButton>{" "}
                    <small>{SHORT_KINDS[parseSummaryKey(key).kind] ?? parseSummaryKey(key).kind}</small>
                  </li>
                ))}
              </List>
              {keys.length > MAX_RELATED && <span class="empty">{words.more(keys.length - MAX_RELATED)}</span>}
            </dd>
          </Fragment>
        ))}
      </dl>
    </>
  );
}

/** The ready count of a workload that is not waiting for anything. */
function ReadyCount({ of, words }: { readonly of: ObjectSummary; readonly words: Words }) {
  if (of.kind === "Pod" || of.kind === "CronJob" || !("wanted" in of)) return null;
  return (
    <p class="answer">● {of.kind === "Job" ? words.doneOf(of.ready, of.wanted) : words.readyOf(of.ready, of.wanted)}</p>
  );
}

/** The details of the selected object. */
export function Details({
  of: { key, gone, why, isAtRest, findings, skipped, yaml, containers },
  state,
  actions,
}: DetailsProps) {
  const { words, moment, film, lab } = state;
  const { kind, namespace, name } = parseSummaryKey(key);
  const object = film.now.get(key);
  const own = latestEvents(state, key).slice(0, MAX_EVENTS);
  // the explanation and the YAML always show the present
  const present = moment !== undefined && <small> ({words.now})</small>;
  return (
    <section class="details" aria-labelledby="details">
      <button
        type="button"
        class="close"
        aria-label={words.close}
        title={words.close}
        onClick={() => actions.choose(undefined)}
      >
        ✕
      </button>
      <h2 id="details" tabIndex={-1}>
        <Icon of={kind} />
        <CopyName key={key} name={name} words={words} />{" "}
        <small>{namespace && namespace !== "default" ? `${kind} · ${namespace}` : kind}</small>
      </h2>
      {gone && <p class="empty">{gone}</p>}
      {object?.kind === "Pod" && <PodFacts of={object} containers={containers} scene={film.now} words={words} />}
      {object?.kind === "Service" && <ServiceFacts of={object} scene={film.now} words={words} />}
      {isAtRest && object && <ReadyCount of={object} words={words} />}
      {why && !isAtRest && (
        <>
          <h3>
            {words.why}
            {present}
          </h3>
          <Reason text={why} isFault={object?.kind === "Pod" && lookOf(object) === "failing"} />
        </>
      )}
      {findings?.map((text) => (
        <Reason key={text} text={text} />
      ))}
      {skipped?.map((sentence) => (
        <p class="why" key={sentence}>
          {sentence}
        </p>
      ))}
      {lab?.course.terminal && object && <Commands of={key} words={words} type={actions.addTerminal} />}
      {object?.kind === "Pod" && <Log key={key} of={key} pod={object} words={words} follow={actions.followLog} />}
      <RelatedObjects of={key} state={state} />
      {own.length > 0 && (
        <>
          <h3>{words.events}</h3>
          <EventList events={own} />
        </>
      )}
      {yaml && (
        <>
          <h3>
            {words.yaml}
            {present}
          </h3>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls has to be reached with the keyboard */}
          <pre class="yaml" tabIndex={0}>
            {yaml}
          </pre>
        </>
      )}
    </section>
  );
}
