/** The prompt above nano's shortcut list. */
import { nextCharIndex, previousCharIndex } from "../characters.js";

export interface NanoPrompt {
  readonly label: string;
  /** The accepted keys and their labels. Without them, the prompt takes free text. */
  readonly keys?: Readonly<Record<string, string>>;
  /** Receives the entered text, or the chosen key. */
  answer(text: string): void;
}

/** An active prompt and its input so far. */
export class ActivePrompt {
  private at: number;

  constructor(
    readonly question: NanoPrompt,
    public text = "",
  ) {
    this.at = text.length;
  }

  /** Where the cursor is in the text. */
  get cursor(): number {
    return this.at;
  }

  /** Returns true if the prompt is finished. */
  press(key: string, pasted?: string): boolean {
    const { keys, answer } = this.question;
    if (key === "^C") return true;
    if (keys) {
      const found = Object.keys(keys).find((candidate) => candidate.toLowerCase() === key.toLowerCase());
      if (found === undefined) return false;
      answer(found);
      return true;
    }
    if (key === "enter") {
      answer(this.text);
      return true;
    }
    if (key === "left") this.at = previousCharIndex(this.text, this.at);
    else if (key === "right") this.at = nextCharIndex(this.text, this.at);
    else if (key === "home" || key === "^A") this.at = 0;
    else if (key === "end" || key === "^E") this.at = this.text.length;
    else if (key === "backspace") this.change(previousCharIndex(this.text, this.at), this.at);
    else if (key === "delete" || key === "^D") this.change(this.at, nextCharIndex(this.text, this.at));
    else if (key === "^K" || key === "^U") this.change(0, this.text.length);
    else if (key === "paste") this.change(this.at, this.at, pasted?.replaceAll("\n", " "));
    else if ([...key].length === 1) this.change(this.at, this.at, key);
    return false;
  }

  private change(from: number, to: number, added = ""): void {
    this.text = this.text.slice(0, from) + added + this.text.slice(to);
    this.at = from + added.length;
  }
}
