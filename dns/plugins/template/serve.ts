import {
  CLASS_ANY,
  type DnsAnswer,
  type DnsQuestion,
  emptyAnswer,
  RCODE,
  type ResourceRecord,
  TYPE,
} from "../../../api/dns-wire/records.js";
import { className, typeName } from "../../../api/dns-wire/types.js";
import { parseRecord } from "../../../api/dns-wire/zone-file.js";
import type { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { isInZone } from "../../corefile/zones.js";
import { type DnsHandler, type DnsPlugin, type DnsRequest, nestedRequest } from "../plugin.js";
import type { AnswerTemplate, TemplateContext } from "./text.js";

/** The settings of one `template` directive. Zones are in lower case, without the trailing dot. */
export interface Template {
  readonly zones: readonly string[];
  /** The query class to match. 255 (ANY) matches every class. */
  readonly class: number;
  readonly type: number;
  readonly patterns: readonly { readonly pattern: LimitedRegExp; readonly source: string }[];
  readonly answers: readonly AnswerTemplate[];
  readonly authorities: readonly AnswerTemplate[];
  readonly additionals: readonly AnswerTemplate[];
  readonly rcode: number;
  /** The zones in which a query that matches no pattern is passed on, instead of failing. */
  readonly fallthrough: readonly string[];
}

const TYPE_ANY = 255;

const servfail = (error?: string): DnsAnswer => emptyAnswer(RCODE.SERVFAIL, { error, answeredBy: "template" });

function findLongestZone(name: string, zones: readonly string[]): string | undefined {
  let longest: string | undefined;
  for (const zone of zones) {
    if (isInZone(name, zone) && zone.length >= (longest?.length ?? 0)) longest = zone;
  }
  return longest;
}

const appliesTo = (rule: Template, question: DnsQuestion): boolean =>
  (rule.type === TYPE_ANY || question.type === TYPE_ANY || rule.type === question.type) &&
  (rule.class === CLASS_ANY || question.class === CLASS_ANY || rule.class === question.class);

/** Builds the template's variables from the first pattern that matches the queried name. */
function matchTemplate(
  { patterns, type, class: ruleClass }: Template,
  request: DnsRequest,
  zone: string,
): TemplateContext | undefined {
  const name = `${request.name}.`;
  const { type: queryType, class: queryClass } = request.question;
  for (const { pattern, source } of patterns) {
    const result = pattern.find(name);
    if (!result) continue;
    const Match = result.groups.map((group) => group ?? "");
    const named = [...result.namedGroups].map(([key, value]) => [key, value ?? ""] as const);
    return {
      Zone: `${zone}.`,
      Name: name,
      Regex: source,
      Match,
      Group: Object.fromEntries([...Match.map((value, i) => [String(i), value] as const), ...named]),
      Class: className(queryClass === CLASS_ANY ? ruleClass : queryClass),
      Type: typeName(queryType === TYPE_ANY ? type : queryType),
      Remote: request.peer.address,
      Question: { Name: `${request.question.labels.join(".")}.` },
    };
  }
  return undefined;
}

/** Resolves each CNAME's target, and inserts the results after the CNAME record. */
async function resolveCnames(
  records: readonly ResourceRecord[],
  request: DnsRequest,
  resolve: DnsHandler,
): Promise<Pick<DnsAnswer, "answers" | "tc">> {
  const answers: ResourceRecord[] = [];
  let tc = false;
  for (const record of records) {
    answers.push(record);
    if (record.data.type !== TYPE.CNAME) continue;
    const result = await resolve(nestedRequest(request, record.data.target));
    tc = result.tc ?? false;
    answers.push(...result.answers);
  }
  return { answers, tc };
}

/** Throws if a template cannot be rendered, or does not yield a valid record. */
function renderAnswer(rule: Template, data: TemplateContext): DnsAnswer {
  const render = (texts: readonly AnswerTemplate[]): ResourceRecord[] =>
    texts.map((text) => parseRecord(text.render(data)));
  const answers = render(rule.answers);
  const additionals = render(rule.additionals);
  const authorities = render(rule.authorities);
  const dependsOnClient = [...rule.answers, ...rule.additionals, ...rule.authorities].some(
    (text) => text.dependsOnClient,
  );
  return {
    rcode: rule.rcode,
    aa: true,
    answers,
    authorities,
    additionals,
    isCacheable: !dependsOnClient,
    answeredBy: "template",
  };
}

function answerFromTemplate(
  rule: Template,
  data: TemplateContext,
  request: DnsRequest,
  resolve: DnsHandler,
): DnsAnswer | Promise<DnsAnswer> {
  if (rule.rcode === RCODE.SERVFAIL) return servfail();
  let rendered: DnsAnswer;
  try {
    rendered = renderAnswer(rule, data);
  } catch (error) {
    return servfail((error as Error).message);
  }

  const { type } = request.question;
  const isAddressQuery = type === TYPE.A || type === TYPE.AAAA;
  const mustFollowCnames = isAddressQuery && rendered.answers.some((record) => record.data.type === TYPE.CNAME);
  if (!mustFollowCnames) return rendered;
  return resolveCnames(rendered.answers, request, resolve).then((resolved) => ({
    ...rendered,
    ...resolved,
    isCacheable: false,
  }));
}

/**
 * Answers queries with records rendered from templates. Calls `onMatch` for each match, to update metrics. Source:
 * CoreDNS plugin/template.
 */
export function template(
  templates: readonly Template[],
  resolve: DnsHandler,
  onMatch: (data: TemplateContext) => void,
): DnsPlugin {
  return {
    name: "template",
    serve(request, next) {
      const { name, question } = request;
      for (const rule of templates) {
        const zone = findLongestZone(name, rule.zones);
        if (zone === undefined || !appliesTo(rule, question)) continue;
        const data = matchTemplate(rule, request, zone);
        if (data) {
          onMatch(data);
          return answerFromTemplate(rule, data, request, resolve);
        }
        // The template covers this zone and type, but no pattern matched. That is an error unless `fallthrough`
        // applies.
        if (!rule.fallthrough.some((fallthroughZone) => isInZone(name, fallthroughZone))) return servfail();
      }
      return next(request);
    },
  };
}
