/** Refuses an old Node when it is imported. The library imports it before the loader, which such a Node cannot parse. */
import { unsupportedNodeMessage } from "../cluster/options/node-version.js";

const refusal = unsupportedNodeMessage(process.versions.node);
if (refusal) throw new Error(refusal);
