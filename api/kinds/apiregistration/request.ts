/** A request to the server behind an aggregated API. */
export interface AggregatedApiRequest {
  readonly group: string;
  readonly version: string;
  /** The path after the version. */
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  /** The resource description that client-go includes in errors, such as `pods.custom.metrics.k8s.io *`. */
  readonly resourceDescription: string;
}
