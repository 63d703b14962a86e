import { Fragment } from "preact";
import { useContext, useMemo } from "preact/hooks";
import { Copyable } from "../components/copyable.js";
import { Icon } from "../components/icon.js";
import { List } from "../components/list.js";
import type { ClusterSnapshot } from "../history/history.js";
import { type ObjectSummary, parseSummaryKey } from "../history/summary.js";
import { Mention, WithCode } from "../markdown/inline-code.js";
import { detailsWithoutCauses, hidesCauses } from "../model/causes.js";
import { nodeProblem } from "../model/nodes.js";
import { displayStateOf, SYMBOLS } from "../model/pods.js";
import type { Details as ObjectDetails, ShownFinding } from "../model/reasons.js";
import { groupByRelation } from "../model/relations.js";
import { statusOf } from "../model/volumes.js";
import { reasonsAt } from "../model/wait-reasons.js";
import { apiPathOf } from "../requests/paths.js";
import { type PageProps, type PageState, shownSnapshot } from "../state/page-state.js";
import type { Texts } from "../texts/index.js";
import { Commands } from "./commands.js";
import { EventList, latestEvents } from "./events.js";
import { GatewayFacts } from "./gateway-facts.js";
import { HiddenCauses } from "./hidden-causes.js";
import { Log } from "./log.js";
import { AccessFacts, BlockedRoutes, useBlockedRoutes } from "./network-facts.js";
import { ObjectButton, RelatedKeys } from "./object-button.js";
import { PodFacts } from "./pod-facts.js";
import { Reason } from "./reason.js";
import { ServiceFacts } from "./service-facts.js";
import { ShortName } from "./short-name.js";
import { Stated } from "./stated.js";
import { StorageFacts } from "./storage-facts.js";
import { formatClockTime } from "./timeline.js";
import { Yaml } from "./yaml.js";

interface DetailsProps extends PageProps {
  readonly of: ObjectDetails;
}

/** The maximum number of objects listed for each relation. A large node has hundreds of related pods. */
const MAX_RELATED = 20;
const MAX_EVENTS = 30;

const SHORT_KINDS: Readonly<Record<string, string>> = { PersistentVolumeClaim: "PVC", PersistentVolume: "PV" };

function RelatedChip({ objectKey, snapshot }: { readonly objectKey: string; readonly snapshot: ClusterSnapshot }) {
  const { kind, name } = parseSummaryKey(objectKey);
  return (
    <li>
      <ObjectButton objectKey={objectKey} title={name}>
        <ShortName of={objectKey} snapshot={snapshot} />
      </ObjectButton>{" "}
      <small>{SHORT_KINDS[kind] ?? kind}</small>
    </li>
  );
}

/**
 * Lists the objects related to the selected one. The cluster view also highlights them, but users of screen readers or
 * phones cannot see that.
 */
function RelatedObjects({ objectKey, state }: { readonly objectKey: string; readonly state: PageState }) {
  const { texts } = state;
  const related = useContext(RelatedKeys);
  const snapshot = shownSnapshot(state);
  const others = [...related].filter((key) => key !== objectKey && snapshot.has(key));
  if (others.length === 0) return null;
  return (
    <>
      <h3>{texts.related}</h3>
      <dl class="relations">
        {groupByRelation(snapshot, objectKey, others).map(([relation, keys]) => (
          <Fragment key={relation}>
            <dt>{texts.relations[relation]}</dt>
            <dd>
              <List class="chips">
                {keys.slice(0, MAX_RELATED).map((key) => (
                  <RelatedChip key={key} objectKey={key} snapshot={snapshot} />
                ))}
              </List>
              {keys.length > MAX_RELATED && <span class="empty">{texts.more(keys.length - MAX_RELATED)}</span>}
            </dd>
          </Fragment>
        ))}
      </dl>
    </>
  );
}

interface SummaryProps {
  readonly of: ObjectSummary;
  readonly texts: Texts;
}

/** Renders the ready count of a workload. */
function ReadyCount({ of: object, texts }: SummaryProps) {
  if (object.kind === "Pod" || object.kind === "CronJob" || !("wanted" in object)) return null;
  const { kind, ready, wanted } = object;
  const isComplete = ready >= (wanted ?? 0);
  return (
    <p class={isComplete ? "answer" : "answer silent"}>
      {SYMBOLS[isComplete ? "ready" : "starting"]}{" "}
      {kind === "Job" ? texts.doneOf(ready, wanted) : texts.readyOf(ready, wanted)}
    </p>
  );
}

/** Renders the recorded state of an object, which in the present is part of the server's explanation. */
function PastState({ of: object, texts }: SummaryProps) {
  if (object.kind === "Node") return <p>{texts[nodeProblem(object) ?? "nodeReady"]}</p>;
  if (object.kind !== "PersistentVolumeClaim" && object.kind !== "PersistentVolume")
    return <ReadyCount of={object} texts={texts} />;
  return <p>{[statusOf(object), object.size, object.storageClass].filter(Boolean).join(" · ")}</p>;
}

/** Renders what the recording says about the object at the moment that is shown. */
function Facts({ of: object, state }: { readonly of: ObjectSummary | undefined; readonly state: PageState }) {
  const props = { snapshot: shownSnapshot(state), texts: state.texts, hidesCauses: hidesCauses(state) };
  if (object?.kind === "Pod") return <PodFacts of={object} {...props} />;
  if (object?.kind === "Gateway") return <GatewayFacts of={object} texts={state.texts} />;
  return object?.kind === "Service" ? <ServiceFacts of={object} {...props} /> : null;
}

const Sentences = ({ of: sentences = [] }: { readonly of: readonly string[] | undefined }) =>
  sentences.map((sentence) => (
    <p class="why" key={sentence}>
      <WithCode text={sentence} />
    </p>
  ));

/** Renders the server's explanation of the object, and its log. Both exist only for the present. */
function Diagnosis({ of, state, actions }: DetailsProps) {
  const { key, why, causes, isSettled, findings, remarks, skipped, storage } = of;
  const { texts, history, lab } = state;
  const object = history.currentSnapshot.get(key);
  const isFailing = object?.kind === "Pod" && displayStateOf(object) === "failing";
  const isWaiting = why && !isSettled;
  const otherFindings = findings?.filter(({ isLeading }) => !isLeading) ?? [];
  function renderStatement(statement: ShownFinding, isFault = false) {
    const text = [statement, ...(statement.steps ?? [])].map((part) => part.text).join("\n");
    return (
      <Mention.Provider key={statement.text} value={{ snapshot: history.currentSnapshot, objectKey: key, text }}>
        <Stated of={statement} texts={texts} isFault={isFault} />
      </Mention.Provider>
    );
  }
  return (
    <>
      <HiddenCauses state={state} actions={actions} nextFocus="details" />
      {findings?.map((finding) => finding.isLeading && renderStatement(finding))}
      {isWaiting && (
        <>
          <h3>{storage ? texts.needsAttention : texts.why}</h3>
          {(causes ?? [{ text: why }]).map((cause) => renderStatement(cause, isFailing))}
        </>
      )}
      <Sentences of={remarks} />
      {/* Without a heading, their fixes would pass for further steps of the cause's fix. */}
      {isWaiting && otherFindings.length > 0 && <h3>{texts.otherFindings}</h3>}
      {otherFindings.map((finding) => renderStatement(finding))}
      <Sentences of={skipped} />
      {storage && (
        <>
          <h3>{texts.storage}</h3>
          <StorageFacts of={storage} texts={texts} />
        </>
      )}
      {lab?.course.terminal && object && <Commands objectKey={key} texts={texts} pasteCommand={actions.addTerminal} />}
      {object?.kind === "Pod" && object.containers.length > 0 && !hidesCauses(state) && (
        <Log
          key={`${key} ${history.lastDeletionOf(key)}`}
          pod={object}
          isPast={state.moment !== undefined}
          texts={texts}
          follow={actions.followLog}
        />
      )}
    </>
  );
}

const Remarks = ({ of: { gone, notes, why } }: Pick<DetailsProps, "of">) => (
  <>
    {gone && <p class="empty">{gone}</p>}
    {notes && <Reason text={notes} isHealthy={!why} hasLinks />}
  </>
);

const Manifest = ({ of: { key, yaml }, state }: Omit<DetailsProps, "actions">) =>
  yaml ? <Yaml key={key} yaml={yaml} isSecret={key.startsWith("Secret/")} texts={state.texts} /> : null;

function ObjectEvents({ objectKey, state }: { readonly objectKey: string; readonly state: PageState }) {
  const events = latestEvents(state, objectKey);
  if (events.length === 0) return null;
  return (
    <>
      <h3>{state.texts.events}</h3>
      <EventList events={events.slice(0, MAX_EVENTS)} state={state} />
      {events.length > MAX_EVENTS && <p class="empty">{state.texts.more(events.length - MAX_EVENTS)}</p>}
    </>
  );
}

function LiveDetails({ of, state, actions }: DetailsProps) {
  const object = state.history.currentSnapshot.get(of.key);
  const blockedRoutes = useBlockedRoutes(of.key, state);
  // The server learns of a blocked route only from a request, and calls it ready until then.
  const remarks = blockedRoutes.length > 0 && !of.why ? { ...of, notes: undefined } : of;
  return (
    <>
      <BlockedRoutes of={blockedRoutes} texts={state.texts} />
      <Remarks of={remarks} />
      <Facts of={object} state={state} />
      {of.isSettled && object && <ReadyCount of={object} texts={state.texts} />}
      <Diagnosis of={of} state={state} actions={actions} />
      <AccessFacts objectKey={of.key} state={state} />
      <RelatedObjects objectKey={of.key} state={state} />
      <ObjectEvents objectKey={of.key} state={state} />
      <Manifest of={of} state={state} />
    </>
  );
}

/** Renders what was recorded, and below it, in a frame of its own, all that only the server can say. */
function PastDetails({ of, state, actions, moment }: DetailsProps & { readonly moment: number }) {
  const { key } = of;
  const { texts, history, reasonLog } = state;
  const snapshot = shownSnapshot(state);
  const object = snapshot.get(key);
  const reason = useMemo(() => reasonsAt(reasonLog, snapshot, moment).get(key), [reasonLog, snapshot, key]);
  const blockedRoutes = useBlockedRoutes(key, state);
  const isReplaced = object && history.currentSnapshot.has(key) && (history.lastDeletionOf(key) ?? moment) > moment;
  return (
    <>
      <p class="past-time">{texts.past(formatClockTime(moment))}</p>
      {/* An Event can be about a kind that is not recorded. */}
      {!object && <p class="empty">{apiPathOf(key) ? texts.notYet : texts.notRecorded}</p>}
      <Facts of={object} state={state} />
      {object && <PastState of={object} texts={texts} />}
      {reason && !hidesCauses(state) && <Reason text={reason.text} />}
      <BlockedRoutes of={blockedRoutes} texts={texts} />
      <AccessFacts objectKey={key} state={state} />
      <RelatedObjects objectKey={key} state={state} />
      <ObjectEvents objectKey={key} state={state} />
      <section class="present" aria-labelledby="present">
        <h3 id="present">{texts.present}</h3>
        {isReplaced && <p class="empty">{texts.replaced}</p>}
        <Remarks of={of} />
        <Diagnosis of={of} state={state} actions={actions} />
        <Manifest of={of} state={state} />
      </section>
    </>
  );
}

/** Renders the details of the selected object. */
export function Details({ of, state, actions }: DetailsProps) {
  const { texts, moment } = state;
  const { kind, namespace, name } = parseSummaryKey(of.key);
  const props = { of: hidesCauses(state) ? detailsWithoutCauses(of) : of, state, actions };
  return (
    <section class="details" aria-labelledby="details">
      <button
        type="button"
        class="close"
        aria-label={texts.close}
        title={texts.close}
        onClick={() => actions.select(undefined)}
      >
        ✕
      </button>
      <h2 id="details" tabIndex={-1}>
        <Icon of={kind} />
        <Copyable key={of.key} kind="name" texts={texts}>
          {name}
        </Copyable>{" "}
        <small>{namespace && namespace !== "default" ? `${kind} · ${namespace}` : kind}</small>
      </h2>
      {moment === undefined ? <LiveDetails {...props} /> : <PastDetails {...props} moment={moment} />}
    </section>
  );
}
