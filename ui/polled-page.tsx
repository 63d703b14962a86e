/** The core of a page that polls its data: the teacher's board and the course page. */
import { type ComponentChild, render } from "preact";
import { Notice } from "./markdown/notice.js";
import { PageRequestError } from "./requests/api.js";

const POLL_MS = 2000;

interface PolledState {
  readonly texts: { readonly language: string; readonly lost: string; readonly refused: string };
  /** An error message. */
  readonly problem?: string;
}

export class PolledPage<State extends PolledState> {
  /** The last action's error message, shown until the next action. */
  private actionError: string | undefined;
  private isRefused = false;

  constructor(
    private readonly root: HTMLElement,
    public state: State,
    private readonly draw: (state: State) => ComponentChild,
    private readonly load: () => Promise<Partial<State>>,
  ) {}

  setState(change: Partial<State> | Pick<PolledState, "problem">): void {
    this.state = { ...this.state, ...change };
    document.documentElement.lang = this.state.texts.language;
    render(this.isRefused ? <Notice text={this.state.texts.refused} /> : this.draw(this.state), this.root);
  }

  async refresh(): Promise<void> {
    try {
      this.setState({ ...(await this.load()), problem: this.actionError });
    } catch (error) {
      this.isRefused = error instanceof PageRequestError && error.code === 401;
      this.setState({ problem: this.state.texts.lost });
    }
  }

  /** Waits for an action to finish, then reloads the data and shows any error. */
  async runAction(request: Promise<unknown>): Promise<void> {
    this.actionError = undefined;
    await request.catch((error: Error) => {
      this.actionError = error.message;
    });
    await this.refresh();
  }

  /** Polls until the token is refused or the signal is aborted. */
  async poll(signal?: AbortSignal): Promise<void> {
    while (!signal?.aborted && !this.isRefused) {
      if (!document.hidden) await this.refresh();
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }
}
