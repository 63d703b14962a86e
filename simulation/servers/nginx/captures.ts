import { percentEncode } from "../../../api/machinery/url.js";

/**
 * Escapes a numbered capture in `set`, or in the query of a rewrite. As seen on nginx 1.22.1, that happens only if the
 * path of the request's target has an escape or a plus sign.
 */
export const escapeCapture = (capture: string, target: string): string =>
  /^[^?]*[%+]/.test(target) ? capture.replace(/[^\w!$'()*,./:=@[\]~-]+/g, percentEncode) : capture;
