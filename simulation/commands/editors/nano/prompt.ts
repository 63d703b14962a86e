/** The prompt above nano's shortcut list. */
import { nextCharIndex, previousCharIndex } from "../characters.js";

export interface NanoPrompt {
  readonly label: string;
  /** The accepted keys and their labels. Without them, the prompt takes free text. */
  readonly keys?: Readonly<Record<string, string>>;
  /** Receives the entered text, or the chosen key. */
  onAnswer(text: string): void;
}

/** An active prompt and its input so far. */
export class ActivePrompt {
  private position: number;

  constructor(
    readonly question: NanoPrompt,
    public text = "",
  ) {
    this.position = text.length;
  }

  /** Where the cursor is in the text. */
  get cursor(): number {
    return this.position;
  }

  /** Handles a key. Returns true if the prompt has been answered or cancelled. */
  press(key: string, pasted?: string): boolean {
    const { keys, onAnswer } = this.question;
    if (key === "^C") return true;
    if (keys) {
      const found = Object.keys(keys).find((candidate) => candidate.toLowerCase() === key.toLowerCase());
      if (found === undefined) return false;
      onAnswer(found);
      return true;
    }
    if (key === "enter") {
      onAnswer(this.text);
      return true;
    }
    this.editText(key, pasted);
    return false;
  }

  private editText(key: string, pasted: string | undefined): void {
    if (key === "left") this.position = previousCharIndex(this.text, this.position);
    else if (key === "right") this.position = nextCharIndex(this.text, this.position);
    else if (key === "home" || key === "^A") this.position = 0;
    else if (key === "end" || key === "^E") this.position = this.text.length;
    else if (key === "backspace") this.splice(previousCharIndex(this.text, this.position), this.position);
    else if (key === "delete" || key === "^D") this.splice(this.position, nextCharIndex(this.text, this.position));
    else if (key === "^K" || key === "^U") this.splice(0, this.text.length);
    else if (key === "paste") this.splice(this.position, this.position, pasted?.replaceAll("\n", " "));
    else if ([...key].length === 1) this.splice(this.position, this.position, key);
  }

  private splice(from: number, to: number, added = ""): void {
    this.text = this.text.slice(0, from) + added + this.text.slice(to);
    this.position = from + added.length;
  }
}
