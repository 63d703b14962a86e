import { describe, expect, it } from "vitest";
import { compileProgram } from "../../../api/cel/evaluate/program.js";
import { CelEnvironment } from "../../../api/cel/index.js";
import { evaluate } from "./support.js";

const env = new CelEnvironment({ variables: { pod: "dyn" }, hasBindMacro: true });

/** Returns the positions and messages of the errors, without the source lines. */
function errorsOf(text: string): string {
  const compiled = env.compile(text);
  return "error" in compiled ? compiled.error.replace(/\n \| .*|ERROR: <input>:|Syntax error: /g, "") : "";
}

describe("CEL edge cases", () => {
  it.each([
    ["((pod 4 5", "1:7: mismatched input '4' expecting ')'"],
    ["pod.?7", "1:6: mismatched input '7' expecting {IDENTIFIER, ESC_IDENTIFIER}\n1:6: unsupported ident kind"],
    ["!-pod", "1:3: no viable alternative at input '-pod'"],
    ["{4 5, 6 7}", "1:4: missing ':' at '5'\n1:9: missing ':' at '7'"],
    ["has(4", "1:5: invalid argument to has() macro\n1:6: missing ')' at '<EOF>'"],
    ["while(4)", "1:1: reserved identifier: while"],
    [
      "{}.sortBy(k, k)",
      "1:1: sortBy can only be applied to a list, identifier, comprehension, call or select expression",
    ],
    ["cel.bind(4, 5, 6)", "1:10: cel.bind() variable names must be simple identifiers"],
    [
      "[] && {}",
      "1:1: expected type 'bool' but found 'list(_var0)'\n1:7: expected type 'bool' but found 'map(_var1, _var2)'",
    ],
    ["uint{}", "1:5: 'uint' is not a message type"],
    ["pod{}", "1:4: 'dyn' is not a type"],
    ["(4).name", "1:4: type 'int' does not support field selection"],
    ["[].map(x, [x] == x)", "1:15: found no matching overload for '_==_' applied to '(list(dyn), dyn)'"],
    [
      "node.optMap(x, x)",
      "1:1: undeclared reference to 'node' (in container '')\n1:1: undeclared reference to 'node' (in container '')",
    ],
    [
      "'%.f'.format([4.0])",
      '1:13: could not parse formatting clause: error while parsing precision: error while converting precision to integer: strconv.Atoi: parsing "": invalid syntax',
    ],
    ["'4%'.format([])", "1:12: unexpected end of string"],
    [
      "'%s'.format([[ip('::4')]])",
      "1:17: error during formatting: string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps, was given net.IP",
    ],
  ])("reports the errors of `%s`", (text, expected) => {
    expect(errorsOf(text)).toBe(expected);
  });

  it.each([
    ["(", 250, "recursion limit exceeded: 250"],
    ["4 ", 300, "lookahead limit exceeded: 256"],
    ["(4 4) + ", 31, "attempt limit exceeded: 30"],
  ])("stops at a limit for '%s' repeated %i times", (unit, count, message) => {
    expect(errorsOf(unit.repeat(count))).toContain(message);
  });

  it.each([
    ["{'k': 4, ?'k': optional.none()}", "{}", 31],
    ["[?dyn(4)]", "! cannot initialize optional list element from non-optional value 4", 10],
    ["cel.bind(x, 4 / 0, 5)", "5", 0],
    ["pod in []", "false", 0],
    ["'web'.substring(4 / 0, 5)", "! division by zero", 1],
    ["'%s'.format([{4.5: 4}])", "! error during formatting: no formatting function for map key of type double", 1],
    ["semver('4.5.6-07')", '! Numeric PreRelease version must not contain leading zeroes "07"', 1],
    ["semver('4.5.6+')", "! Build meta data is empty", 1],
    ["semver('4.5-rc', true)", "! short version cannot contain PreRelease/Build meta data", 1],
    ["semver('4.5.6-rc').compareTo(semver('4.5.6-rc.0'))", "-1", 3],
    ["'wweb'.findAll('w*')", '["ww", "", ""]', 1],
    ["timestamp(0).getMinutes('-00:20')", "40", 1],
  ])("evaluates `%s`", (text, answer, cost) => {
    expect(evaluate(env, text)).toEqual([answer, cost]);
  });

  it("compiles the element of a filtered map before its filter", () => {
    const compiled = new CelEnvironment({ variables: { keep: "bool", item: "int" } }).compile("[1].map(x, keep, item)");
    if ("error" in compiled) throw new Error(compiled.error);
    expect(compileProgram(compiled)).toHaveProperty("variables", ["item", "keep"]);
  });
});
