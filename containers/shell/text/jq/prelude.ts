/** Functions of jq that are written in jq. */
import { FilterParser } from "./parse.js";
import type { JqDefinition } from "./tree.js";

/**
 * `sorted_by`, `grouped_by` and `matched` are not part of jq, but helpers from builtins.ts. If the last argument of
 * `matched` is true, it returns a boolean instead of the matches.
 */
const SOURCE = `
def map(f): [.[] | f];
def select(f): if f then . else empty end;
def values: select(. != null);
def nulls: select(. == null);
def booleans: select(type == "boolean");
def numbers: select(type == "number");
def strings: select(type == "string");
def arrays: select(type == "array");
def objects: select(type == "object");
def iterables: select(type == "array" or type == "object");
def scalars: select(type != "array" and type != "object");
def recurse(f): def r: ., (f | r); r;
def recurse(f; cond): def r: ., (f | select(cond) | r); r;
def recurse: recurse(.[]?);
def map_values(f): .[] |= f;
def to_entries: [keys_unsorted[] as $k | {key: $k, value: .[$k]}];
def from_entries: reduce .[] as $x ({};
  . + {($x | (if .key == null then .k // .name // .Name // .K // .Key else .key end) | if type == "string" then . else tojson end):
       ($x | if has("value") then .value elif has("v") then .v else .Value end)});
def with_entries(f): to_entries | map(f) | from_entries;
def add: reduce .[] as $x (null; . + $x);
def add(f): reduce f as $x (null; . + $x);
def range($n): range(0; $n);
def range($from; $to; $by): $from | if $by > 0 then while(. < $to; . + $by) elif $by < 0 then while(. > $to; . + $by) else empty end;
def while(cond; update): def w: if cond then ., (update | w) else empty end; w;
def until(cond; update): def u: if cond then . else (update | u) end; u;
def repeat(f): def r: ., (f | r); r;
def in(xs): . as $x | xs | has($x);
def inside(xs): . as $x | xs | contains($x);
def first(f): label $out | (f | ., break $out);
def isempty(g): label $go | ((g | false, break $go), true) | ., break $go;
def any(generator; condition): isempty(first(generator | condition | select(.))) | not;
def any(f): any(.[]; f);
def any: any(.[]; .);
def all(generator; condition): isempty(first(generator | condition | select(. | not)));
def all(f): all(.[]; f);
def all: all(.[]; .);
def last(f): reduce f as $x (null; $x);
def first: .[0];
def last: .[-1];
def nth($n): .[$n];
def nth($n; f): last(limit($n + 1; f));
def limit($n; f): if $n > 0 then label $out | foreach f as $x (0; . + 1; $x, if . >= $n then break $out else empty end) else empty end;
def skip($n; f): foreach f as $x ($n; . - 1; if . < 0 then $x else empty end);
def paths: path(..) | select(length > 0);
def paths(f): . as $in | paths | select(. as $p | $in | getpath($p) | f);
def leaf_paths: paths(scalars);
def del(f): delpaths([path(f)]);
def tostream: path(def r: (.[]?|r), .; r) as $p | getpath($p) | reduce path(.[]?) as $q ([$p, .]; [$p + $q]);
def to_array: if type == "array" then . else [.] end;
def pick(f): . as $in | reduce path(f) as $p (null; setpath($p; $in | getpath($p)));
def walk(f): def w: if type == "object" then map_values(w) elif type == "array" then map(w) else . end | f; w;
def env: $ENV;
def sort_by(f): sorted_by(map([f]));
def group_by(f): grouped_by(map([f]));
def unique_by(f): [group_by(f)[] | .[0]];
def unique: unique_by(.);
def min_by(f): sort_by(f) | .[0];
def max_by(f): sort_by(f) | .[-1];
def min: min_by(.);
def max: max_by(.);
def finites: select(isinfinite or isnan | not);
def test($re): matched($re; null; true);
def test($re; $flags): matched($re; $flags; true);
def match($re; $flags): matched($re; $flags; false) | .[];
def match($val): if ($val | type) == "array" then match($val[0]; $val[1]) else match($val; null) end;
def captured: [.captures[] | select(.name != null) | {key: .name, value: .string}] | from_entries;
def capture($re; $flags): match($re; $flags) | captured;
def capture($re): capture($re; null);
def scan($re; $flags): match($re; "g" + $flags) | if (.captures | length) > 0 then [.captures[].string] else .string end;
def scan($re): scan($re; null);
def splits($re; $flags): split($re; $flags) | .[];
def splits($re): splits($re; null);
def split($re; $flags): . as $s | [foreach (match($re; $flags + "g"), null) as $m ({next: 0}; {from: .next, to: ($m | if . then .offset else null end), next: ($m | if . then .offset + .length else 0 end)}; $s[.from:.to])];
def sub($re; str; $flags): . as $in | [match($re; $flags)] | reduce .[] as $m ({at: 0, text: ""};
  .text += $in[.at:$m.offset] + ($m | captured | str) | .at = $m.offset + $m.length) | .text + $in[.at:];
def sub($re; str): sub($re; str; "");
def gsub($re; str; $flags): sub($re; str; $flags + "g");
def gsub($re; str): sub($re; str; "g");
def join($by): reduce .[] as $x (null; (if . == null then "" else . + $by end) + ($x | if . == null then "" elif type == "string" then . else tojson end)) // "";
def ascii: [.] | implode;
def todate: strftime("%Y-%m-%dT%H:%M:%SZ");
def todateiso8601: todate;
def fromdate: fromdateiso8601;
def date: todate;
def inputs: def r: try (input | (., r)) catch if . == "No more inputs" then empty else error(.) end; r;
def combinations: if length == 0 then [] else .[0][] as $x | (.[1:] | combinations) as $w | [$x] + $w end;
def index($i): indices($i) | .[0];
def rindex($i): indices($i) | .[-1];
def halt_error: halt_error(5);
def debug: .;
def input_filename: null;
`;

let definitions: ReadonlyMap<string, JqDefinition> | undefined;

/** Finds a function by name and arity, such as `map/1`. The prelude is parsed on first use. */
export function findPreludeDefinition(key: string): JqDefinition | undefined {
  definitions ??= new Map(
    new FilterParser(SOURCE)
      .parseDefinitions()
      .map((definition) => [`${definition.name}/${definition.parameters.length}`, definition]),
  );
  return definitions.get(key);
}
