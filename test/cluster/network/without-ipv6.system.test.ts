import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { buildOnce } from "../../cli/mockube.js";
import { scratch } from "../../storage/helpers.js";
import { hasNamespaces, hasTool } from "../../support/tools.js";

/** A namespace's loopback interface gets ::1 when it comes up, unless IPv6 is off. */
const STEPS = `
[ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/lo/disable_ipv6
ip link set lo up
mockube up --detach --no-page --environment local --pace instant >/dev/null
export KUBECONFIG=$(mockube kubeconfig --path)
kubectl create deployment web --image=nginx >/dev/null
kubectl expose deployment web --type LoadBalancer --port 8080 --target-port 80 >/dev/null
mockube check >/dev/null
fetch() { curl -s --noproxy '*' -o /dev/null -w '%{http_code}\\n' "$@"; }
forward() { exec 3< <(exec kubectl port-forward service/web "$1"); pid=$!; read -r line <&3; echo "$line"; }
stop() { kill $pid; cat <&3 >/dev/null; }

forward 8080:8080
fetch 127.0.0.1:8080
stop
fetch --retry 100 --retry-delay 1 --retry-connrefused 127.0.0.1:8080

forward 8081:8080
fetch 127.0.0.1:8081
fetch 127.0.0.1:8080
stop
`;

it.runIf(hasNamespaces() && hasTool("kubectl") && hasTool("curl"))(
  "lends a load balancer's port to a port-forward on a machine without IPv6, and takes it back",
  async () => {
    const folder = scratch();
    onTestFinished(() => folder.remove());
    const home = folder.path("");
    // The PID namespace ends the cluster with the script.
    const namespaces = ["--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"];
    const { stdout } = await promisify(execFile)("unshare", [...namespaces, "bash", "-ec", STEPS], {
      cwd: home,
      env: { ...process.env, HOME: home, PATH: `${buildOnce()}:${process.env.PATH}` },
    });
    expect(stdout.trim().split("\n")).toEqual(
      [8080, 8081].flatMap((port) => [`Forwarding from 127.0.0.1:${port} -> 80`, "200", "200"]),
    );
  },
);
