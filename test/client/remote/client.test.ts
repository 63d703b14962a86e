import { createRemoteClient, createRemoteInformers } from "../../../client/remote/index.js";
import { createTransport } from "../../../client/remote/transport.js";
import { generateCertificates } from "../../../server/auth/ca.js";
import { createApp } from "../../server/pipeline/test-pipeline.js";
import { describeClient, PODS } from "../contract.js";

describeClient("over HTTPS", async (pipeline) => {
  const { ca, server: tls } = generateCertificates([], ["127.0.0.1"], Date.now());
  const authorities = { certificates: [], pem: "" };
  const { app } = createApp(pipeline, { tls: { ...tls, clientCas: () => authorities } });
  const server = createTransport({ url: await app.listen({ host: "127.0.0.1", port: 0 }), ca: ca.cert, proxy: false });
  const informers = createRemoteInformers(server, { selections: [{ ref: PODS, dropsFieldsV1: true }] });
  return {
    client: createRemoteClient(server, { informers }),
    informers,
    ready: (ref) => informers.waitForSync([ref]),
    async stop() {
      informers.stop();
      server.close();
      await app.close();
    },
  };
});
