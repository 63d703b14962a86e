/** Parses a Killercoda scenario's index.json, with the older field names of Katacoda. Pure. */

import { posix } from "node:path";
import { isRecord } from "../../api/machinery/exact.js";
import { globSource } from "../../api/machinery/glob.js";
import { UserError } from "../../host/user-error.js";
import { type ImportNote, type ScenarioFiles, textIn } from "./folder.js";
import type { ImportPhrases } from "./phrases.js";

export const INDEX = "index.json";
export const ASSETS = "assets/";
/** Each wildcard multiplies the time that a pattern may take. */
const MAX_WILDCARDS = 4;

/** The introduction, a step or the finish. It names only files that exist. */
export interface ScenarioPage {
  readonly title: string;
  readonly text?: string;
  readonly setup: readonly string[];
  readonly verify?: string;
}

export interface ScenarioAsset {
  readonly file: string;
  /** The file's absolute path on the learner's machine. */
  readonly target: string;
  readonly chmod: string;
}

export interface Scenario {
  readonly title: string;
  readonly description: string;
  /** Its position in a course, from 1. */
  readonly order?: number | undefined;
  readonly difficulty: string;
  readonly time: string;
  readonly image: string;
  readonly intro: ScenarioPage;
  /** At least one. The last is the finish, if there is one. */
  readonly steps: readonly ScenarioPage[];
  readonly assets: readonly ScenarioAsset[];
  readonly notes: readonly ImportNote[];
}

export const oneLine = (value: unknown): string =>
  typeof value === "string" || typeof value === "number" ? String(value).replace(/\s+/g, " ").trim() : "";

/** A pattern that matches a folder also matches its files. */
const compileGlob = (glob: string): RegExp =>
  new RegExp(`^${globSource(glob.replace(/\/$/, ""), { hasGlobstar: true })}(?:/|$)`);

function targetOf(name: string, target: string): string {
  const folder = posix.resolve("/root", target.replace(/^(?:~|\$HOME)(?=\/|$)/, "."));
  const namesFile = !target.endsWith("/") && name.includes(".") && posix.basename(folder) === posix.basename(name);
  // The image's programs are read-only.
  return (namesFile ? folder : posix.join(folder, name)).replace(/^(?:\/usr)?\/s?bin\//, "/usr/local/bin/");
}

class IndexParser {
  private readonly notes: ImportNote[] = [];
  private readonly source: string;

  constructor(
    private readonly files: ScenarioFiles,
    private readonly phrases: ImportPhrases,
  ) {
    this.source = textIn(files, INDEX);
  }

  parse(): Scenario {
    const index = this.record(this.parseJson(), "details");
    const details = this.record(index.details ?? {}, "details");
    const intro = this.page(details.intro ?? {}, "details.intro", "Start");
    const steps = this.list(details.steps ?? [], "details.steps").map((step, i) =>
      this.page(step, `details.steps[${i}]`, `Step ${i + 1}`),
    );
    if (steps.length === 0) steps.push({ title: intro.title, setup: [] });
    const finish = this.page(details.finish ?? {}, "details.finish", "Finish");
    if (finish.text || finish.setup.length > 0) steps.push(finish);
    const hosts = Object.entries(this.record(details.assets ?? {}, "details.assets"));
    return {
      title: oneLine(index.title),
      description: oneLine(index.description),
      difficulty: oneLine(index.difficulty).toLowerCase(),
      time: oneLine(index.time),
      image: oneLine(this.record(index.backend ?? {}, "backend").imageid),
      intro,
      steps,
      assets: hosts.flatMap(([host, entries]) => this.assetsOf(host, entries)),
      notes: this.notes,
    };
  }

  private fail(problem: string): never {
    throw new UserError(this.phrases.invalidIndex(problem));
  }

  private parseJson(): unknown {
    try {
      return JSON.parse(this.source);
    } catch (error) {
      return this.fail((error as Error).message);
    }
  }

  private record(value: unknown, field: string): Readonly<Record<string, unknown>> {
    return isRecord(value) ? value : this.fail(this.phrases.wrongType(field));
  }

  private list(value: unknown, field: string): readonly unknown[] {
    return Array.isArray(value) ? value : this.fail(this.phrases.wrongType(field));
  }

  private string(value: unknown, field: string): string {
    return typeof value === "string" ? value : this.fail(this.phrases.wrongType(field));
  }

  /** Adds a note at the first line that has this string. */
  private note(value: string, message: string): void {
    const offset = Math.max(this.source.indexOf(JSON.stringify(value)), 0);
    const line = this.source.slice(0, offset).split("\n").length;
    this.notes.push({ cause: "file", subject: value, file: INDEX, line, message });
  }

  private page(value: unknown, field: string, defaultTitle: string): ScenarioPage {
    const page = this.record(value, field);
    const findFile = (key: string): string | undefined => {
      if (!page[key]) return undefined;
      const written = this.string(page[key], `${field}.${key}`);
      const name = posix.join(".", written.normalize());
      if (this.files.has(name)) return name;
      this.note(written, this.phrases.missingFile(written));
      return undefined;
    };
    return {
      title: oneLine(page.title) || defaultTitle,
      text: findFile("text"),
      // A foreground script often waits for the background script, so it comes second.
      setup: ["background", "courseData", "foreground", "code"].flatMap((key) => findFile(key) ?? []),
      verify: findFile("verify"),
    };
  }

  private assetsOf(host: string, entries: unknown): ScenarioAsset[] {
    if (host !== "host01" && host !== "client") {
      this.note(host, this.phrases.otherHost(host));
      return [];
    }
    return this.list(entries, `details.assets.${host}`).flatMap((entry, i) => {
      const field = `details.assets.${host}[${i}]`;
      const { file: written, target, chmod } = this.record(entry, field);
      const glob = this.string(written, `${field}.file`);
      if (glob.split(/\*\*?/).length > MAX_WILDCARDS + 1) this.fail(this.phrases.complexPattern(glob));
      const pattern = compileGlob(posix.join(ASSETS, glob.normalize()));
      const matches = [...this.files.keys()].filter((file) => file.startsWith(ASSETS) && pattern.test(file));
      if (matches.length === 0) this.note(glob, this.phrases.missingFile(ASSETS + glob));
      return matches.map((file) => ({
        file,
        target: targetOf(file.slice(ASSETS.length), oneLine(target)),
        chmod: oneLine(chmod),
      }));
    });
  }
}

/** Throws a UserError if index.json is not valid. */
export const parseScenario = (files: ScenarioFiles, phrases: ImportPhrases): Scenario =>
  new IndexParser(files, phrases).parse();

export const hasWorkerNode = ({ image }: Scenario): boolean => image.includes("2nodes");

/** Lists the scripts that the scenario runs, and those among its assets. */
export function scriptsOf({ intro, steps, assets }: Scenario, files: ScenarioFiles): ReadonlySet<string> {
  const isShellScript = (name: string): boolean =>
    name.endsWith(".sh") || /^#!.*\b(?:ba)?sh\b/.test(String(files.get(name)?.content.subarray(0, 80)));
  return new Set([
    ...[intro, ...steps].flatMap(({ setup, verify }) => (verify ? [...setup, verify] : setup)),
    ...assets.map(({ file }) => file).filter(isShellScript),
  ]);
}

export const textFilesOf = ({ intro, steps }: Scenario): ReadonlySet<string> =>
  new Set([intro, ...steps].flatMap(({ text }) => text ?? []));

/** Lists the scripts, texts and manifests. */
export function sourcesOf(scenario: Scenario, files: ScenarioFiles): string[] {
  const manifests = scenario.assets.map(({ file }) => file).filter((file) => /\.ya?ml$/.test(file));
  return [...scriptsOf(scenario, files), ...textFilesOf(scenario), ...manifests];
}
