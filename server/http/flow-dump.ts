/**
 * Serves the debug pages under `/debug/api_priority_and_fairness/`. Source: apiserver
 * pkg/util/flowcontrol/apf_controller_debug.go.
 */
import type { FlowControl } from "../flowcontrol/index.js";
import type { FlowRequest, FlowSeat, PriorityLevel } from "../flowcontrol/level.js";
import type { NonResourceRequest } from "./non-resource.js";
import { plainNotFound } from "./plain-text.js";

type DumpRow = readonly (string | number | boolean)[];

const LEVEL_COLUMNS =
  "PriorityLevelName ActiveQueues IsIdle IsQuiescing WaitingRequests ExecutingRequests DispatchedRequests RejectedRequests TimedoutRequests CancelledRequests";
const QUEUE_COLUMNS =
  "PriorityLevelName Index PendingRequests ExecutingRequests SeatsInUse NextDispatchR InitialSeatsSum MaxSeatsSum TotalWorkSum";
// The misspelling "FlowDistingsher" matches upstream.
const REQUEST_COLUMNS =
  "PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue FlowDistingsher ArriveTime InitialSeats FinalSeats AdditionalLatency StartTime";
const DETAIL_COLUMNS = "UserName Verb APIPath Namespace Name APIVersion Resource SubResource";

/** Aligns rows in columns, like Go's tabwriter. */
function formatTable(rows: readonly DumpRow[]): string {
  const cells = rows.map((row) => row.map((cell, index) => (index < row.length - 1 ? `${cell},` : String(cell))));
  const widths = (cells[0] ?? []).map((_, index) => Math.max(8, ...cells.map((row) => row[index].length + 1)));
  return cells
    .map(
      (row) => `${row.map((cell, index) => (index < row.length - 1 ? cell.padEnd(widths[index]) : cell)).join("")}\n`,
    )
    .join("");
}

/** Formats an amount of work in seat-seconds. A seat is one unit of a priority level's concurrency. */
const seatSeconds = (ms: number): string => `${(ms / 1000).toFixed(8)}ss`;
/** Upstream's estimate for a request: one seat for three milliseconds. */
const WORK_MS = 3;

/** Builds a row in the order of `LEVEL_COLUMNS`. TimedoutRequests is always 0. */
function priorityLevelRow(level: PriorityLevel, isKnown: boolean): DumpRow {
  const { held, waiting, passed, refused, cancelled } = level.counts;
  const active = level.queues.filter((queue) => queue.waiting.length > 0).length;
  return [
    level.name,
    active,
    level.isIdle,
    !isKnown,
    waiting,
    held,
    Math.max(0, passed - refused),
    refused,
    0,
    cancelled,
  ];
}

const queueRows = ({ name, queues }: PriorityLevel): DumpRow[] =>
  queues.map(({ waiting: { length }, seated, nextVirtualStart }, index) => [
    name,
    index,
    length,
    seated.size,
    seated.size,
    seatSeconds(nextVirtualStart),
    length,
    length,
    seatSeconds(length * WORK_MS),
  ]);

const formatTime = (ms: number): string => new Date(ms).toISOString().replace(/\.?0*Z$/, "Z");

/** Builds a row for each waiting or executing request. An index is -1 if it does not apply. */
function requestRows({ name, queues, seated }: PriorityLevel, withDetails: boolean): DumpRow[] {
  const row = (queue: number, index: number, { flow, since }: FlowRequest, startTime: string): DumpRow => [
    name,
    flow.schema,
    queue,
    index,
    flow.distinguisher,
    formatTime(since),
    1, // InitialSeats
    0, // FinalSeats
    "0s", // AdditionalLatency

    startTime,
    ...(withDetails ? flow.details() : []),
  ];
  const executingRow = (queue: number) => (seat: FlowSeat) => row(queue, -1, seat, formatTime(seat.began));
  return [
    ...queues.flatMap((queue, i) => [
      ...queue.waiting.map((request, index) => row(i, index, request, "0001-01-01T00:00:00Z")),
      ...[...queue.seated].map(executingRow(i)),
    ]),
    ...[...seated].map(executingRow(-1)),
  ];
}

export async function serveFlowControlDump(
  flows: FlowControl,
  { parts, query, reply }: NonResourceRequest,
): Promise<void> {
  const withDetails = Boolean(query.get("includeRequestDetails"));
  const levels = flows.all;
  const rows: Readonly<Record<string, () => [string, DumpRow[]]>> = {
    dump_priority_levels: () => [LEVEL_COLUMNS, levels.map((level) => priorityLevelRow(level, flows.isKnown(level)))],
    dump_queues: () => [QUEUE_COLUMNS, levels.flatMap(queueRows)],
    dump_requests: () => [
      withDetails ? `${REQUEST_COLUMNS} ${DETAIL_COLUMNS}` : REQUEST_COLUMNS,
      levels.flatMap((level) => requestRows(level, withDetails)),
    ],
  };
  const dump = parts.length === 3 && Object.hasOwn(rows, parts[2]) ? rows[parts[2]] : undefined;
  if (!dump) return plainNotFound(reply);
  const [head, dataRows] = dump();
  reply.header("content-type", "text/plain; charset=utf-8").send(formatTable([head.split(" "), ...dataRows]));
}
