import { status } from "../../api/grpc/server.js";
import { publicMessage } from "../../api/machinery/engine-errors.js";
import { CompactedError, FutureRevisionError } from "../store.js";

/** An error for the client. Source of the texts: etcd api/v3rpc/rpctypes/error.go. */
export class EtcdError extends Error {
  constructor(
    readonly code: number,
    readonly details: string,
  ) {
    super(details);
  }
}

const invalid = (details: string): EtcdError => new EtcdError(status.INVALID_ARGUMENT, details);

export const emptyKeyError = (): EtcdError => invalid("etcdserver: key is not provided");
export const keyNotFound = (): EtcdError => invalid("etcdserver: key not found");
export const duplicateKeyError = (): EtcdError => invalid("etcdserver: duplicate key given in txn request");
export const tooManyOperations = (): EtcdError => invalid("etcdserver: too many operations in txn request");
export const leaseNotFound = (): EtcdError => new EtcdError(status.NOT_FOUND, "etcdserver: requested lease not found");
export const compactedError = (): EtcdError =>
  new EtcdError(status.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
const futureRevision = (): EtcdError =>
  new EtcdError(status.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");

/** An error specific to mockube, since etcd accepts any bytes as a key. */
export const invalidUtf8KeyError = (): EtcdError => invalid("mockube: a key must be text in UTF-8");
export const invalidValueError = (key: string, why: string): EtcdError =>
  invalid(`mockube: ${key} cannot hold this value: ${why}`);
export const leasesUnsupportedError = (): EtcdError =>
  new EtcdError(status.UNIMPLEMENTED, "mockube: ignore_value and ignore_lease require leases, which are not supported");

export function asEtcdError(error: unknown): EtcdError {
  if (error instanceof EtcdError) return error;
  if (error instanceof CompactedError) return compactedError();
  if (error instanceof FutureRevisionError) return futureRevision();
  return new EtcdError(status.UNKNOWN, publicMessage(error));
}
