/**
 * The gRPC code and text of a driver's error. Source: google.golang.org/grpc/status, external-resizer pkg/util/util.go.
 */

export type GrpcCode =
  | "Canceled"
  | "InvalidArgument"
  | "DeadlineExceeded"
  | "NotFound"
  | "ResourceExhausted"
  | "FailedPrecondition"
  | "Aborted"
  | "OutOfRange"
  | "Internal"
  | "Unavailable";

/** After an error with one of these gRPC codes, the driver may still be working on the operation. */
const UNCERTAIN: ReadonlySet<GrpcCode> = new Set<GrpcCode>([
  "Canceled",
  "DeadlineExceeded",
  "Unavailable",
  "ResourceExhausted",
  "Aborted",
]);
const INFEASIBLE: ReadonlySet<GrpcCode> = new Set<GrpcCode>(["InvalidArgument", "OutOfRange", "NotFound"]);

/** A failed call of a driver, with a message in gRPC's format. */
export class DriverError extends Error {
  constructor(
    readonly code: GrpcCode,
    /** The driver's error message. */
    readonly description: string,
  ) {
    super(`rpc error: code = ${code} desc = ${description}`);
  }
  /** Whether the operation has definitely ended. False for errors that do not come from a driver. */
  static isFinal = (error: unknown): boolean => error instanceof DriverError && !UNCERTAIN.has(error.code);
  /** Whether the same request will never succeed. */
  static isInfeasible = (error: unknown): boolean => error instanceof DriverError && INFEASIBLE.has(error.code);
}
