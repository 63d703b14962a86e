import { OpenApiWriter } from "../openapi/protobuf/wire.js";

/** A CPU profile from V8: a tree of calls, and the node of each sample. Times are in microseconds. */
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
export const PERIOD = 10_000;

const TOP = new Set(["(root)", "(program)", "(idle)"]);

/** Converts a V8 CPU profile to the uncompressed pprof format. Source: github.com/google/pprof proto/profile.proto. */
export function toPprof({ nodes, samples = [], timeDeltas = [], startTime, endTime }: CpuProfile): Buffer {
  const result = new OpenApiWriter();
  const strings = new Map([["", 0]]);
  const internString = (text: string): number => {
    const index = strings.get(text) ?? strings.size;
    strings.set(text, index);
    return index;
  };
  const valueType = (type: string, unit: string): OpenApiWriter => {
    const writer = new OpenApiWriter();
    writer.int(1, internString(type));
    writer.int(2, internString(unit));
    return writer;
  };
  result.message(1, valueType("samples", "count"));
  result.message(1, valueType("cpu", "nanoseconds"));

  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)));
  const names = new Map(nodes.map(({ id, callFrame }) => [id, callFrame.functionName]));
  const totalsByNode = new Map<number, { count: number; time: number }>();
  for (const [i, id] of samples.entries()) {
    const sum = totalsByNode.get(id) ?? { count: 0, time: 0 };
    totalsByNode.set(id, { count: sum.count + 1, time: sum.time + Math.max(0, timeDeltas[i] ?? 0) });
  }
  for (const [id, { count, time }] of totalsByNode) {
    // an idle program uses no CPU time
    if (TOP.has(names.get(id) ?? "")) continue;
    const sample = new OpenApiWriter();
    for (
      let node: number | undefined = id;
      node !== undefined && !TOP.has(names.get(node) ?? "");
      node = parents.get(node)
    )
      sample.int(1, node);
    sample.int(2, count);
    sample.int(2, time * 1000);
    result.message(2, sample);
  }
  for (const { id, callFrame } of nodes) {
    const line = new OpenApiWriter();
    line.int(1, id);
    line.int(2, callFrame.lineNumber + 1);
    const location = new OpenApiWriter();
    location.int(1, id);
    location.message(4, line);
    result.message(4, location);
    const fn = new OpenApiWriter();
    fn.int(1, id);
    fn.int(2, internString(callFrame.functionName || "(anonymous)"));
    fn.int(4, internString(callFrame.url));
    result.message(5, fn);
  }
  const period = valueType("cpu", "nanoseconds");
  for (const text of strings.keys()) result.string(6, text);
  result.int(10, (endTime - startTime) * 1000);
  result.message(11, period);
  result.int(12, PERIOD * 1000);
  return result.finish();
}
