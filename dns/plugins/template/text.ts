/** The data that a template can use. Names end with a dot. */
export interface TemplateContext {
  readonly Zone: string;
  readonly Name: string;
  readonly Regex: string;
  readonly Match: readonly string[];
  readonly Group: Readonly<Record<string, string>>;
  readonly Class: string;
  readonly Type: string;
  readonly Remote: string;
  readonly Question: { readonly Name: string };
}

export interface AnswerTemplate {
  /** Throws if the template uses data that does not exist. */
  render(data: TemplateContext): string;
  /** Whether the template uses `.Remote`, the client's address. */
  readonly dependsOnClient: boolean;
}

type TemplatePart = (data: TemplateContext) => string;

const FIELDS = ["Zone", "Name", "Regex", "Class", "Type", "Remote"] as const;

/** Compiles a template action, which is the text between `{{` and `}}`. */
function compileAction(action: string): TemplatePart {
  const [, field] = /^\.(\w+)$/.exec(action) ?? [];
  const fieldName = FIELDS.find((name) => name === field);
  if (fieldName) return (data) => data[fieldName];
  if (action === ".Question.Name") return (data) => data.Question.Name;

  const [, index] = /^index\s+\.Match\s+(\d+)$/.exec(action) ?? [];
  if (index !== undefined) {
    return ({ Match }) => {
      if (Match[Number(index)] === undefined)
        throw new Error(`error calling index: reflect: slice index out of range: ${index}`);
      return Match[Number(index)];
    };
  }

  // Matches `.Group.name` and `index .Group "name"`.
  const [, dotted, quoted] = /^(?:\.Group\.(\w+)|index\s+\.Group\s+"([^"]*)")$/.exec(action) ?? [];
  const group = dotted ?? quoted;
  // For a missing map key, Go prints "<no value>" with the dot syntax, and "" with `index`.
  if (group !== undefined) return ({ Group }) => Group[group] ?? (dotted !== undefined ? "<no value>" : "");
  throw new Error(
    `{{ ${action} }} is not supported; understood are .Name, .Zone, .Type, .Class, .Regex, .Remote, .Question.Name, .Group.NAME and index .Match NUMBER`,
  );
}

/**
 * Reads a Go template that only inserts values. Throws for all other syntax. Source: text/template; CoreDNS
 * plugin/template templateData.
 */
export function parseTemplate(template: string): AnswerTemplate {
  const parts: TemplatePart[] = [];
  const actions: string[] = [];
  let rest = template;
  for (;;) {
    const start = rest.indexOf("{{");
    if (start < 0) break;
    const end = rest.indexOf("}}", start);
    if (end < 0) throw new Error("unclosed action");

    const before = rest.slice(0, start);
    const inner = rest.slice(start + "{{".length, end);
    const after = rest.slice(end + "}}".length);
    // `{{- ` and ` -}}` remove the adjacent whitespace.
    const trimsBefore = /^-\s/.test(inner);
    const trimsAfter = /\s-$/.test(inner);
    const literal = trimsBefore ? before.trimEnd() : before;
    parts.push(() => literal);
    rest = trimsAfter ? after.trimStart() : after;

    const action = inner.slice(trimsBefore ? 1 : 0, trimsAfter ? -1 : undefined).trim();
    const isComment = /^\/\*.*\*\/$/s.test(action);
    if (isComment) continue;
    actions.push(action);
    parts.push(compileAction(action));
  }
  const tail = rest;
  parts.push(() => tail);
  return { render: (data) => parts.map((part) => part(data)).join(""), dependsOnClient: actions.includes(".Remote") };
}
