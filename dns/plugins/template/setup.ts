import { rcodeNumber } from "../../../api/dns-wire/rcodes.js";
import { RCODE } from "../../../api/dns-wire/records.js";
import { classNumber, typeNumber } from "../../../api/dns-wire/types.js";
import { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { argError, expectArgs, type PropertyReaders, parseProperties, requiredArgs } from "../../corefile/read.js";
import { compileGoRegexp } from "../../corefile/regexp.js";
import { fallthroughZones, resolvePluginZones } from "../../corefile/zones.js";
import type { PluginSetup } from "../plugin.js";
import { type Template, template } from "./serve.js";
import { type AnswerTemplate, parseTemplate, type TemplateContext } from "./text.js";

const MAX_REGEXP_LENGTH = 10_000;
const UNSUPPORTED_PROPERTIES: readonly string[] = ["ederror", "var", "expr"];

const parseAnswerTemplates = (property: CorefileDirective): AnswerTemplate[] =>
  requiredArgs(property).map((text) => {
    try {
      return parseTemplate(text);
    } catch (error) {
      throw new CorefileError(property.line, `could not compile template: ${text}, ${(error as Error).message}`);
    }
  });

const parsePatterns = (property: CorefileDirective): Template["patterns"] =>
  requiredArgs(property).map((patternText) => {
    if (patternText.length > MAX_REGEXP_LENGTH)
      throw new CorefileError(property.line, `regex pattern too long: ${patternText.length} > ${MAX_REGEXP_LENGTH}`);
    try {
      return { pattern: compileGoRegexp(patternText, property.line), source: patternText };
    } catch (error) {
      throw new CorefileError(
        property.line,
        `could not parse regex: ${patternText}, ${(error as CorefileError).reason}`,
      );
    }
  });

function parseRcode(property: CorefileDirective): number {
  const [name] = requiredArgs(property);
  const rcode = rcodeNumber(name);
  if (rcode === undefined) throw new CorefileError(property.line, `unknown rcode ${name}`);
  return rcode;
}

const PROPERTIES: PropertyReaders<Template> = {
  match: (property, { patterns }) => ({ patterns: [...patterns, ...parsePatterns(property)] }),
  answer: (property, { answers }) => ({ answers: [...answers, ...parseAnswerTemplates(property)] }),
  additional: (property, { additionals }) => ({ additionals: [...additionals, ...parseAnswerTemplates(property)] }),
  authority: (property, { authorities }) => ({ authorities: [...authorities, ...parseAnswerTemplates(property)] }),
  rcode: (property) => ({ rcode: parseRcode(property) }),
  fallthrough: ({ args }) => ({ fallthrough: fallthroughZones(args) }),
  upstream: () => ({}),
};

const propertyError = (property: CorefileDirective): CorefileError =>
  UNSUPPORTED_PROPERTIES.includes(property.name)
    ? new CorefileError(property.line, `${property.name} is not supported`)
    : argError(property);

/** Parses `template CLASS TYPE [ZONES...] { … }`. Throws CorefileError. Source: CoreDNS plugin/template/setup.go. */
function parseTemplateDirective(directive: CorefileDirective, blockZones: readonly string[]): Template {
  const { line } = directive;
  const [classText, type, ...zones] = expectArgs(directive, 2, Number.POSITIVE_INFINITY);
  const queryClass = classNumber(classText);
  if (queryClass === undefined) throw new CorefileError(line, `invalid query class ${classText}`);
  const queryType = type === type.toUpperCase() ? typeNumber(type) : undefined;
  if (queryType === undefined) throw new CorefileError(line, `invalid RR class ${type}`);

  const defaults: Template = {
    zones: resolvePluginZones(zones, blockZones),
    class: queryClass,
    type: queryType,
    patterns: [],
    answers: [],
    authorities: [],
    additionals: [],
    rcode: RCODE.NOERROR,
    fallthrough: [],
  };
  const parsed = parseProperties(directive, defaults, PROPERTIES, propertyError);
  // A template without `match` applies to every name.
  return parsed.patterns.length > 0
    ? parsed
    : { ...parsed, patterns: [{ pattern: new LimitedRegExp(".*"), source: ".*" }] };
}

export const setup: PluginSetup = (_directive, { block, resolve, metrics, serverLabel }, directives) => {
  const templates = directives.map((directive) => parseTemplateDirective(directive, block.zones));
  const countMatch = (data: TemplateContext): void => {
    const labels = { server: serverLabel, zone: data.Zone, view: "", class: data.Class, type: data.Type };
    metrics.counter("coredns_template_matches_total", "Counter of template regex matches.", labels).value++;
  };
  return template(templates, resolve, countMatch);
};
