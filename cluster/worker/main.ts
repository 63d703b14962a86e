/** The entry point of the worker thread that hosts a cluster. */
import { workerData } from "node:worker_threads";
import { serveClusters } from "./host.js";
import type { ThreadPorts } from "./messages.js";

serveClusters(workerData as ThreadPorts);
