import type { Errno, NetworkRefusal } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";

export class ConnectError extends SystemError {
  constructor(
    code: Errno,
    readonly refusal: NetworkRefusal,
    /** Whether the port of the chosen endpoint is certainly closed, so that trying another would hide a real failure. */
    readonly isFinal = false,
  ) {
    super(code);
  }
}
