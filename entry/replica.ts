/** dist/cluster/replica.js, the entry point of the worker thread that serves long requests. */
import { load } from "./load.js";

load().runReplicaThread();
