/** Writes a cluster into a kubeconfig again and again, each time at another port, until it is killed. */
import { writeKubeconfig } from "../../client/kubeconfig/index.js";

const [file, state] = process.argv.slice(2);
async function write(): Promise<never> {
  for (let port = 1; ; port++) {
    await writeKubeconfig(file, { server: `https://127.0.0.1:${port}`, ca: "ca", token: "token" }, state);
    process.stdout.write(`${port}\n`);
  }
}
void write();
