/** A happy-dom browser: it has a DOM and events, but no layout. */
import { BrowserErrorCaptureEnum, type HTMLElement as HappyElement, Window } from "happy-dom";

/** Installs the DOM globals, and returns the element to render into. */
export function openBrowser(language = "en"): HTMLElement {
  // happy-dom would only log an exception in an event handler; uncaught, it fails the test
  const window = new Window({ url: "http://page/", settings: { errorCapture: BrowserErrorCaptureEnum.disabled } });
  const { document, HTMLElement, Event, KeyboardEvent } = window;
  const globals = {
    document,
    HTMLElement,
    Event,
    KeyboardEvent,
    ResizeObserver: window.ResizeObserver,
    getComputedStyle: window.getComputedStyle.bind(window),
    matchMedia: window.matchMedia.bind(window),
    history: window.history,
    addEventListener: window.addEventListener.bind(window),
    // Node has its own, which would carry one test's choices into the next
    localStorage: window.localStorage,
    sessionStorage: window.sessionStorage,
    navigator: { language, languages: [language] },
    requestAnimationFrame: (draw: () => void) => setImmediate(draw),
  };
  for (const [name, value] of Object.entries(globals))
    Object.defineProperty(globalThis, name, { value, configurable: true, writable: true });
  const root = document.createElement("div");
  document.body.appendChild(root);
  return root as HappyElement as unknown as HTMLElement;
}

const BLOCKS = new Set([
  "P",
  "LI",
  "H1",
  "H2",
  "H3",
  "H4",
  "SECTION",
  "PRE",
  "HEADER",
  "FORM",
  "DIV",
  "UL",
  "OL",
  "ASIDE",
  "MAIN",
]);

/** The text of an element, with each block element on its own line. */
export function readAloud(element: Element): string {
  const lines: string[] = [""];
  const read = (node: Node): void => {
    if (node.nodeType === 3) {
      lines[lines.length - 1] += node.nodeValue;
      return;
    }
    const isBlock = BLOCKS.has(node.nodeName);
    if (isBlock && lines.at(-1) !== "") lines.push("");
    if (node.nodeName === "LI") lines[lines.length - 1] += "- ";
    for (const child of node.childNodes) read(child);
    if (isBlock && lines.at(-1) !== "") lines.push("");
  };
  read(element);
  return lines.filter((line) => line.trim() !== "").join("\n");
}

/** Presses a button of the open dialog, and returns the dialog's question. */
export function answerDialog(label: "OK" | "Cancel"): string {
  const dialog = document.querySelector("dialog[open]") as HTMLElement;
  const question = dialog.querySelector("p")?.textContent ?? "";
  [...dialog.querySelectorAll("button")].find((button) => button.textContent === label)?.click();
  return question;
}
