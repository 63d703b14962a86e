/** The editor's drafts, and the rules for a lesson's blocks and file names. */
import { beforeEach, describe, expect, it } from "vitest";
import { isFileName } from "../../ui/lab/files.js";
import { isReadyToRun } from "../../ui/markdown/shell-block.js";
import { MAX_FILE_BYTES } from "../../ui/protocol/editor.js";
import { EditingSession } from "../../ui/state/editing-session.js";
import { openBrowser } from "./browser.js";

describe("an editor session", () => {
  /** The one file of the server. Its text is also its version. */
  let disk: string;
  let isOffline: boolean;
  const hasConflict = (session: EditingSession): boolean => session.shown()?.version !== session.file.disk?.version;
  async function request<T>(route: string, body?: object): Promise<T> {
    if (isOffline) throw new TypeError("Failed to fetch");
    if (body && new URL(route, "http://page").searchParams.get("version") !== disk) return { refused: "changed" } as T;
    if (body) disk = await (body as Blob).text();
    return { text: disk, version: disk } as T;
  }
  async function open(learner = "ana", started = 1): Promise<EditingSession> {
    const session = new EditingSession({ request }, learner, `lab ${started}`);
    await session.read("a.txt");
    return session;
  }
  beforeEach(() => {
    openBrowser();
    isOffline = false;
    disk = "old";
  });

  it("keeps a draft only for the same learner and run", async () => {
    (await open()).edit("draft");
    const texts = [await open(), await open("ben"), await open("ana", 2)].map((session) => session.shown()?.text);
    expect(texts).toEqual(["draft", "old", "old"]);
  });
  it("follows the disk until the text is edited, and then overwrites it only on request", async () => {
    const session = await open();
    disk = "second";
    await session.read();
    expect(session.shown()?.text).toBe("second");
    session.edit("mine");
    disk = "third";
    await session.save();
    await session.save();
    expect([hasConflict(session), session.shown()?.text, disk]).toEqual([true, "mine", "third"]);
    await session.save(session.file.disk?.version);
    expect([hasConflict(session), session.drafts.get("a.txt"), disk]).toEqual([false, undefined, "mine"]);
  });
  it("does not save an unedited text over a change that is still being read", async () => {
    const session = await open();
    disk = "second";
    await Promise.all([session.read(), session.save()]);
    expect([session.shown()?.text, disk]).toEqual(["second", "second"]);
  });
  it("keeps what is typed during a save, and saves twice in a row", async () => {
    const session = await open();
    session.edit("one");
    const first = session.save();
    // the request begins in the next microtask
    await Promise.resolve();
    session.edit("two");
    await first;
    expect([hasConflict(session), session.shown()?.text, disk]).toEqual([false, "two", "one"]);
    await Promise.all([session.save(), session.save()]);
    expect([hasConflict(session), disk]).toEqual([false, "two"]);
  });
  it("drops an error that the cluster or an edit has resolved, and adds none while the user types", async () => {
    let errors = ["no namespace", "unknown field", "wrong type"];
    const dryRun = () => ({ problems: errors.map((message) => ({ message })), isPartial: false });
    const server = {
      request: async <T>(route: string, body?: object) =>
        route === "/lab/dry-run" ? (dryRun() as T) : request<T>(route, body),
    };
    const session = new EditingSession(server, "ana", "lab");
    const shownErrors = () => session.file.dryRun?.problems.map(({ message }) => message);
    await session.read("a.yaml");
    await session.save();
    await expect.poll(shownErrors).toEqual(errors);

    errors = ["unknown field", "wrong type"];
    await session.recheck();
    expect(shownErrors()).toEqual(errors);

    session.edit("new");
    errors = ["wrong type", "half a word"];
    await session.recheck();
    expect(shownErrors()).toEqual(["wrong type"]);
  });
  it("keeps the draft if it is too large, or the server is away", async () => {
    const session = await open();
    session.edit("가".repeat(MAX_FILE_BYTES / 2));
    await session.save();
    expect(session.file.outcome).toBe("large");
    session.edit("mine");
    isOffline = true;
    await session.save();
    expect([session.file.outcome, session.shown()?.text]).toEqual(["offline", "mine"]);
    isOffline = false;
    await session.save();
    expect([session.file.outcome, disk]).toEqual(["saved", "mine"]);
  });
});

describe("a lesson's text", () => {
  it.each([
    "kubectl get pods -A -o custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[*].image",
    "kubectl create configmap a --from-literal=COLOR=blue # any NAME",
    "kubectl exec web -- printenv COLOR",
    'OWNER=$(id -u)\necho $OWNER "SELECT * FROM items" < in > out',
    "cat >> a.yaml <<'END'\nprotocol: UDP\nEND",
    "curl -X POST localhost",
  ])("runs %j", (commands) => expect(isReadyToRun("sh", commands)).toBe(true));
  it.each([
    "kubectl get pods\nkubectl describe pod NAME",
    "kubectl logs pod/POD_NAME -f",
    "kubectl run a --image=IMAGE",
    "kubectl logs <pod name>",
    "kubectl logs <파드>",
    "kubectl run web ...",
  ])("only pastes %j", (commands) => expect(isReadyToRun("sh", commands)).toBe(false));
  it("lets the author choose between running and pasting", () => {
    expect([isReadyToRun("sh run", "echo NAME"), isReadyToRun("sh paste", "ls")]).toEqual([true, false]);
  });
  it("links files that exist or may be created, and no other code", () => {
    const words = ["run.sh", "new.yaml", "other.sh", "/etc/a.yaml", "../a.yaml", "cat a.yaml", "metadata.name"];
    const files = { run: "", names: ["run.sh"], isPartial: false };
    expect(words.filter((word) => isFileName(word, files))).toEqual(["run.sh", "new.yaml"]);
  });
});
