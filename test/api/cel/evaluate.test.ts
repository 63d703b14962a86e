import { describe, expect, it } from "vitest";
import { Double } from "../../../api/cel/evaluate/values.js";
import { CelEnvironment } from "../../../api/cel/index.js";
import { evaluate } from "./support.js";

const env = new CelEnvironment({ variables: { object: "dyn" } });
const object = {
  a: 1,
  f: new Double(1.5),
  key: "k",
  m: { k: "v" },
  n: { k: "w" },
  name: "a long name that goes on and on",
  list: ["a", "b"],
  items: [
    { name: "x", n: 1 },
    { name: "y", n: 2 },
  ],
};

/** Expressions, with what cel-go 0.26 makes of them in Kubernetes' environment, and what it says that they cost. */
type Row = readonly [expression: string, answer: string, cost: number];

const OPERATORS: Row[] = [
  ["1 + 2 * 3 - 4", "3", 3],
  ["9007199254740991 + 1", "9007199254740992", 1],
  ["9223372036854775807 + 1", "! integer overflow", 1],
  ["9223372036854775807 - 1", "9223372036854775806", 1],
  ["-9223372036854775808", "-9223372036854775808", 0],
  ["3000000000 * 3000000000", "9000000000000000000", 1],
  ["4000000000 * 4000000000", "! integer overflow", 1],
  ["-7 / 2", "-3", 1],
  ["-7 % 3", "-1", 1],
  ["7u / 2u", "3u", 1],
  ["1u - 2u", "! unsigned integer overflow", 1],
  ["18446744073709551615u + 1u", "! unsigned integer overflow", 1],
  ["0.1 + 0.2", "0.30000000000000004d", 1],
  ["1.0 / 0.0", "+Infd", 1],
  ["1 / 0", "! division by zero", 1],
  ["1 % 0", "! modulus by zero", 1],
  ["'a' + 'b'", '"ab"', 1],
  ["b'ab' + b'\\xff'", "b[97 98 255]", 1],
  ["[1] + [2, 3]", "[1, 2, 3]", 1],
  ["dyn(1) == 1u", "true", 1],
  ["dyn(1) == 'a'", "false", 1],
  ["dyn(9007199254740993) == 9007199254740992.0", "true", 1],
  ["[1, 2] == [1, 2]", "true", 1],
  ["{'a': [1]} == {'a': [1]}", "true", 1],
  ["{'a': null} == {'a': null}", "true", 1],
  ["double('NaN') == double('NaN')", "false", 1],
  ["double('NaN') != double('NaN')", "true", 1],
  ["null == null", "true", 1],
  ["dyn(null) == 1", "false", 1],
  ["1 < 2u", "true", 1],
  ["1.5 >= 1", "true", 1],
  ["'a' < 'b'", "true", 1],
  ["'\\U0001F600' > '\\uffff'", "true", 1],
  ["b'a' < b'b'", "true", 1],
  ["false < true", "true", 1],
  ["double('NaN') < 1.0", "! NaN values cannot be ordered", 1],
  ["dyn('a') < 1", "! no such overload", 1],
  ["1 in [1, 2]", "true", 0],
  ["1.0 in [dyn(1)]", "true", 0],
  ["'x' in {'x': 1}", "true", 1],
  ["2 in []", "false", 0],
  ["!true", "false", 1],
  ["-(-9223372036854775808)", "! integer overflow", 1],
  ["true || 1 / 0 == 1", "true", 0],
  ["1 / 0 == 1 || true", "true", 2],
  ["1 / 0 == 1 || false", "! division by zero", 2],
  ["1 / 0 == 1 && false", "false", 2],
  ["false && 1 / 0 == 1", "false", 0],
  ["true ? 1 : 1 / 0", "1", 0],
  ["1 / 0 == 1 ? 1 : 2", "! division by zero", 2],
];
const LOOPS: Row[] = [
  ["[1, 2, 3].all(x, x > 0)", "true", 16],
  ["[1, 0, 2].all(x, 1 / x > 0)", "false", 19],
  ["[1, 0, -2].all(x, 1 / x > 0)", "false", 19],
  ["[0, 1].exists(x, 1 / x > 0)", "true", 15],
  ["[0, 2].exists(x, 1 / x > 0)", "! division by zero", 15],
  ["[1, 2, 2].exists_one(x, x == 2)", "false", 12],
  ["[1, 2, 3].map(x, x * x)", "[1, 4, 9]", 46],
  ["[1, 2, 3].map(x, x > 1, x * x)", "[4, 9]", 37],
  ["[1, 2, 3].filter(x, x % 2 == 1)", "[1, 3]", 36],
  ["[1, 0].map(x, 1 / x)", "! division by zero", 29],
  ["{'a': 1, 'b': 2}.all(k, k != '')", "true", 9],
  ["{'a': 1}.map(k, k)", '["a"]', 14],
  ["[[1, 2], [3]].map(x, x.map(y, y + 1))", "[[2, 3], [4]]", 71],
  ["[1, 2].all(i, v, i < v)", "true", 13],
  ["{'a': 1}.exists(k, v, k == 'a' && v == 1)", "true", 9],
  ["[5, 6].transformList(i, v, i * v)", "[0, 6]", 31],
  ["{'a': 1}.transformMap(k, v, v + 1)", '{"a": 2}', 6],
  ["{'a': 1}.transformMapEntry(k, v, {v: k})", '{1: "a"}', 35],
  ["dyn(1).all(x, true)", "! got 'types.Int', expected iterable type", 0],
  ["dyn(1).all(x, y, true)", "! unsupported comprehension range type: types.Int", 0],
];
const FIELDS: Row[] = [
  ["has({'a': 1}.a)", "true", 1],
  ["has({'a': null}.a)", "true", 1],
  ["has({'a': 1}.b)", "false", 1],
  ["{'a': 1}.b", "! no such key: b", 2],
  ["{'a': {'b': 1}}.a.b", "1", 3],
  ["{'a': {'b': 1}}['a']['b']", "1", 3],
  ["[1, 2][1]", "2", 2],
  ["[1][1]", "! index out of bounds: 1", 2],
  ["[1][-1]", "! index out of bounds: -1", 2],
  ["{'a': 1}[dyn(null)]", "! invalid qualifier type: types.Null", 0],
  ["dyn(3u) in [5.0, 3.0]", "true", 0],
  ["{'a': 1}.?a", "optional(1)", 2],
  ["{'a': 1}.?b", "none", 1],
  ["{'a': {'b': 1}}.?a.b", "optional(1)", 3],
  ["{'a': {'b': 1}}.?x.b", "none", 1],
  ["[1][?0]", "optional(1)", 2],
  ["[1][?5]", "none", 1],
  ["{'a': 1}.?b.orValue(5)", "5", 1],
  ["{'a': 1}.?a.orValue(5)", "1", 2],
  ["optional.none().or(optional.of(1))", "optional(1)", 2],
  ["optional.of(1).value()", "1", 2],
  ["optional.none().value()", "! optional.none() dereference", 2],
  ["optional.of(2).optMap(x, x + 1)", "optional(3)", 7],
  ["optional.of(2).optFlatMap(x, optional.of(x))", "optional(2)", 6],
  ["optional.ofNonZeroValue(0)", "none", 1],
  ["optional.ofNonZeroValue('a').hasValue()", "true", 2],
  ["[optional.of(1), optional.none()].unwrapOpt()", "[1]", 13],
  ["[?optional.of(1), ?optional.none(), 3]", "[1, 3]", 12],
  ["{?'a': optional.of(1), ?'b': optional.none()}", '{"a": 1}', 32],
  ["[1, 2].first()", "optional(1)", 1],
  ["[].last()", "none", 1],
];
const FUNCTIONS: Row[] = [
  ["size('héllo😀')", "6", 1],
  ["size(b'abc')", "3", 1],
  ["size([1, 2])", "2", 1],
  ["{'a': 1}.size()", "1", 1],
  ["'hello'.contains('ell')", "true", 1],
  ["'hello'.startsWith('he')", "true", 1],
  ["'hello'.endsWith('lo')", "true", 1],
  ["'hello'.matches('^h.*o$')", "true", 2],
  ["matches('hello', 'l+')", "true", 1],
  ["int('42')", "42", 0],
  ["int('x')", "! type conversion error from 'string' to 'int'", 0],
  ["int(3.9)", "3", 0],
  ["int(-3.9)", "-3", 0],
  ["int(1e19)", "! integer overflow", 0],
  ["int(5u)", "5", 0],
  ["int(timestamp('1970-01-01T00:01:00Z'))", "60", 0],
  ["int(duration('1s'))", "1000000000", 0],
  ["uint(5)", "5u", 0],
  ["uint(-1)", "! unsigned integer overflow", 0],
  ["uint('7')", "7u", 0],
  ["double('1.5')", "1.5d", 0],
  ["double('abc')", "! type conversion error from 'string' to 'double'", 0],
  ["double(3)", "3d", 0],
  ["string(1.5)", '"1.5"', 0],
  ["string(1e100)", '"1e+100"', 0],
  ["string(b'abc')", '"abc"', 0],
  ["string(b'\\xff')", "! invalid UTF-8 in bytes, cannot convert to string", 0],
  ["string(true)", '"true"', 0],
  ["string(duration('1h30m'))", '"5400s"', 0],
  ["string(duration('1.5ms'))", '"0.0015s"', 0],
  ["string(timestamp('2020-02-03T04:05:06.789Z'))", '"2020-02-03T04:05:06.789Z"', 0],
  ["bool('true')", "true", 0],
  ["bool('yes')", "! type conversion error from 'string' to 'bool'", 0],
  ["bytes('é')", "b[195 169]", 0],
  ["type(1)", "int", 0],
  ["type('a') == string", "true", 1],
  ["type(type(1))", "type", 0],
  ["type([]) == list", "true", 1],
  ["type(null)", "null_type", 0],
  ["timestamp('2020-01-01T00:00:00Z') + duration('24h')", "2020-01-02T00:00:00Z", 1],
  ["timestamp('2020-01-02T00:00:00Z') - timestamp('2020-01-01T00:00:00Z')", "86400s", 1],
  ["timestamp('2020-01-01T00:00:00Z') - duration('1s')", "2019-12-31T23:59:59Z", 1],
  ["timestamp('9999-12-31T23:59:59Z') + duration('1s')", "! timestamp overflow", 1],
  ["timestamp(0)", "1970-01-01T00:00:00Z", 0],
  ["duration('1h') + duration('1m')", "3660s", 1],
  ["string(1234567.0)", '"1.234567e+06"', 0],
  ["dyn(ip('::1')) == 'x'", "! no such overload", 3],
  ["dyn(ip('::1')) != 'x'", "true", 3],
  ["dyn([2, 1]).sort()", "[1, 2]", 1],
  ["[2, 1].sort()", "[1, 2]", 19],
  ["duration('-1.5h')", "-5400s", 0],
  ["duration('1h') > duration('59m')", "true", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getFullYear()", "2020", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getMonth()", "1", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getDate()", "29", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getDayOfMonth()", "28", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getDayOfWeek()", "6", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getDayOfYear()", "59", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getHours()", "23", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getMinutes()", "59", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getSeconds()", "58", 1],
  ["timestamp('2020-02-29T23:59:58.123Z').getMilliseconds()", "123", 1],
  ["timestamp('2020-07-01T00:00:00Z').getHours('America/New_York')", "20", 1],
  ["timestamp('2020-07-01T00:00:00Z').getHours('+05:30')", "5", 1],
  ["timestamp('2020-07-01T00:00:00Z').getMinutes('+05:30')", "30", 1],
  ["timestamp('2020-07-01T00:00:00Z').getHours('-02:30')", "21", 1],
  ["timestamp('2020-07-01T00:00:00Z').getHours('Nowhere')", "! unknown time zone Nowhere", 1],
  ["timestamp('2020-07-01T00:00:00Z').getHours('europe/berlin')", "! unknown time zone europe/berlin", 1],
  ["timestamp('0050-07-01T00:00:00Z').getFullYear('Asia/Tokyo')", "50", 1],
  ["duration('90m').getHours()", "1", 1],
  ["duration('90m').getMinutes()", "90", 1],
  ["duration('90m').getSeconds()", "5400", 1],
  ["duration('1.5s').getMilliseconds()", "1500", 1],
];
const OBJECTS: Row[] = [
  ["object.a", "1", 2],
  ["object.items.all(x, x.n > 0)", "true", 15],
  ["object.items.map(x, x.name)", '["x", "y"]', 31],
  ["object.items[0].name + object.items[1].name", '"xy"', 9],
  ["object.items.exists(x, x.missing == 1 || x.n == 2)", "true", 23],
  ["object.missing.x == 1 || object.a == 1", "true", 6],
  ["object.m['k'] == 'v'", "true", 4],
  ["object.m[object.key]", '"v"', 4],
  ["object.items[object.a]", '{"name": "y", "n": 2}', 4],
  ["object.items[object.a - 1]", '{"name": "x", "n": 1}', 6],
  ["(object.a == 1 ? object.m : object.n).k", '"v"', 5],
  ["object.a == 1 ? object.a : object.b", "1", 4],
  ["object.f + 0.5", "2d", 3],
  ["object == object", "true", 3],
  ["object.items.filter(x, x.n > 1).map(x, x.name)[0]", '"y"', 39],
  ["object.items.map(x, x.n).exists_one(x, x == 1)", "true", 39],
  ["size(object.items) > 1 && object.items[0].n < object.items[1].n", "true", 13],
  ["object.?spec.?replicas.orValue(3)", "3", 1],
  ["object.?a.orValue(3)", "1", 2],
  ["has(object.spec) && object.spec.x", "false", 1],
  ["!has(object.spec) || object.spec.x > 1", "true", 2],
  ["object.name.startsWith('long') && object.name.contains('name')", "false", 6],
  ["object.name == 'a long name that goes on and on'", "true", 6],
  ["object.name < 'b'", "true", 3],
  ["'b' in object.list", "true", 3],
  ["object.name in object.list", "false", 5],
  ["object.list == ['a', 'b']", "true", 3],
  ["object.a in [1, 2, 3]", "true", 2],
  ["object.name.size() < 50", "true", 4],
  ["{'x': object.a}.x", "1", 34],
  ["[object.a].map(x, [x, x])", "[[1, 1]]", 37],
  ['"abc".matches(object.key)', "false", 3],
];

describe("CEL is evaluated", () => {
  it.each([...OPERATORS, ...LOOPS, ...FIELDS, ...FUNCTIONS, ...OBJECTS])("%s → %s", (expression, answer, cost) =>
    expect(evaluate(env, expression, { object })).toEqual([answer, cost]),
  );
  it("is ended when it costs more than it may", () => {
    const nested = "object.list.all(a, object.list.all(b, object.list.all(c, object.list.all(d, true))))";
    expect(evaluate(env, nested, { object }, 100)).toEqual([
      "! operation cancelled: actual cost limit exceeded",
      expect.any(Number),
    ]);
    expect(evaluate(env, nested, { object })[0]).toBe("true");
  });
  it("fails over an error that is sorted, as upstream does, even if something would absorb it", () => {
    const typed = new CelEnvironment({ variables: { self: "Self" }, types: { Self: { names: "list(string)" } } });
    const answer = "! internal error: interface conversion: *types.Err is not traits.Lister: missing method Add";
    expect(evaluate(typed, "self.names.sort() == [] || true", { self: {} })).toEqual([answer, 2]);
  });
  it("does not work for long where upstream takes little for much", () => {
    const numbers = Array.from({ length: 5000 }, (_, i) => i);
    const large = { numbers, map: Object.fromEntries(numbers.map((i) => [`k${i}`, i])), deep: [numbers] };
    for (const each of [
      "(object.numbers + object.numbers)[0] == 0",
      "object.map.exists(k, true)",
      "object.deep == object.deep",
    ])
      expect(evaluate(env, `object.numbers.all(x, ${each})`, { object: large }, 100_000)[0]).toMatch(
        /cost limit exceeded$/,
      );
  });
  it("names a variable that has no value", () =>
    expect(evaluate(env, "object.a == 1")).toEqual(["! no such attribute(s): object", 2]));
  it("ends, however deep an expression is", () => {
    const deep = evaluate(env, `dyn(${"[".repeat(200)}object${"]".repeat(200)}) == 1`, { object });
    expect(deep[0]).toBe("false");
    expect(evaluate(env, `object.a${" + 1".repeat(3000)}`, { object })[0]).toMatch(
      /^(3001|! .*expression is too deep)$/,
    );
  });
});
