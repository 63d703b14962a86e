import { OutOfMemory } from "../../../errors.js";
import type { Process, ProgramInput } from "../../../program.js";
import { Allocation } from "../../memory.js";
import { MAX_VALUE_LENGTH } from "../bytes.js";

/** Splits the input at the boundaries of JSON values, so that each is handled as soon as it arrives. */
export async function* splitJsonStream(process: Process, input: ProgramInput): AsyncGenerator<string> {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: false });
  let text = "";
  let at = 0;
  let depth = 0;
  let isInString = false;
  const memory = new Allocation(process);
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    text += decoder.decode(bytes, { stream: true });
    memory.resize(text.length);
    if (text.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
    // The offset after the last newline that is outside every JSON value, or 0 if there is none yet.
    let end = 0;
    for (; at < text.length; at++) {
      const char = text[at];
      if (isInString) {
        if (char === "\\") at++;
        else if (char === '"') isInString = false;
      } else if (char === '"') isInString = true;
      else if (char === "{" || char === "[") depth++;
      else if (char === "}" || char === "]") depth--;
      else if (char === "\n" && depth <= 0) end = at + 1;
    }
    if (end === 0) continue;
    yield text.slice(0, end);
    text = text.slice(end);
    at -= end;
  }
  memory.free();
  text += decoder.decode();
  if (text !== "") yield text;
}
