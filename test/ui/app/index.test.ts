import { h, render } from "preact";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { startApp } from "../../../ui/app/index.js";
import { ClusterHistory, type HistoryChange } from "../../../ui/history/history.js";
import { type ObjectSummary, type PodSummary, summaryKey } from "../../../ui/history/summary.js";
import { Markdown } from "../../../ui/markdown/markdown.js";
import type { LabCourse } from "../../../ui/protocol/lab.js";
import { type PageApi, PageRequestError } from "../../../ui/requests/api.js";
import { loadDetails } from "../../../ui/requests/details.js";
import type { Actions } from "../../../ui/state/actions.js";
import type { PageState } from "../../../ui/state/page-state.js";
import { en } from "../../../ui/texts/en.js";
import { Details } from "../../../ui/views/details.js";
import { answerDialog, openBrowser, readAloud } from "../browser.js";

const container = (name: string) => ({ name, image: "nginx:1.27", state: "waiting", restarts: 0 }) as const;
const pod = (name: string, owner?: string): PodSummary => ({
  kind: "Pod",
  namespace: "default",
  name,
  status: "ErrImagePull",
  ready: false,
  restarts: 0,
  containers: [container("web")],
  claims: [],
  owner,
});
const front: ObjectSummary = { kind: "Deployment", namespace: "default", name: "front", wanted: 3, ready: 3 };
const EVENT = { kind: "Event", namespace: "default", reason: "Odd", count: 1, last: 0 } as const;
const COURSE: LabCourse = {
  title: "Pods",
  intro: "",
  step: 0,
  begun: 1,
  steps: 2,
  now: { title: "One", text: "Do it." },
  terminal: false,
  language: "en",
};

const SOON = { timeout: 60_000, interval: 5 };

/** A fake server that streams changes, and counts its subscribers. */
class FakeServer implements PageApi {
  answers = new Map<string, object>([["/lab", COURSE]]);
  readonly asked: string[] = [];
  followers = 0;
  #tell: ((line: string) => void) | undefined;
  constructor(readonly snapshot: readonly ObjectSummary[]) {}

  request<T>(path: string): Promise<T> {
    this.asked.push(path);
    const answer = [...this.answers].find(([start]) => path.startsWith(start))?.[1];
    return answer ? Promise.resolve(answer as T) : Promise.reject(new PageRequestError("there is nothing here", 404));
  }
  async fetchText(path: string): Promise<string> {
    this.asked.push(path);
    return "metadata:\n  managedFields:\n  - manager: kubectl\n    time: now\n  name: web\n";
  }
  async *streamLines(path: string, signal?: AbortSignal): AsyncIterable<string> {
    if (path !== "/film") {
      this.asked.push(path);
      yield `started ${new URLSearchParams(path.split("?")[1]).get("container") ?? ""}`;
      return;
    }
    this.followers++;
    try {
      yield JSON.stringify({ at: 0, scene: this.snapshot.map((object) => [summaryKey(object), object]), changes: [] });
      for (;;)
        yield await new Promise<string>((resolve, reject) => {
          this.#tell = resolve;
          signal?.addEventListener("abort", () => reject(signal.reason));
        });
    } finally {
      this.followers--;
      this.#tell = undefined;
    }
  }
  openSocket(): never {
    throw new Error("there is no terminal");
  }
  async tell(...changes: HistoryChange[]): Promise<void> {
    await vi.waitFor(() => expect(this.#tell).toBeDefined(), SOON);
    this.#tell?.(JSON.stringify(changes));
  }
}

let page: HTMLElement;
let end: AbortController;
beforeEach(() => {
  page = openBrowser();
  end = new AbortController();
});
afterEach(() => end.abort());

const open = (...snapshot: ObjectSummary[]): FakeServer => {
  const server = new FakeServer(snapshot);
  startApp(page, server, end.signal);
  return server;
};
const shown = (text: string | RegExp): Promise<void> => vi.waitFor(() => expect(readAloud(page)).toMatch(text), SOON);
const element = <E extends HTMLElement>(selector: string): E => page.querySelector(selector) as E;
async function showView(name: string): Promise<void> {
  await shown("Workloads");
  element(`#tab-${name}`).click();
  await vi.waitFor(() => expect(element("#view").getAttribute("aria-labelledby")).toBe(`tab-${name}`), SOON);
}

describe("the web UI", () => {
  it.each([
    ["musl", "this one uses musl"],
    ["noPackage", "is missing, or does not support this machine"],
  ])("says why a lab has no terminal: %s", async (terminalProblem, reason) => {
    const server = new FakeServer([]);
    server.answers.set("/lab", { ...COURSE, terminalProblem });
    startApp(page, server, end.signal);
    await shown(reason);
    expect(element(".caution code:last-child").textContent).toBe("mockube lab start");
  });
  it.each<ObjectSummary>([
    { kind: "Service", namespace: "default", name: "shop", type: "NodePort", ports: [] },
    { kind: "Ingress", namespace: "default", name: "shop", routes: [] },
  ])("shows the notes of a healthy $kind, and links only URLs on this machine", async (object) => {
    const others = "http://127.0.0.1:80@example.com/ http://127.0.0.1.example.com <a href=x>";
    const text = `shop is ready\n  open http://127.0.0.1:30080/a.html. ${others}`;
    open(object).answers.set("/mockube/why", { reasons: [], text });
    await shown("shop");
    element(".view [data-choose]").click();
    await shown(others);
    expect([...page.querySelectorAll(".details a")].map((link) => link.getAttribute("href"))).toEqual([
      "http://127.0.0.1:30080/a.html",
    ]);
  });
  it("keeps the search text and restores focus when the details open and close", async () => {
    open(pod("web"));
    await shown("Step 1 of 2");
    await shown("web ErrImagePull");
    const [main, line, web] = [element("main"), element<HTMLInputElement>("[type=search]"), element(".slot-tile")];
    line.value = "we";
    line.dispatchEvent(new Event("input"));
    web.focus();
    web.click();
    await shown("name: web");
    expect(readAloud(page)).not.toContain("managedFields");
    expect(element("main")).toBe(main);
    expect(element("[type=search]")).toBe(line);
    expect(line.value).toBe("we");
    expect(document.activeElement).toBe(element("#details"));
    element(".close").click();
    await vi.waitFor(() => expect(page.querySelector(".details")).toBeNull(), SOON);
    expect(document.activeElement).toBe(web);
  });
  it("highlights and lists the objects related to the selection", async () => {
    const server = open(
      {
        kind: "PersistentVolume",
        namespace: "",
        name: "pv-1",
        status: "Bound",
        claim: "PersistentVolumeClaim/default/data",
      },
      {
        kind: "PersistentVolumeClaim",
        namespace: "default",
        name: "data",
        status: "Bound",
        volume: "pv-1",
        size: "1Gi",
      },
      { ...pod("web"), claims: ["data"], node: "a" },
      pod("other"),
      { kind: "Node", namespace: "", name: "a", ready: true },
    );
    await showView("volumes");
    await shown(/data +1Gi +Bound pv-1 +used by web/);
    const lit = () =>
      [...new Set([...page.querySelectorAll("main .lit")].map((name) => name.getAttribute("data-choose")))].sort();
    expect(lit()).toEqual([]);
    element(".volumes .name").click();
    await shown("Related objects\nUsed by\n- web Pod\n- a Node\nStores data in\n- pv-1 PV");
    expect(lit()).toEqual(["PersistentVolume//pv-1", "PersistentVolumeClaim/default/data", "Pod/default/web"]);
    await showView("nodes");
    expect(lit()).toEqual(["Node//a", "Pod/default/web"]);
    await showView("volumes");
    // the claim is deleted, and its volume is retained
    await server.tell(
      { at: 1000, key: "PersistentVolumeClaim/default/data" },
      {
        at: 1000,
        key: "PersistentVolume//pv-1",
        now: {
          kind: "PersistentVolume",
          namespace: "",
          name: "pv-1",
          status: "Released",
          size: "1Gi",
          claim: "PersistentVolumeClaim/default/data",
        },
      },
    );
    await shown(/pv-1 1Gi +Released: its claim data was deleted/);
    element(".close").click();
    await vi.waitFor(() => expect(lit()).toEqual([]), SOON);
  });
  it("shows the size of a volume whose name is generated, and says the name to screen readers", async () => {
    const volume = "pvc-ec57ce40-e86c-41f8-96c9-5766f4a52f38";
    const facts = { namespace: "default", status: "Bound", size: "10Gi", storageClass: "gp2" };
    open(
      { ...facts, kind: "PersistentVolume", namespace: "", name: volume, claim: "PersistentVolumeClaim/default/data" },
      { ...facts, kind: "PersistentVolumeClaim", name: "data", volume },
    );
    await showView("volumes");
    await shown(`data 10Gi  gp2 Bound ${volume.slice(0, 12)}…${volume}`);
    await showView("map");
    const card = element(`.map [data-choose="PersistentVolume//${volume}"]`);
    expect(readAloud(card)).toBe(`${volume}: 10Gi gp2`);
    expect(card.querySelector(".said")?.textContent).toBe(`${volume}: `);
    expect(card.title).toBe(volume);
  });
  it("has one arrowhead at the pods that a policy lets several workloads reach", async () => {
    const app = (name: string) => ({ ...pod(name), labels: { app: name }, owner: `Deployment/default/${name}` });
    const workload = (name: string) =>
      ({ kind: "Deployment", namespace: "default", name, wanted: 1, ready: 1, podLabels: { app: name } }) as const;
    const from = ["api", "web"].map((name) => ({ podSelector: { matchLabels: { app: name } } }));
    open(...["api", "db", "web"].flatMap((name) => [workload(name), app(name)]), {
      kind: "NetworkPolicy",
      namespace: "default",
      name: "limit",
      spec: { podSelector: { matchLabels: { app: "db" } }, ingress: [{ from }] },
    });
    await shown("reachable only from api, web");
    expect(page.querySelectorAll(".sheet path.allowed")).toHaveLength(2);
    expect(page.querySelectorAll(".sheet .tip")).toHaveLength(1);
  });
  it("explains a stalled rollout although all replicas are ready", async () => {
    const server = open(front, pod("front-new", summaryKey(front)));
    const cause = {
      because: "its image is missing",
      unblocks: "it is there",
      sentence: "front-new is not Ready: its image is missing",
      below: [],
    };
    const ownSentence = "deployment front has 1 of 3 pods updated: 3 must be (RollingUpdate)";
    const sentence = `${ownSentence}. ${cause.sentence}`;
    server.answers.set("/mockube/why?object=deployment", {
      reasons: [{ because: "3 must be", rule: "RollingUpdate", sentence, ownSentence, below: [cause] }],
      text: "",
    });
    await showView("workloads");
    await shown(
      "3 of 3 ready\nfront-new is not Ready: its image is missing continues when it is there\ndeployment front has 1 of 3 pods updated: 3 must be (RollingUpdate)\n",
    );
  });
  it("rewinds the timeline to the start, and returns to live", async () => {
    const server = open(front);
    await shown("front Deployment");
    await server.tell({ at: 1000, key: summaryKey(front) });
    await shown("No pods.");
    element<HTMLInputElement>(".time input").value = "0";
    element(".time input").dispatchEvent(new Event("input"));
    await shown("front Deployment");
    element(".time button").focus();
    element(".time button").click();
    await shown("● live");
    expect(document.activeElement).toBe(element(".time input"));
  });
  it("shows the log of each container of a pod", async () => {
    const server = open({ ...pod("web"), containers: [container("web"), container("proxy")] });
    await shown("web ErrImagePull");
    element(".slot-tile").click();
    await shown("started web");
    const select = element<HTMLSelectElement>(".choice select");
    select.value = "proxy";
    select.dispatchEvent(new Event("change", { bubbles: true }));
    await shown("started proxy");
    expect(server.asked).toContain(
      "/api/v1/namespaces/default/pods/web/log?container=proxy&follow=true&tailLines=1001",
    );
  });
  it("starts a pod's details with its image, state and node", async () => {
    const containers = [{ ...container("web"), ports: ["80/TCP", "53/UDP"] }];
    open({ ...pod("web"), containers, status: "Running", ready: true, restarts: 2, node: "a", ip: "10.244.0.2" });
    await showView("workloads");
    await shown("web Ready");
    element(".pod").click();
    await shown(
      /Image\n*web: nginx:1.27\n*State● Running and ready\n*Restarts2\n*Ports80\/TCP, 53\/UDP\n*Nodea\n*Address10.244.0.2[\s\S]*started/,
    );
    await showView("nodes");
    // the selected object looks different from related ones
    const looks = [...page.querySelectorAll(".view .lit")].map((lit) => [
      lit.getAttribute("data-choose"),
      lit.classList.contains("chosen"),
    ]);
    expect(looks.sort()).toEqual([
      ["Node//a", false],
      ["Pod/default/web", true],
    ]);
  });
  it("says at once that a node is stopped, before the control plane notices it", async () => {
    open({ kind: "Node", namespace: "", name: "a", ready: true, stopped: true }, { ...pod("web"), node: "a" });
    await shown("✕ a");
    await showView("workloads");
    await shown("on a (stopped)");
    await showView("nodes");
    await shown("✕ stopped\nThe control plane has not noticed it yet.");
  });
  it("closes its connection while the tab is hidden", async () => {
    const server = open(front);
    await shown("front Deployment");
    for (const [hidden, followers] of [
      [true, 0],
      [false, 1],
    ] as const) {
      Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
      await vi.waitFor(() => expect(server.followers).toBe(followers), SOON);
    }
    await server.tell({ at: 1000, key: summaryKey(front) });
    await shown("No pods.");
  });
});

it("shows a pod's findings, and its commands that were not really run", async () => {
  const key = "Pod/shop/web-0";
  const findings = [
    { code: "Restarting", message: "it keeps restarting", fix: "correct it" },
    { code: "NotRun", message: "pg_dump was not really run", fix: "run it" },
  ];
  const explained = { reasons: [], findings, text: "web-0 is ready", skipped: ["pg_dump was not really run"] };
  const server = {
    request: async () => explained,
    fetchText: async () => "",
  };
  const of = await loadDetails(server as never, key, en);
  const state = {
    texts: en,
    history: new ClusterHistory({ at: 0, scene: [], changes: [] }),
    reasonLog: [],
  } as unknown as PageState;
  render(h(Details, { of, state, actions: {} as Actions }), page);
  expect([...page.querySelectorAll(".why")].map(({ textContent }) => textContent)).toEqual([
    "it keeps restarting correct it",
    "pg_dump was not really run",
  ]);
});

describe("a lab on the page", () => {
  it("offers exec and edit commands for existing objects, if it has a terminal", () => {
    const history = new ClusterHistory({
      at: 0,
      scene: [["Pod/shop/web-0", { ...pod("web-0"), namespace: "shop" }]],
      changes: [],
    });
    const typed: string[] = [];
    const offers = (key: string, terminal: boolean): number => {
      const lab = { course: { ...COURSE, terminal }, isBusy: false };
      const state: PageState = {
        language: "en",
        texts: en,
        terminals: { ids: [1], activeId: 1 },
        history,
        isConnected: true,
        moment: undefined,
        isPlaying: false,
        speed: 1,
        namespace: "",
        details: { key },
        reasonLog: [],
        dnsLookup: undefined,
        lab,
      };
      const actions = {
        addTerminal: (text: string) => void typed.push(text),
        followLog: () => () => {},
      } as unknown as Actions;
      render(h(Details, { of: { key }, state, actions }), page);
      const buttons = page.querySelectorAll<HTMLElement>(".buttons button");
      for (const button of buttons) button.click();
      return buttons.length;
    };
    expect(offers("Pod/shop/web-0", false)).toBe(0);
    // an Event can name anything
    expect(offers("Pod/shop/x; reboot", true)).toBe(0);
    expect(offers("Pod/shop/web-0", true)).toBe(2);
    expect(typed).toEqual([
      "kubectl exec --stdin --tty web-0 --namespace shop -- sh",
      "kubectl edit pod/web-0 --namespace shop",
    ]);
  });
  it("asks before it restarts a step, and says when the server does not respond", async () => {
    const server = open(front);
    await shown("Do it.");
    const requestSpy = vi.spyOn(server, "request").mockRejectedValue(new TypeError("Failed to fetch"));
    const resets = () => requestSpy.mock.calls.filter(([path]) => path.startsWith("/lab/reset"));
    const reset = [...page.querySelectorAll("button")].find((button) => button.textContent === "Restart this step");
    reset?.click();
    answerDialog("Cancel");
    reset?.click();
    answerDialog("OK");
    await shown("mockube did not respond. Try again.");
    expect(resets()).toHaveLength(1);
  });
  it("clears the check results when the step is reset from elsewhere", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    try {
      const server = open(front);
      server.answers = new Map<string, object>([
        ["/lab/check", { missing: [{ text: "There is no pod." }] }],
        ["/lab", COURSE],
      ]);
      await shown("Do it.");
      const check = [...page.querySelectorAll("button")].find((button) => button.textContent === "Check");
      check?.click();
      await shown("There is no pod.");
      server.answers.set("/lab", { ...COURSE, begun: 2 });
      vi.advanceTimersByTime(3000);
      await vi.waitFor(() => expect(readAloud(page)).not.toContain("There is no pod."), SOON);
    } finally {
      vi.useRealTimers();
    }
  });
});

describe("a step that hides causes", () => {
  const CAUSE = 'serviceaccount "seller" not found';
  const BROKEN: ObjectSummary[] = [
    { ...front, ready: 0 },
    { ...EVENT, name: "e", about: summaryKey(front), warning: true, message: CAUSE },
  ];
  const WHY = { text: CAUSE, reasons: [{ because: CAUSE, sentence: CAUSE, below: [] }] };
  const button = (label: string) =>
    [...page.querySelectorAll("button")].find(({ textContent }) => textContent?.startsWith(label));

  function openWith(course: Promise<LabCourse> | LabCourse): FakeServer {
    const server = new FakeServer(BROKEN);
    server.answers = new Map<string, object>([
      ["/lab", course],
      ["/mockube/why", WHY],
    ]);
    startApp(page, server, end.signal);
    return server;
  }
  /** Waits until the page has rendered after it has received the explanation. */
  async function explained(server: FakeServer): Promise<void> {
    await vi.waitFor(() => expect(server.asked.join()).toContain("/mockube/why"), SOON);
    await showView("workloads");
    await shown("0 of 3 ready");
  }

  it("shows no cause until it knows that no lab hides them", async () => {
    let load = (_: LabCourse): void => {};
    await explained(
      openWith(
        new Promise((resolve) => {
          load = resolve;
        }),
      ),
    );
    expect(page.innerHTML).not.toContain("seller");
    load(COURSE);
    await shown(CAUSE);
  });
  it("shows the cause after a click on its button, and keeps the focus on the page", async () => {
    const server = openWith({ ...COURSE, causes: "hidden" });
    await explained(server);
    await shown(en.noCauses);
    expect(page.innerHTML).not.toContain("seller");
    server.answers.set("/lab", COURSE);
    button("Show the cause")?.click();
    await shown(CAUSE);
    expect(server.asked).toContain("/lab/reveal?language=en");
    expect(document.activeElement?.id).toBe("tab-workloads");
  });
  it("has no button in an exam", async () => {
    openWith({ ...COURSE, causes: "hidden", exam: { minutesLeft: 1, finished: false, tasks: [] } });
    await shown(en.noCauses);
    expect(button("Show the cause")).toBeUndefined();
  });
  it("hides causes while the next step is being prepared", async () => {
    const server = openWith({ ...COURSE, checked: { missing: [] } });
    await shown(CAUSE);
    server.answers = new Map([["/lab/next", new Promise(() => {})], ...server.answers]);
    button("Next step")?.click();
    await vi.waitFor(() => expect(page.innerHTML).not.toContain("seller"), SOON);
  });
});

describe("an exam on the page", () => {
  it("marks the unopened tasks, and leads to the next task rather than to the end", async () => {
    const exam = { minutesLeft: 1, finished: false, tasks: ["One", "Two"], unopened: [1] };
    const server = new FakeServer([front]);
    server.answers = new Map([["/lab", { ...COURSE, exam }]]);
    startApp(page, server, end.signal);
    await shown(en.finish);
    const tasks = [...page.querySelectorAll(".task")].map((task) => task.getAttribute("aria-label"));
    expect(tasks).toEqual(["1: One", "2: Two (not opened yet)"]);
    expect([...page.querySelectorAll(".lab .main")].map(({ textContent }) => textContent)).toEqual([en.nextTask]);
  });
  it("shows the final result, and returns to it from a task", async () => {
    const { now, ...course } = COURSE;
    const exam: LabCourse = {
      ...course,
      now,
      again: "mockube lab start maps --again",
      exam: { minutesLeft: 1, finished: true, tasks: ["One", "Two"] },
    };
    const tasks = { points: 0, of: 2, missing: [] };
    const server = new FakeServer([front]);
    server.answers = new Map<string, object>([
      [
        "/lab/finish",
        {
          passed: false,
          pass: 60,
          points: 0,
          all: 4,
          took: 3,
          minutes: 5,
          steps: [
            { ...tasks, title: "One", missing: ["no map"] },
            { ...tasks, title: "Two", isNotBegun: true },
          ],
        },
      ],
      ["/lab/step", { ...exam, step: 1, begun: 2, now: { title: "Two", text: "Do this." } }],
      ["/lab", exam],
    ]);
    startApp(page, server, end.signal);
    await shown("this result is final");
    expect(readAloud(page)).toMatch(
      /Not passed\nPoints0 \/ 4\nPass mark60%\nMinutes3 \/ 5[\s\S]*One0\/2\nno map[\s\S]*Two0\/2\nnot started[\s\S]*maps --again/,
    );
    page.querySelectorAll<HTMLButtonElement>(".task-results button")[1].click();
    await shown("Do this.");
    page.querySelector<HTMLButtonElement>(".lab nav button")?.click();
    await shown("this result is final");
  });
});

describe("the text of a lab", () => {
  it.each([
    ["offers to paste an sh block", "sh", true],
    ["offers to paste a console block", "console", true],
    ["offers to paste a block without a language", "", true],
    ["offers to paste a bash block", "bash title=x", true],
    ["does not offer to paste a yaml block", "yaml", false],
    ["does not offer to paste a text block", "text", false],
  ])("%s", (_name, language, can) => {
    render(
      h(Markdown, { text: `\`\`\`${language}\nkubectl get pods\n\`\`\``, renderCodeButton: (code) => `[${code}]` }),
      page,
    );
    expect(readAloud(page)).toBe(`kubectl get pods${can ? "\n[kubectl get pods]" : ""}`);
  });
  it.each([
    ["code in a list", "2. a\n   ```sh\n   ls\n   ```", "ol[start='2'] > li output", "ls"],
    ["a nested list", "- a\n  - *b*", "ul ul em", "b"],
    ["a quote", "> a", "blockquote", "a"],
    ["a table", "| a |\n|-|\n| `b` |", "td code", "b"],
    ["raw HTML as text", "<script>a</script>", "p", "<script>a</script>"],
    [
      "a transcript, of which only commands are pasted",
      "```console\n$ a \\\n  b\nout\n$ cat <<'E'\nx\nE\nx\n```",
      "output",
      "a \\\n  b\ncat <<'E'\nx\nE",
    ],
  ])("renders %s", (_name, text, selector, content) => {
    render(h(Markdown, { text, renderCodeButton: (code) => h("output", {}, code) }), page);
    expect(element(selector).textContent).toBe(content);
  });
});

describe("untrusted text from objects and labs", () => {
  it("is not rendered as HTML, and causes requests only to the page's own server", async () => {
    const event = (about: string, message: string): ObjectSummary => ({ ...EVENT, name: message, about, message });
    const server = open(event("constructor/default/..", "<img src=x>"), event("__proto__//", "//elsewhere.example"), {
      ...front,
      namespace: "__proto__",
    });
    await showView("events");
    await shown("Odd");
    expect(readAloud(page)).toMatch(/Odd \/\/elsewhere\.example\n.* Odd <img src=x>/);
    for (const button of page.querySelectorAll<HTMLElement>("[data-choose]")) button.click();
    await shown("It no longer exists.");
    await showView("map");
    element(".view [data-choose]").click();
    await shown("name: web");
    await vi.waitFor(() => expect(server.asked.join()).toContain("/mockube/problems/faults"), SOON);
    const places = new Set(server.asked.map((path) => path.replace(/\?.*/, "")));
    expect([...places].sort()).toEqual([
      "/apis/apps/v1/namespaces/__proto__/deployments/front",
      "/lab",
      "/lab/files",
      "/mockube/problems",
      "/mockube/problems/faults",
      "/mockube/problems/kubeconfig-flag",
      "/mockube/problems/placeholders",
      "/mockube/why",
    ]);
  });
  it.each([
    ["[a](https://kubernetes.io/docs/)", "https://kubernetes.io/docs/"],
    ["[a](http://kubernetes.io/)", "http://kubernetes.io/"],
    ["[a](javascript:alert(1))", undefined],
    ["[a](//elsewhere.example)", undefined],
    ["[a](JaVa&#83;cript:alert(1))", undefined],
    ["[a](#token)", undefined],
    ["![a](https://elsewhere.example/a.png)", "https://elsewhere.example/a.png"],
    ["<a href='https://elsewhere.example'>a</a>", undefined],
  ])("becomes a link only for web URLs: %s", (text, href) => {
    render(h(Markdown, { text }), page);
    expect([...page.querySelectorAll("a")].map((link) => link.getAttribute("href"))).toEqual(href ? [href] : []);
    expect(page.querySelector("img")).toBeNull();
  });
});
