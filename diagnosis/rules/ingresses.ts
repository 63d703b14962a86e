/** Reports Ingress backends whose Service or port does not exist. The API server accepts them, but no request arrives. */
import type { Ingress, IngressServiceBackend } from "../../api/kinds/schema/api/networking.v1.js";
import { SERVICES } from "../../client/api.js";
import { say } from "../../client/component/phrase.js";
import type { CheckContext, CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../finding.js";
import { nearestService } from "./services.js";

/** With this port name, the AWS Load Balancer Controller reads the backend from an annotation instead of a Service. */
const ACTION_PORT = "use-annotation";

function findBackendProblem(
  context: CheckContext,
  namespace: string,
  { name, port = {} }: IngressServiceBackend,
): Pick<RawFinding, "field" | "message" | "fix"> | undefined {
  if (port.name === ACTION_PORT) return undefined;
  const service = context.informers.informer(SERVICES).get(namespace, name);
  if (!service) {
    const nearest = nearestService(context, namespace, name);
    return {
      field: "name",
      message: say`it routes requests to Service ${name}, which does not exist`,
      fix: nearest
        ? say`create Service ${name}, or use the nearest name that exists: ${nearest}`
        : say`create ${"Service"} ${name}, or correct the name`,
    };
  }

  const { type, ports = [] } = service.spec;
  // An ExternalName Service is only a DNS alias, so it need not list its ports.
  if (type === "ExternalName" && !port.name) return undefined;
  if (ports.some((exposed) => (port.name ? exposed.name === port.name : exposed.port === port.number)))
    return undefined;
  const choices = ports.map((exposed) => (exposed.name ? `${exposed.port} (${exposed.name})` : exposed.port));
  const addPort = say`add the port to Service ${name}`;
  return {
    field: "port",
    message: say`it routes requests to port ${port.name || port.number}, which Service ${name} does not have`,
    fix: choices.length > 0 ? say`${addPort}, or ${say`use one of: ${formatList(choices)}`}` : addPort,
  };
}

export const checkIngressBackends: CheckRule<Ingress> = (context, { ref, object: { spec } }) => {
  const backends = [
    { backend: spec?.defaultBackend, path: "spec.defaultBackend" },
    ...(spec?.rules ?? []).flatMap(({ http }, i) =>
      (http?.paths ?? []).map(({ backend }, j) => ({ backend, path: `spec.rules[${i}].http.paths[${j}].backend` })),
    ),
  ];
  const seen = new Set<string>();
  return backends.flatMap(({ backend, path }): RawFinding[] => {
    const key = JSON.stringify(backend);
    if (!backend?.service || seen.has(key)) return [];
    seen.add(key);
    const problem = findBackendProblem(context, ref.namespace ?? "", backend.service);
    if (!problem) return [];
    return [
      {
        ...problem,
        severity: "warning",
        code: "UnknownIngressBackend",
        object: ref,
        field: `${path}.service.${problem.field}`,
      },
    ];
  });
};
