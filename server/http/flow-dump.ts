/**
 * Serves the debug pages under `/debug/api_priority_and_fairness/`. Source: apiserver
 * pkg/util/flowcontrol/apf_controller_debug.go.
 */
import type { FlowControl } from "../flowcontrol/index.js";
import type { FlowRequest, FlowSeat, PriorityLevel } from "../flowcontrol/level.js";
import { pageNotFound } from "../transport/plain-text.js";
import type { NonResourceRequest } from "./non-resource-request.js";

type DumpRow = readonly (string | number | boolean)[];

const LEVEL_COLUMNS =
  "PriorityLevelName ActiveQueues IsIdle IsQuiescing WaitingRequests ExecutingRequests DispatchedRequests RejectedRequests TimedoutRequests CancelledRequests";
const QUEUE_COLUMNS =
  "PriorityLevelName Index PendingRequests ExecutingRequests SeatsInUse NextDispatchR InitialSeatsSum MaxSeatsSum TotalWorkSum";
// The misspelling "FlowDistingsher" matches upstream.
const REQUEST_COLUMNS =
  "PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue FlowDistingsher ArriveTime InitialSeats FinalSeats AdditionalLatency StartTime";
const DETAIL_COLUMNS = "UserName Verb APIPath Namespace Name APIVersion Resource SubResource";

const MIN_COLUMN_WIDTH = 8;
/** Shown for a queue index or request index that does not apply. */
const NO_INDEX = -1;
/** Go's zero time, which is shown as the start time of a waiting request. */
const ZERO_TIME = "0001-01-01T00:00:00Z";

/** Aligns rows in columns, like Go's tabwriter. */
function formatTable(rows: readonly DumpRow[]): string {
  // Every cell except the last of its row gets a comma and padding.
  const cells = rows.map((row) => row.map((cell, index) => (index < row.length - 1 ? `${cell},` : String(cell))));
  const widthOf = (column: number): number => Math.max(MIN_COLUMN_WIDTH, ...cells.map((row) => row[column].length + 1));
  const widths = (cells[0] ?? []).map((_, column) => widthOf(column));
  const formatRow = (row: readonly string[]): string =>
    row.map((cell, index) => (index < row.length - 1 ? cell.padEnd(widths[index]) : cell)).join("");
  return cells.map((row) => `${formatRow(row)}\n`).join("");
}

/** Formats an amount of work in seat-seconds. A seat is one unit of a priority level's concurrency. */
const seatSeconds = (ms: number): string => `${(ms / 1000).toFixed(8)}ss`;
/** Upstream's estimate for a request: one seat for three milliseconds. */
const WORK_MS = 3;

/** Builds a row in the order of `LEVEL_COLUMNS`. `isConfigured` is false for a deleted level. */
function priorityLevelRow(level: PriorityLevel, isKnown: boolean): DumpRow {
  const { held, waiting, passed, refused, cancelled } = level.counts;
  const active = level.queues.filter((queue) => queue.waiting.length > 0).length;
  return [
    level.name,
    active,
    level.isIdle,
    !isKnown, // IsQuiescing
    waiting,
    held,
    Math.max(0, passed - refused), // DispatchedRequests
    refused,
    0, // TimedoutRequests
    cancelled,
  ];
}

const queueRows = ({ name, queues }: PriorityLevel): DumpRow[] =>
  queues.map(({ waiting, seated, nextVirtualStart }, index) => [
    name,
    index,
    waiting.length, // PendingRequests
    seated.size, // ExecutingRequests
    seated.size, // SeatsInUse
    seatSeconds(nextVirtualStart), // NextDispatchR
    waiting.length, // InitialSeatsSum
    waiting.length, // MaxSeatsSum
    seatSeconds(waiting.length * WORK_MS), // TotalWorkSum
  ]);

const formatTime = (ms: number): string => new Date(ms).toISOString().replace(/\.?0*Z$/, "Z");

/** Builds a row for each waiting or executing request. */
function requestRows({ name, queues, seated }: PriorityLevel, withDetails: boolean): DumpRow[] {
  const row = (queue: number, index: number, { flow, arrivedAt }: FlowRequest, startTime: string): DumpRow => [
    name,
    flow.schema,
    queue,
    index,
    flow.distinguisher,
    formatTime(arrivedAt),
    1, // InitialSeats
    0, // FinalSeats
    "0s", // AdditionalLatency
    startTime,
    ...(withDetails ? flow.details() : []),
  ];
  const executingRows = (queue: number, seats: ReadonlySet<FlowSeat>): DumpRow[] =>
    [...seats].map((seat) => row(queue, NO_INDEX, seat, formatTime(seat.dispatchedAt)));

  const rowsOfQueues = queues.flatMap((queue, queueIndex) => [
    ...queue.waiting.map((request, index) => row(queueIndex, index, request, ZERO_TIME)),
    ...executingRows(queueIndex, queue.seated),
  ]);
  return [...rowsOfQueues, ...executingRows(NO_INDEX, seated)];
}

export async function serveFlowControlDump(
  flows: FlowControl,
  { parts, query, reply }: NonResourceRequest,
): Promise<void> {
  const withDetails = Boolean(query.get("includeRequestDetails"));
  const levels = flows.allLevels;
  const pages: Readonly<Record<string, () => [columns: string, rows: DumpRow[]]>> = {
    dump_priority_levels: () => [
      LEVEL_COLUMNS,
      levels.map((level) => priorityLevelRow(level, flows.isConfigured(level))),
    ],
    dump_queues: () => [QUEUE_COLUMNS, levels.flatMap(queueRows)],
    dump_requests: () => [
      withDetails ? `${REQUEST_COLUMNS} ${DETAIL_COLUMNS}` : REQUEST_COLUMNS,
      levels.flatMap((level) => requestRows(level, withDetails)),
    ],
  };

  // The path is /debug/api_priority_and_fairness/<page>.
  const [, , page] = parts;
  if (parts.length !== 3 || !Object.hasOwn(pages, page)) return pageNotFound(reply);
  const [head, dataRows] = pages[page]();
  reply.header("content-type", "text/plain; charset=utf-8").send(formatTable([head.split(" "), ...dataRows]));
}
