import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { argError, argsOf, optionsOf, type PropertyReaders, requiredArgs } from "../../corefile/read.js";
import { regexpOf } from "../../corefile/regexp.js";
import { fallthroughZones, originsOf } from "../../corefile/zones.js";
import type { PluginSetup } from "../../plugin.js";
import { rcodeOf } from "../../wire/rcodes.js";
import { RCODE } from "../../wire/records.js";
import { classNumber, typeNumber } from "../../wire/types.js";
import { type Template, template } from "./serve.js";
import { type AnswerTemplate, parseTemplate } from "./text.js";

const MAX_REGEXP = 10_000;
const UNSUPPORTED: readonly string[] = ["ederror", "var", "expr"];

const textsOf = (property: CorefileDirective): AnswerTemplate[] =>
  requiredArgs(property).map((text) => {
    try {
      return parseTemplate(text);
    } catch (error) {
      throw new CorefileError(property.line, `could not compile template: ${text}, ${(error as Error).message}`);
    }
  });

const patternsOf = (property: CorefileDirective): Template["patterns"] =>
  requiredArgs(property).map((written) => {
    if (written.length > MAX_REGEXP)
      throw new CorefileError(property.line, `regex pattern too long: ${written.length} > ${MAX_REGEXP}`);
    try {
      return { pattern: regexpOf(written, property.line), written };
    } catch (error) {
      throw new CorefileError(property.line, `could not parse regex: ${written}, ${(error as CorefileError).reason}`);
    }
  });

function rcodeAt(property: CorefileDirective): number {
  const [name] = requiredArgs(property);
  const rcode = rcodeOf(name);
  if (rcode === undefined) throw new CorefileError(property.line, `unknown rcode ${name}`);
  return rcode;
}

const PROPERTIES: PropertyReaders<Template> = {
  match: (property, { patterns }) => ({ patterns: [...patterns, ...patternsOf(property)] }),
  answer: (property, { answers }) => ({ answers: [...answers, ...textsOf(property)] }),
  additional: (property, { additionals }) => ({ additionals: [...additionals, ...textsOf(property)] }),
  authority: (property, { authorities }) => ({ authorities: [...authorities, ...textsOf(property)] }),
  rcode: (property) => ({ rcode: rcodeAt(property) }),
  fallthrough: ({ args }) => ({ fallthrough: fallthroughZones(args) }),
  upstream: () => ({}),
};

const unknown = (property: CorefileDirective): CorefileError =>
  UNSUPPORTED.includes(property.name)
    ? new CorefileError(property.line, `${property.name} is not supported`)
    : argError(property);

/** Parses `template CLASS TYPE [ZONES...] { … }`. Throws CorefileError. Source: CoreDNS plugin/template/setup.go. */
function templateOf(directive: CorefileDirective, blockZones: readonly string[]): Template {
  const { line } = directive;
  const [classText, type, ...zones] = argsOf(directive, 2, Number.POSITIVE_INFINITY);
  const classOf = classNumber(classText);
  if (classOf === undefined) throw new CorefileError(line, `invalid query class ${classText}`);
  const number = type === type.toUpperCase() ? typeNumber(type) : undefined;
  if (number === undefined) throw new CorefileError(line, `invalid RR class ${type}`);
  const defaults: Template = {
    zones: originsOf(zones, blockZones),
    class: classOf,
    type: number,
    patterns: [],
    answers: [],
    authorities: [],
    additionals: [],
    rcode: RCODE.NOERROR,
    fallthrough: [],
  };
  const parsed = optionsOf(directive, defaults, PROPERTIES, unknown);
  return parsed.patterns.length > 0 ? parsed : { ...parsed, patterns: [{ pattern: /.*/, written: ".*" }] };
}

export const setup: PluginSetup = (_directive, { block, resolve, metrics, server }, all) =>
  template(
    all.map((directive) => templateOf(directive, block.zones)),
    resolve,
    (data) => {
      const labels = { server, zone: data.Zone, view: "", class: data.Class, type: data.Type };
      metrics.counter("coredns_template_matches_total", "Counter of template regex matches.", labels).value++;
    },
  );
