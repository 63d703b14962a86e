/** Quotes the error with which the runtime has refused to start a container. Pure. */
import { type Phrase, say, withError } from "../../client/explanations/phrase.js";
import { LAUNCHER_PREFIX } from "../../containers/contract/index.js";
import { createErrorMessage, runcErrorMessage } from "../../kubelet/pod/runtime-errors.js";

/** runc repeats both paths of a mount before it says what is wrong. */
const REPEATED_PATHS = /(?<=": )(?:mount src=.*flags=\S+|create mountpoint for .* make mountpoint "[^"]*")(?=: )/;
const POD_FOLDER = /\/var\/lib\/kubelet\/pods\/[^/"]+/;

/** Ends a cause with the error, which is short enough without its wrappers. That of a local program may be any text. */
export function withStartError(cause: Phrase, message: string): { cause: Phrase; facts: Phrase[] } {
  if (message.startsWith(LAUNCHER_PREFIX)) return withError(cause, message);
  const error = message
    .replace(createErrorMessage(""), "")
    .replace(runcErrorMessage(""), "")
    .replace(REPEATED_PATHS, "…")
    .replace(POD_FOLDER, "…");
  return { cause: say`${cause}: ${error}`, facts: [] };
}
