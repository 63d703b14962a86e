/** Renders docs/reference/library.md from the library's types and doc comments. */
import { type Api, type Item, splitList } from "./api.js";
import { blocks, code, fence, GENERATED, link, table } from "./markdown.js";

/** The declarations on the page. Those that are not listed are inlined where they are used, or left to the editor. */
const SECTIONS: Readonly<Record<string, string>> = {
  "Starting a cluster": "startCluster ClusterOptions startClusterInThread ThreadOptions ThreadCluster",
  "Using a cluster": "Cluster",
  "Test runners":
    "vitest.test vitest.ClusterFixtures jest.clusterPerTest mocha.clusterPerTest node-test.clusterPerTest",
  "Method options and results": `NamespacedOptions WaitOptions WaitSelectorOptions WaitCondition WaitPredicate
    PatchCallOptions DeleteCallOptions DiagnoseOptions SelectorInput ListOptions LogOptions FetchOptions
    ExecOptions ExecResult WhyOptions Explanation PastChange ChangedField Reason CheckOptions CheckReport Finding FixStep NamedObject UserOptions User Snapshot RestoreOptions ForkOptions StopOptions EtcdPort ContextChange`,
  Errors: "ApiError WaitError",
  "Faults and recorded requests": `Fault FaultOptions WriteInterceptor InterceptedWrite
    RequestFault RequestSelection FaultFrequency ErrorFault ResetFault
    DelayFault WatchFault StaleFault DnsFaultOptions ClaimFaultOptions MachineFault NodeFault PowerOffFault KillFault
    FreezeFault PartitionFault OneOrMore RequestRecordingOptions`,
  Time: "ManualTime SettleResult Clock ManualClock manualClock systemClock",
  "Cluster settings": `NodePool ImageMapping DnsSettings IngressSettings AdmissionSettings PodSecuritySettings AuditSettings Logger
    AuthorizationMode AUTHORIZATION_MODES ENVIRONMENTS IMAGE_MODES PACES`,
  "Object types": "KubeObject AnyObject Stored ObjectLike ObjectForName ObjectForKind",
  "Clients and informers": "PublicClient ClusterClient ResourceRef PublicResourceClient PublicInformers Informer",
  "Custom programs": "Programs WebProgram PodProgram ProgramContext Process ProcessFiles ProgramInput ProgramOutput",
};

/** Exports without a section: generated Kubernetes types, and types that appear as members of `Cluster`. */
const UNLISTED = "Event Policy KindsByName ClusterMethods AddFault Why RecordedRequests".split(" ");

const LISTED = Object.values(SECTIONS).flatMap((names) => names.split(/\s+/));

const INTRODUCTION = `Import these names from \`mockube\`, and the test runner helpers from \`mockube/vitest\`, \`mockube/jest\`,
\`mockube/mocha\` or \`mockube/node-test\`. Your editor shows the same descriptions. The package also has types for the
built-in Kubernetes kinds, which are not listed here.

In the examples, \`cluster\` is a running cluster with a manual clock and the StatefulSet \`web\` from
[examples/statefulset](../../examples/statefulset/), and \`expect\` is Vitest's.`;

/** The members of an interface, including those of bases that have no section. */
export function membersOf(api: Api, item: Item | undefined): Item[] {
  const inherited = (item?.bases ?? []).filter((base) => !LISTED.includes(base));
  const own = item?.members ?? [];
  const isOverridden = (member: Item): boolean => own.some(({ name }) => name === member.name);
  return [
    ...own,
    ...inherited
      .flatMap((base) => membersOf(api, api.items.get(base.replace(/<\w>$/, ""))))
      .filter((member) => !isOverridden(member)),
  ];
}

/** The literals of a type such as `"a" | "b"` or `(typeof NAMES)[number]`. */
function literalsOf(api: Api, type: string): string | undefined {
  const list = /^\(typeof (\w+)\)\[number\]$/.exec(type)?.[1];
  if (list)
    return api.items
      .get(list)
      ?.code.match(/"[^"]*"/g)
      ?.join(" | ");
  return /^"[^"]*"( \| "[^"]*")*$/.test(type) ? type : undefined;
}

/** Uses exported names, and spells out unions of literals that have no section. */
const readable = (api: Api, type: string): string =>
  type.replace(/"[^"]*"|\(typeof \w+\)\[number\]|\b[A-Z]\w+\b(?![\]?:])/g, (word) => {
    if (word.startsWith("(")) return literalsOf(api, word) ?? word;
    const alias = LISTED.includes(word) ? undefined : api.items.get(word)?.code.split(" = ")[1];
    // the bundle numbers names that occur twice
    return literalsOf(api, alias ?? "") ?? api.exported.get(word) ?? word.replace(/(?<=[a-z])\d$/, "");
  });

function headingOf(api: Api, name: string): string {
  const [module, inner] = name.split(".");
  return inner ? `${inner} (mockube/${module})` : (api.exported.get(name) ?? name);
}

/** The names with a section that occur in a type. */
const mentioned = (type: string): string[] =>
  [...new Set(type.match(/(?<![\w"])[A-Z]\w+/g))].filter((name) => LISTED.includes(name));

function seeAlso(api: Api, type: string, except = ""): string {
  const headings = mentioned(type)
    .filter((name) => name !== except)
    .map((name) => headingOf(api, name));
  return headings.length > 0 ? `See ${headings.map((heading) => link(code(heading), heading)).join(", ")}.` : "";
}

/** Puts the parameters of a long signature on separate lines. */
function breakSignature(signature: string): string {
  const [, head, parameters, tail] = /^(.*?\()(.*)(\): .*)$/.exec(signature) ?? [];
  if (signature.length <= 100 || !head) return signature;
  return [head, ...splitList(parameters).map((parameter) => `  ${parameter},`), tail].join("\n");
}

const afterName = ({ name, code }: Item): string => code.slice(name.length).replace(/^\??(: )?/, "");

function memberTable(api: Api, members: readonly Item[]): string {
  return table(
    ["Name", "Type", "Description"],
    members.map((member) => {
      const type = afterName(member);
      const [target] = mentioned(type);
      const shown = code(readable(api, type));
      const isOptional = member.code[member.name.length] === "?";
      return [
        code(member.name + (isOptional ? "?" : "")),
        target ? link(shown, headingOf(api, target)) : shown,
        member.doc,
      ];
    }),
  );
}

/** A member with an example. If its type is callable, the section shows the calls instead of the type's name. */
function memberSection(api: Api, member: Item): string {
  const named = LISTED.includes(afterName(member)) ? undefined : api.items.get(afterName(member));
  const calls = named?.members?.filter(({ name }) => !name).map((call) => call.code) ?? [];
  const arrow = /^type \w+ = (.*\)) => (.*)$/.exec(named?.code ?? "");
  if (arrow) calls.push(`${arrow[1]}: ${arrow[2]}`);
  const signatures = calls.length > 0 ? calls.map((call) => member.name + call) : [member.code];
  return blocks(
    member.doc,
    fence("ts", member.example!),
    signatures.length > 1 ? "Signatures:" : "Signature:",
    fence("ts", signatures.map((signature) => breakSignature(readable(api, signature))).join("\n")),
    memberTable(api, named?.members?.filter(({ name }) => name) ?? []),
    seeAlso(api, signatures.join(), "Cluster"),
  );
}

const memberHeading = ({ name }: Item): string => (name.startsWith("[") ? `cluster${name}` : `cluster.${name}`);

function itemSection(api: Api, name: string): string {
  const item = api.items.get(name);
  if (!item) throw new Error(`${name} is in SECTIONS of scripts/reference/library.ts, but not in the library`);
  // Unlike an internal member, a hidden member stays in the package's types.
  const members = membersOf(api, item).filter(({ doc }) => !doc.startsWith("@hidden "));
  const detailed = members
    .filter(({ example }) => example)
    .sort((a, b) => memberHeading(a).localeCompare(memberHeading(b), "en"));
  // The overloads of a method share one row and one heading.
  const firstOverloads = detailed.filter((member, i) => member.name !== detailed[i - 1]?.name);
  const bases = item.bases.filter((base) => mentioned(base).length > 0);
  const isShownAsCode = !item.members && !item.code.startsWith("class ") && !name.includes(".");
  return blocks(
    `### ${headingOf(api, name)}`,
    item.doc,
    item.example && fence("ts", item.example),
    isShownAsCode &&
      blocks(
        item.example && "Signature:",
        fence("ts", breakSignature(readable(api, item.code))),
        seeAlso(api, item.code, name),
      ),
    ...bases.map((base) => `Extends ${link(code(readable(api, base)), headingOf(api, mentioned(base)[0]))}.`),
    table(
      ["Member", "Summary"],
      firstOverloads.map((member) => [
        link(code(memberHeading(member)), memberHeading(member)),
        member.doc.split(/(?<=\.)\s/)[0],
      ]),
    ),
    memberTable(
      api,
      members.filter(({ example }) => !example),
    ),
    ...detailed.map((member) =>
      blocks(firstOverloads.includes(member) && `### ${memberHeading(member)}`, memberSection(api, member)),
    ),
  );
}

export function renderLibrary(api: Api): string {
  const missing = [...api.exported.keys()].filter((name) => !LISTED.includes(name) && !UNLISTED.includes(name));
  if (missing.length > 0) throw new Error(`add these exports to SECTIONS in scripts/reference/library.ts: ${missing}`);
  return `${blocks(
    GENERATED,
    "# Library reference",
    INTRODUCTION,
    Object.keys(SECTIONS)
      .map((title) => `- ${link(title, title)}`)
      .join("\n"),
    ...Object.entries(SECTIONS).flatMap(([title, names]) => [
      `## ${title}`,
      ...names.split(/\s+/).map((name) => itemSection(api, name)),
    ]),
  )}\n`;
}
