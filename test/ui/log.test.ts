import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { interpretLine } from "../../ui/log/colours.js";
import { followLog, type ShownLog } from "../../ui/log/follow.js";
import { findPlace } from "../../ui/log/place.js";
import { LogTail, MAX_CHARACTERS } from "../../ui/log/tail.js";
import { createPageApi, type PageApi } from "../../ui/requests/api.js";
import { openBrowser } from "./browser.js";

describe("the reader's place in a log", () => {
  const linesOf = (letters: string) =>
    [...letters].map((text, number) => ({ number, length: 1, parts: [{ text, classes: "" }] }));
  const lines = linesOf("abab");
  it.each([
    ["in the same response, even if its lines repeat", lines, lines.slice(0, 2), 0],
    ["at the first line, once its own has been dropped", lines.slice(1), lines.slice(0, 3), 0],
    ["in a new response with earlier and later lines", linesOf("xyababz"), lines.slice(1), 3],
    ["nowhere while a new response is incomplete", linesOf("xyab"), lines.slice(1), undefined],
  ])("is %s", (_, now, seen, index) => expect(findPlace(now, seen)).toBe(index));
});

describe("the escape sequences of a log", () => {
  it.each([
    ["a colour and its reset", "\x1b[31ma\x1b[mb", ["red:a", ":b"]],
    ["several codes", "\x1b[1;92;44ma\x1b[22;39mb", ["green on-blue bold:a", "on-blue:b"]],
    ["a colour of the palette", "\x1b[38;5;196;1ma", ["red bold:a"]],
    ["an RGB colour", "\x1b[38;2;0;200;220ma", ["cyan:a"]],
    ["white, which is the theme's own", "\x1b[37ma", [":a"]],
    ["other sequences", "\x1b[2K\x1b[?25l\x1b]0;title\x07\x1b(Ba", [":a"]],
  ])("interprets %s", (_, line, expected) => {
    expect(interpretLine(line, {}).parts.map(({ classes, text }) => `${classes}:${text}`)).toEqual(expected);
  });
});

describe("the tail of a log", () => {
  function excerptOf(maxLines: number, lines: readonly string[]) {
    const tail = new LogTail(maxLines);
    for (const line of lines) tail.add(line);
    return tail.excerpt;
  }
  it("carries a colour into the next line", () => {
    expect(excerptOf(2, ["\x1b[31ma", "b"]).lines[1].parts).toEqual([{ text: "b", classes: "red" }]);
  });
  it.each([
    ["as many lines as fit", ["a", "b"], 2, undefined],
    ["one line more", ["a", "b", "c"], 2, "lines"],
    ["too much text", ["a".repeat(MAX_CHARACTERS), "b"], 1, "size"],
    ["one huge line", ["a".repeat(MAX_CHARACTERS + 1)], 1, "size"],
  ])("knows whether it is cut after %s", (_, lines, count, cutBy) => {
    const excerpt = excerptOf(2, lines);
    expect([excerpt.lines.length, excerpt.cutBy]).toEqual([count, cutBy]);
  });
});

describe("following a log", () => {
  beforeEach(() => {
    openBrowser();
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });
  async function follow(server: Pick<PageApi, "streamLines">, isRunning: boolean): Promise<ShownLog[]> {
    const shown: ShownLog[] = [];
    const request = { podKey: "Pod/default/web", container: "web", isPrevious: false, isRunning, maxLines: 10 };
    const stop = followLog(server as PageApi, { ...request, onChange: (log) => void shown.push(log) });
    await vi.advanceTimersByTimeAsync(2500);
    stop();
    return shown;
  }

  it.each([
    ["reads again while the container is running", true, 3],
    ["stops when the container has ended", false, 1],
  ])("%s", async (_, isRunning, reads) => {
    const streamLines = vi.fn(async function* () {
      yield "hello";
    });
    const shown = await follow({ streamLines }, isRunning);
    expect(streamLines).toHaveBeenCalledTimes(reads);
    expect(shown.at(-1)?.lines).toHaveLength(1);
  });
  it("does not call the missing log of an unscheduled pod interrupted", async () => {
    vi.stubGlobal("fetch", async () => new Response(null, { status: 204 }));
    expect(await follow(createPageApi("", ""), false)).toEqual([{ lines: [] }]);
  });
});
