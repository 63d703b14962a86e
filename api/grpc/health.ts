import { status } from "@grpc/grpc-js";
import { Health, HealthCheckResponse_ServingStatus as ServingStatus } from "./generated/grpc/health/v1/health_pb.js";
import { type GrpcService, implementService } from "./service.js";

/** Implements `grpc.health.v1.Health`. For an unknown service, Check fails, whereas Watch reports a status. */
export function healthService(names: readonly string[], serving: () => boolean): GrpcService {
  const statusOf = (service: string): ServingStatus => {
    // An empty name asks about the server as a whole.
    if (service !== "" && !names.includes(service)) return ServingStatus.SERVICE_UNKNOWN;
    return serving() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  };
  return implementService(Health, {
    check(call, callback) {
      const value = statusOf(call.request.service);
      if (value === ServingStatus.SERVICE_UNKNOWN) callback({ code: status.NOT_FOUND, details: "unknown service" });
      else callback(null, { status: value });
    },
    // Send the status only once. The stream then stays open until the client cancels it.
    watch(call) {
      call.write({ status: statusOf(call.request.service) });
      call.on("cancelled", () => call.end());
    },
  });
}
