import { isBelow } from "../../corefile/zones.js";
import { type DnsHandler, type DnsPlugin, type DnsRequest, lookUpOf } from "../../plugin.js";
import {
  CLASS_ANY,
  type DnsAnswer,
  type DnsQuestion,
  emptyAnswer,
  RCODE,
  type ResourceRecord,
  TYPE,
} from "../../wire/records.js";
import { className, typeName } from "../../wire/types.js";
import { parseRecord } from "../../wire/zone-file.js";
import type { AnswerTemplate, TemplateContext } from "./text.js";

/** The settings of one `template`. Zones in lower case, without the last dot. */
export interface Template {
  readonly zones: readonly string[];
  /** 255 matches all classes. */
  readonly class: number;
  readonly type: number;
  readonly patterns: readonly { readonly pattern: RegExp; readonly written: string }[];
  readonly answers: readonly AnswerTemplate[];
  readonly authorities: readonly AnswerTemplate[];
  readonly additionals: readonly AnswerTemplate[];
  readonly rcode: number;
  readonly fallthrough: readonly string[];
}

const ANY = 255;

const failed = (error?: string): DnsAnswer => emptyAnswer(RCODE.SERVFAIL, { error, by: "template" });

const zoneFor = (name: string, zones: readonly string[]): string | undefined =>
  zones
    .filter((zone) => isBelow(name, zone))
    .reduce<string | undefined>((longest, zone) => (zone.length >= (longest?.length ?? 0) ? zone : longest), undefined);

const isFor = (one: Template, question: DnsQuestion): boolean =>
  (one.type === ANY || question.type === ANY || one.type === question.type) &&
  (one.class === CLASS_ANY || question.class === CLASS_ANY || one.class === question.class);

/** The data from the first pattern that matches the name. */
function dataOf(
  { patterns, type, class: of }: Template,
  request: DnsRequest,
  zone: string,
): TemplateContext | undefined {
  const name = `${request.name}.`;
  const { type: asked, class: askedOf } = request.question;
  for (const { pattern, written } of patterns) {
    const found = pattern.exec(name);
    if (!found) continue;
    const Match = Array.from(found, (group) => group ?? "");
    const named = Object.entries(found.groups ?? {}).map(([key, value]) => [key, value ?? ""] as const);
    return {
      Zone: `${zone}.`,
      Name: name,
      Regex: written,
      Match,
      Group: Object.fromEntries([...Match.map((value, i) => [String(i), value] as const), ...named]),
      Class: className(askedOf === CLASS_ANY ? of : askedOf),
      Type: typeName(asked === ANY ? type : asked),
      Remote: request.peer.address,
      Question: { Name: `${request.question.labels.join(".")}.` },
    };
  }
  return undefined;
}

/** Adds the targets of aliases to the answer for an address question. */
async function followed(
  records: readonly ResourceRecord[],
  request: DnsRequest,
  resolve: DnsHandler,
): Promise<Pick<DnsAnswer, "answers" | "tc">> {
  const answers: ResourceRecord[] = [];
  let tc = false;
  for (const record of records) {
    answers.push(record);
    if (record.data.type !== TYPE.CNAME) continue;
    const found = await resolve(lookUpOf(request, record.data.target));
    tc = found.tc ?? false;
    answers.push(...found.answers);
  }
  return { answers, tc };
}

/**
 * Answers with records made from templates and the name in the question. `matched` counts them. Source: CoreDNS
 * plugin/template.
 */
export function template(
  templates: readonly Template[],
  resolve: DnsHandler,
  matched: (data: TemplateContext) => void,
): DnsPlugin {
  const answer = (one: Template, data: TemplateContext, request: DnsRequest): DnsAnswer | Promise<DnsAnswer> => {
    if (one.rcode === RCODE.SERVFAIL) return failed();
    const render = (texts: readonly AnswerTemplate[]): ResourceRecord[] =>
      texts.map((text) => parseRecord(text.render(data)));
    let made: DnsAnswer;
    try {
      const [answers, additionals, authorities] = [
        render(one.answers),
        render(one.additionals),
        render(one.authorities),
      ];
      const personal = [...one.answers, ...one.additionals, ...one.authorities].some((text) => text.personal);
      made = { rcode: one.rcode, aa: true, answers, authorities, additionals, fixed: !personal, by: "template" };
    } catch (error) {
      return failed((error as Error).message);
    }
    const { type } = request.question;
    const leads = (type === TYPE.A || type === TYPE.AAAA) && made.answers.some(({ data }) => data.type === TYPE.CNAME);
    return leads ? followed(made.answers, request, resolve).then((more) => ({ ...made, ...more, fixed: false })) : made;
  };

  return {
    name: "template",
    serve(request, next) {
      const { name, question } = request;
      for (const one of templates) {
        const zone = zoneFor(name, one.zones);
        if (zone === undefined || !isFor(one, question)) continue;
        const data = dataOf(one, request, zone);
        if (data) {
          matched(data);
          return answer(one, data, request);
        }
        if (!one.fallthrough.some((below) => isBelow(name, below))) return failed();
      }
      return next(request);
    },
  };
}
