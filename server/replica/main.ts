/** The entry point of an API server's thread. */
import { workerData } from "node:worker_threads";
import type { ReplicaSetup } from "../replica-pool/messages.js";
import { ReplicaChannel } from "./channel.js";
import { createReplicaServer } from "./server.js";

const setup = workerData as ReplicaSetup;
const channel = new ReplicaChannel(setup);
const { store, handle } = createReplicaServer(channel, setup.settings);
channel.listen((message) => store.dispatch(message), handle);
