/** Functions that descend into nested values, or address them by path. */

import type { Pausable } from "../../../../../api/machinery/work.js";
import { JqDraft } from "../draft.js";
import { isArray, isObject, type JqJson } from "../json.js";
import { isTrue } from "../operators.js";
import { deletePaths, getPath, type JqPath } from "../paths.js";
import { flatMap, forEach, type JqStream, map } from "../stream.js";
import { mapElements, mapValues } from "./collections.js";
import {
  childrenOf,
  identity,
  isContainer,
  type JqArgument,
  type JqContext,
  type JqFunction,
  type JqFunctions,
  type JqResults,
  type LocatedValue,
  pathsOf,
  returning,
  valuesOf,
} from "./function.js";
import { select } from "./streams.js";

const childrenIfAny = (node: LocatedValue): Iterable<LocatedValue> => (isContainer(node.value) ? childrenOf(node) : []);

/** The cost of visiting a node, which may copy a path. Values can share their parts, so a tree may be exponential. */
const STEPS_PER_NODE = 8;
const MAX_DEPTH = 3000;

/** Visits a node before its successors, depth first. Nested generators would pass each result through every level. */
function* preorder(context: JqContext, root: LocatedValue, successors: JqArgument = childrenIfAny): JqResults {
  const levels: Iterator<LocatedValue | undefined>[] = [[root].values()];
  const ancestors: JqJson[] = [];
  const release = context.memory.hold({ value: ancestors });
  try {
    while (levels.length > 0) {
      if (levels.length > MAX_DEPTH) throw new RangeError("the recursion is too deep");
      const next = levels[levels.length - 1].next();
      if (next.done) {
        levels.pop();
        ancestors.pop();
        continue;
      }
      yield next.value;
      if (!next.value) continue;
      context.countStep(STEPS_PER_NODE);
      ancestors.push(next.value.value);
      levels.push(successors(next.value)[Symbol.iterator]());
    }
  } finally {
    release();
  }
}

const recurse: JqFunction = function (input, successors = childrenIfAny, condition?: JqArgument) {
  if (!condition) return preorder(this, input, successors);
  return preorder(this, input, (node) => flatMap(successors(node), (successor) => select(successor, condition)));
};

/** The paths of all values below the root that the filter passes on. */
const pathsBelow = (context: JqContext, root: JqJson, filter: JqArgument): JqResults =>
  flatMap(preorder(context, { value: root, path: [] }), ({ value, path }) =>
    path?.length ? map(filter({ value }), () => ({ value: context.memory.track(path) })) : [],
  );

/** Applies the filter to the children of a value, and then to the value that they make up. */
function* walk(this: JqContext, node: LocatedValue, filter: JqArgument): JqResults {
  const { value } = node;
  const walkChild: JqArgument = (child) => walk.call(this, child, filter);
  if (isArray(value)) yield* filter({ value: this.memory.track(yield* mapElements(this, value, walkChild)) });
  else yield* filter(isObject(value) ? { value: this.memory.track(yield* mapValues(this, value, walkChild)) } : node);
}

/** jq's streaming form: `[path, value]` for a value without children, and `[path]` after a container's last child. */
function* streamEvents(context: JqContext, value: JqJson, path: JqPath): Generator<LocatedValue> {
  context.countStep(STEPS_PER_NODE);
  let lastPath: JqPath | undefined;
  for (const child of childrenIfAny({ value, path })) {
    lastPath = child.path as JqPath;
    yield* streamEvents(context, child.value, lastPath);
  }
  yield { value: lastPath ? [lastPath] : [path, value] };
}

function* pick({ memory }: JqContext, source: JqJson, filter: JqArgument): Pausable<JqJson> {
  const copy = new JqDraft(memory, null);
  yield* forEach(pathsOf(filter, source), (path) => copy.set(path, getPath(source, path)));
  return copy.value;
}

export const TREE_FUNCTIONS: JqFunctions = {
  "recurse/0": recurse,
  "recurse/1": recurse,
  "recurse/2": recurse,
  "walk/1": walk,
  "tostream/0"({ value }) {
    return streamEvents(this, value, []);
  },
  "pick/1": returning(pick),
  "del/1": returning(function* ({ memory }, value, filter) {
    return yield* deletePaths(value, yield* memory.collect(pathsOf(filter, value)));
  }),
  "path/1": ({ value }, filter) => map(pathsOf(filter, value), (path) => ({ value: path })),
  "getpath/1": (input, paths) =>
    map(valuesOf(paths, input.value) as JqStream<JqPath>, (path) => ({
      value: getPath(input.value, path),
      path: input.path && [...input.path, ...path],
    })),
  "paths/0"(input) {
    return pathsBelow(this, input.value, identity);
  },
  "paths/1"(input, condition) {
    return pathsBelow(this, input.value, (node) => select(node, condition));
  },
  "leaf_paths/0"(input) {
    // jq 1.6 leaves out null and false.
    return pathsBelow(this, input.value, (node) => (isTrue(node.value) && !isContainer(node.value) ? [node] : []));
  },
};
