/** dist/cluster/thread.js, the entry point of a worker thread that runs clusters. */
import { load } from "./load.js";

load("thread").runClusterThread();
