import { withCpu } from "../load.js";
import { inNamespace } from "../objects.js";
import { type Measurement, scaled } from "../types.js";
import { exec, scriptPod, start } from "./inside.js";

/**
 * Requests from one pod to another through a Service, one after the other. Each is a `wget` in a shell, answered by
 * nginx.
 */
export const betweenPods: Measurement = {
  name: "network",
  run: (bench) =>
    bench.withSubject((subject) =>
      inNamespace(subject.api, "network", async (ns) => {
        const { api } = subject;
        const pods = `/api/v1/namespaces/${ns}/pods`;
        await start(api, pods, scriptPod("client", "sleep 100000"));
        const labels = { app: "server" };
        const service = {
          apiVersion: "v1",
          kind: "Service",
          metadata: { name: "server" },
          spec: { selector: labels, ports: [{ port: 80 }] },
        };
        const { spec } = await api.json("POST", `/api/v1/namespaces/${ns}/services`, service);
        await start(api, pods, {
          apiVersion: "v1",
          kind: "Pod",
          metadata: { name: "server", labels },
          spec: { containers: [{ name: "main", image: "nginx" }] },
        });
        const wget = `wget -qO /dev/null http://${spec.clusterIP}`;
        await exec(api, `${pods}/client`, ["sh", "-c", `until ${wget} 2>/dev/null; do sleep 0.1; done`]);
        const repeat = async (count: number): Promise<void> => {
          const loop = `i=0; while [ $i -lt ${count} ]; do ${wget} || exit; i=$((i+1)); done; echo $i`;
          const output = await exec(api, `${pods}/client`, ["sh", "-c", loop]);
          if (output !== `${count}\n`) throw new Error(`only some requests were answered: ${output}`);
        };
        // warms up, because long-running programs use compiled code
        await repeat(scaled(4000, bench));
        const count = scaled(5000, bench);
        const from = performance.now();
        const [ms, cpuMs] = await withCpu(subject, () => repeat(count).then(() => performance.now() - from));
        return [
          {
            name: "requests of a pod to another",
            unit: "/s" as const,
            value: (count / ms) * 1000,
            cpuMs: cpuMs && cpuMs / count,
          },
        ];
      }),
    ),
};
