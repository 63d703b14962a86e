import { OpenApiWriter } from "../openapi/protobuf/wire.js";

/**
 * A CPU profile from V8. `nodes` is the call tree, and `samples` has the ID of the node that was running at each
 * sample. Times are in microseconds.
 */
export interface CpuProfile {
  readonly nodes: readonly {
    readonly id: number;
    readonly callFrame: { readonly functionName: string; readonly url: string; readonly lineNumber: number };
    readonly children?: readonly number[];
  }[];
  readonly startTime: number;
  readonly endTime: number;
  readonly samples?: readonly number[];
  readonly timeDeltas?: readonly number[];
}

/** Microseconds between two samples. */
export const SAMPLE_INTERVAL_MICROS = 10_000;

// The protobuf field numbers of the messages in profile.proto.
const PROFILE = {
  sampleType: 1,
  sample: 2,
  location: 4,
  function: 5,
  stringTable: 6,
  durationNanos: 10,
  periodType: 11,
  period: 12,
};
const VALUE_TYPE = { type: 1, unit: 2 };
const SAMPLE = { locationId: 1, value: 2 };
const LINE = { functionId: 1, line: 2 };
const LOCATION = { id: 1, line: 4 };
const FUNCTION = { id: 1, name: 2, filename: 4 };

/** V8's nodes that are not real functions. */
const PSEUDO_FRAMES = new Set(["(root)", "(program)", "(idle)"]);

/** Encodes one Sample message for each call stack, with its number of samples and its total CPU time. */
function* encodeSamples({ nodes, samples = [], timeDeltas = [] }: CpuProfile): Iterable<OpenApiWriter> {
  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)));
  const names = new Map(nodes.map(({ id, callFrame }) => [id, callFrame.functionName]));
  const isFunction = (id: number): boolean => !PSEUDO_FRAMES.has(names.get(id) ?? "");

  const totalsByNode = new Map<number, { count: number; micros: number }>();
  for (const [i, id] of samples.entries()) {
    const sum = totalsByNode.get(id) ?? { count: 0, micros: 0 };
    totalsByNode.set(id, { count: sum.count + 1, micros: sum.micros + Math.max(0, timeDeltas[i] ?? 0) });
  }

  for (const [id, { count, micros }] of totalsByNode) {
    // Skip samples taken outside any function, such as while the process was idle.
    if (!isFunction(id)) continue;
    const sample = new OpenApiWriter();
    let frame: number | undefined = id;
    while (frame !== undefined && isFunction(frame)) {
      sample.int(SAMPLE.locationId, frame);
      frame = parents.get(frame);
    }
    sample.int(SAMPLE.value, count);
    sample.int(SAMPLE.value, micros * 1000);
    yield sample;
  }
}

/** Encodes the Location message of a node. The node's ID serves as both the location ID and the function ID. */
function encodeLocation(id: number, zeroBasedLine: number): OpenApiWriter {
  const line = new OpenApiWriter();
  line.int(LINE.functionId, id);
  line.int(LINE.line, zeroBasedLine + 1);
  const location = new OpenApiWriter();
  location.int(LOCATION.id, id);
  location.message(LOCATION.line, line);
  return location;
}

/** Converts a V8 CPU profile to the uncompressed pprof format. Source: github.com/google/pprof proto/profile.proto. */
export function toPprof(profile: CpuProfile): Buffer {
  const { nodes, startTime, endTime } = profile;
  // OpenApiWriter serves as a general protobuf writer here.
  const result = new OpenApiWriter();
  const strings = new Map([["", 0]]);
  const internString = (text: string): number => {
    return strings.getOrInsert(text, strings.size);
  };
  const valueType = (type: string, unit: string): OpenApiWriter => {
    const writer = new OpenApiWriter();
    writer.int(VALUE_TYPE.type, internString(type));
    writer.int(VALUE_TYPE.unit, internString(unit));
    return writer;
  };
  result.message(PROFILE.sampleType, valueType("samples", "count"));
  result.message(PROFILE.sampleType, valueType("cpu", "nanoseconds"));

  for (const sample of encodeSamples(profile)) result.message(PROFILE.sample, sample);
  for (const { id, callFrame } of nodes) {
    result.message(PROFILE.location, encodeLocation(id, callFrame.lineNumber));
    const fn = new OpenApiWriter();
    fn.int(FUNCTION.id, id);
    fn.int(FUNCTION.name, internString(callFrame.functionName || "(anonymous)"));
    fn.int(FUNCTION.filename, internString(callFrame.url));
    result.message(PROFILE.function, fn);
  }

  // Build this before writing the string table, which must contain every interned string.
  const period = valueType("cpu", "nanoseconds");
  for (const text of strings.keys()) result.string(PROFILE.stringTable, text);
  result.int(PROFILE.durationNanos, (endTime - startTime) * 1000);
  result.message(PROFILE.periodType, period);
  result.int(PROFILE.period, SAMPLE_INTERVAL_MICROS * 1000);
  return result.finish();
}
