/** The map's legend. It explains only the styles of lines and borders that are currently on the map. */
import type { MapSheet } from "../../model/map/map.js";
import { isHeadless } from "../../model/services.js";
import type { Texts } from "../../texts/index.js";

/** Whether a sheet has a card for a pod that does not exist yet or is terminating. */
function hasAbsentPod({ groups }: MapSheet): boolean {
  const pods = groups.flatMap((group) => group.sections).flatMap((section) => section.slots);
  // Only pods that are drawn as cards have `notes`. The others are dots, which have no border.
  const cards = pods.filter((pod) => pod.notes !== undefined);
  return cards.some(({ slot }) => slot.look === "missing" || slot.look === "leaving");
}

/** Whether a sheet has a card with a dashed border: an absent pod, an unbound volume or a terminating claim. */
function hasDashedCard(sheet: MapSheet): boolean {
  const { unbound, claims } = sheet.model.volumes;
  const hasTerminatingClaim = claims.some((claim) => claim.status === "Terminating");
  return unbound.length > 0 || hasTerminatingClaim || hasAbsentPod(sheet);
}

const hasHeadlessService = ({ model }: MapSheet): boolean => model.services.some(({ service }) => isHeadless(service));

const hasPlaceholder = ({ model, groups }: MapSheet): boolean =>
  groups.some(({ workload }) => workload.slots.some(({ key }) => model.placeholders?.has(key)));

interface LegendEntryProps {
  /** The CSS class that gives the sample the same style as on the map. */
  readonly sampleClass: string;
  readonly label: string;
}

/** SVG paths in a box of 32 by 8 units. */
const LINE_PATH = "M1 4H31";
const ARROW_SHAFT_PATH = "M1 4H25";
const ARROW_HEAD_PATH = "M32 4L25 0V8Z";

const LineEntry = ({ sampleClass, label, isArrow }: LegendEntryProps & { readonly isArrow?: boolean }) => (
  <span>
    <svg class="track" viewBox="0 0 32 8" aria-hidden="true">
      <path class={sampleClass} d={isArrow ? ARROW_SHAFT_PATH : LINE_PATH} />
      {isArrow && <path class="tip" d={ARROW_HEAD_PATH} />}
    </svg>
    {label}{" "}
  </span>
);

const BorderEntry = ({ sampleClass, label }: LegendEntryProps) => (
  <span>
    <span class={`sample ${sampleClass}`} />
    {label}{" "}
  </span>
);

interface LegendProps {
  /** The parts of the map. Each has a set of connected objects and the lines between them. */
  readonly sheets: readonly MapSheet[];
  /** Whether an object is selected, which highlights its lines. */
  readonly hasSelection: boolean;
  readonly texts: Texts;
}

export function Legend({ sheets, hasSelection, texts }: LegendProps) {
  // A track is the gap between two columns, in which lines are drawn.
  const lines = sheets.flatMap((sheet) => sheet.strokesByGap.flat()).map((stroke) => stroke.line);
  const hasReadyConnection = lines.some((line) => !line.isUnready && !line.isPolicy && !line.isRefused);
  const hasUnreadyConnection = lines.some((line) => line.isUnready);
  const hasNetworkPolicyArrow = lines.some((line) => line.isPolicy);
  const hasHighlightedLine = hasSelection && lines.length > 0;
  return (
    <p class="legend">
      {hasReadyConnection && <LineEntry sampleClass="solid" label={texts.connected} />}
      {hasUnreadyConnection && <LineEntry sampleClass="silent" label={texts.interrupted} />}
      {lines.some((line) => line.isRefused) && <LineEntry sampleClass="refused" label={`✕ ${texts.refusedLink}`} />}
      {hasNetworkPolicyArrow && <LineEntry sampleClass="allowed" label={texts.mayReach} isArrow />}
      {hasHighlightedLine && <LineEntry sampleClass="lit-line" label={texts.highlighted} />}
      {sheets.some(hasHeadlessService) && <BorderEntry sampleClass="headless" label={texts.headlessLegend} />}
      {sheets.some(hasDashedCard) && <BorderEntry sampleClass="missing" label={texts.absent} />}
      {sheets.some(hasPlaceholder) && (
        <span>
          <span class="placeholder">{texts.placeholder}</span> {texts.placeholderLegend}
        </span>
      )}
    </p>
  );
}
