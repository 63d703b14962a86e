import type { Program } from "../../program.js";
import { printError } from "../complain.js";
import { readOptions } from "../options.js";
import { eachInput, readChunks } from "../streams.js";

const DEFAULT_WIDTH = 76;

export const base64: Program = async (process) => {
  const options = readOptions(process.args, "d,decode i,ignore-garbage w,wrap:");
  const width = Number(options.value("w") ?? DEFAULT_WIDTH);
  // Matches a full output line only if more text follows it. The last line is written separately, when the input ends.
  const fullLinePattern = new RegExp(`.{${Math.max(width, 1)}}(?=.)`, "g");
  let code = 0;
  const inputExitCode = await eachInput(process, options.rest.slice(0, 1), async (input) => {
    let pendingText = "";
    let isEmpty = true;
    let leftover: Uint8Array = Buffer.alloc(0);
    for await (const bytes of readChunks(input)) {
      if (options.has("d")) {
        // decodes in groups of four characters, and keeps the remainder for the next chunk
        pendingText += Buffer.from(bytes)
          .toString("latin1")
          .replace(options.has("i") ? /[^A-Za-z\d+/=]/g : /\s/g, "");
        if (/[^A-Za-z\d+/=]/.test(pendingText)) break;
        const alignedLength = pendingText.length - (pendingText.length % 4);
        await process.stdout.write(Buffer.from(pendingText.slice(0, alignedLength), "base64"));
        pendingText = pendingText.slice(alignedLength);
        continue;
      }
      // Encode in groups of three bytes, and keep the remainder for the next chunk.
      const data = Buffer.concat([leftover, bytes]);
      const alignedLength = data.length - (data.length % 3);
      leftover = data.subarray(alignedLength);
      pendingText += data.toString("base64", 0, alignedLength);
      isEmpty = false;
      if (width <= 0) {
        await process.stdout.write(pendingText);
        pendingText = "";
        continue;
      }
      const lines = pendingText.match(fullLinePattern) ?? [];
      await process.stdout.write(lines.map((line) => `${line}\n`).join(""));
      pendingText = pendingText.slice(lines.length * width);
    }
    if (options.has("d")) {
      if (pendingText === "") return;
      await printError(process, "truncated input");
      code = 1;
    } else if (!isEmpty) {
      const rest = pendingText + Buffer.from(leftover).toString("base64");
      const end = width > 0 ? "\n" : "";
      await process.stdout.write((width > 0 ? rest.replace(fullLinePattern, "$&\n") : rest) + end);
    }
  });
  return Math.max(code, inputExitCode);
};
