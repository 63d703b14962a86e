/** The editor's open file and unsaved edits, and its requests. It does not touch the DOM. */

import { type DryRun, type FileRefusal, MAX_FILE_BYTES, type SavedFile } from "../protocol/editor.js";
import type { PageApi } from "../requests/api.js";
import { loadDrafts, saveDrafts } from "./drafts.js";

interface EditedFile {
  readonly name: string;
  /** The file as it was last seen on disk, or why it could not be read. */
  disk?: SavedFile;
  readFailure?: string;
  /** The result of the last save, until the text changes: "saved" or a refusal. */
  outcome?: string;
  dryRun?: DryRun;
}

export class EditingSession {
  file: EditedFile = { name: "" };
  onChange = (): void => {};
  /** The unsaved texts by file name, each with the version on disk that it is based on. */
  readonly drafts: Map<string, SavedFile>;
  /** Reads and saves take turns, so that an old response never replaces a newer one. */
  private queue = Promise.resolve();
  private isRechecking = false;

  constructor(
    private readonly server: Pick<PageApi, "request">,
    private readonly token: string,
    private readonly run: string,
  ) {
    this.drafts = loadDrafts(token, run);
  }

  /** The text to show, and the version that it is based on. */
  shown = (file = this.file): SavedFile | undefined => this.drafts.get(file.name) ?? file.disk;

  /** Opens a file, or reads the open one again. Without unsaved edits, the editor follows the disk. */
  read(name = this.file.name): Promise<void> {
    if (name !== this.file.name) this.file = { name };
    const { file } = this;
    return this.inTurn(async () => {
      const result = await this.request({ name });
      file.readFailure = "refused" in result ? result.refused : undefined;
      if ("refused" in result || result.version === file.disk?.version) return;
      Object.assign(file, { disk: result, outcome: undefined, dryRun: undefined });
      // The draft may equal the file, if the response to a save was lost.
      this.edit(this.drafts.get(name)?.text, file);
    });
  }

  /** Records the edited text, or discards the edits. */
  edit(text: string | undefined, file = this.file, version = this.shown(file)?.version ?? ""): void {
    if (text === undefined || text === file.disk?.text) this.drafts.delete(file.name);
    else this.drafts.set(file.name, { text, version });
    saveDrafts(this.token, this.run, this.drafts);
    file.outcome = undefined;
    this.onChange();
  }

  /** Saves, and then checks a manifest. `replaced` is a version on disk that the user has agreed to overwrite. */
  save(replaced?: string): Promise<void> {
    const { file } = this;
    return this.inTurn(async () => {
      const { text, version } = this.shown(file) ?? {};
      if (text === undefined) return;
      const body = new Blob([text]);
      const query = { name: file.name, version: replaced ?? version ?? "" };
      const result = body.size > MAX_FILE_BYTES ? { refused: "large" } : await this.request(query, body);
      if (!("refused" in result)) {
        // The user may have typed or undone more in the meantime.
        const latest = this.shown(file)?.text;
        file.disk = result;
        this.edit(latest, file, result.version);
        if (/\.(?:ya?ml|json)$/i.test(file.name)) void this.check(file, body);
        file.outcome = "saved";
      } else if (result.refused === "changed") void this.read();
      else file.outcome = result.refused;
    });
  }

  /**
   * Drops the errors that an edit or a change in the cluster has resolved. A text that is still being typed gets no new
   * ones.
   */
  async recheck(): Promise<void> {
    const { file } = this;
    const { dryRun } = file;
    const shown = this.shown();
    if (!shown || !dryRun?.problems.length || this.isRechecking) return;
    this.isRechecking = true;
    const result = await this.requestDryRun(new Blob([shown.text]));
    this.isRechecking = false;
    if (!result || this.shown(file) !== shown || file.dryRun !== dryRun) return;

    const known = new Set(dryRun.problems.map(({ message }) => message));
    const problems = result.problems.filter(({ message }) => shown === file.disk || known.has(message));
    if (JSON.stringify(problems) === JSON.stringify(dryRun.problems)) return;
    file.dryRun = { ...result, problems };
    this.onChange();
  }

  private requestDryRun(body: Blob): Promise<DryRun | undefined> {
    return this.server.request<DryRun>("/lab/dry-run", body).catch(() => undefined);
  }

  private async check(file: EditedFile, body: Blob): Promise<void> {
    const { disk } = file;
    file.dryRun = undefined;
    const result = await this.requestDryRun(body);
    // The lines of another text may differ.
    if (this.shown(file) === disk) file.dryRun = result ?? { problems: [], isPartial: true };
    this.onChange();
  }

  private request(query: Record<string, string>, body?: Blob): Promise<SavedFile | FileRefusal> {
    const path = `/lab/file?${new URLSearchParams({ ...query, run: this.run })}`;
    return this.server.request<SavedFile | FileRefusal>(path, body).catch(() => ({ refused: "offline" }));
  }

  private inTurn(task: () => Promise<void>): Promise<void> {
    this.queue = this.queue.then(task).then(() => this.onChange());
    return this.queue;
  }
}
