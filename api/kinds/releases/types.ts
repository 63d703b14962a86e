/** Names of fields by the definition name of their struct: `{ "io.k8s.api.core.v1.PodSpec": ["hostnameOverride"] }`. */
export type FieldNames = Readonly<Record<string, readonly string[]>>;

/** How a version of Kubernetes differs from the newest one, which the kinds describe. */
export interface ReleaseFacts {
  readonly gitVersion: string;
  readonly goVersion: string;
  /** Resources that this version does not serve, such as `resource.k8s.io/v1/deviceclasses`. */
  readonly missingResources: readonly string[];
  /** Fields that do not exist in this version. */
  readonly unknownFields: FieldNames;
  /** Fields whose feature gates are off in this version. The server drops them silently. */
  readonly disabledFields: FieldNames;
  /** Prefixes of the warnings that this version does not emit. */
  readonly missingWarnings: readonly string[];
  /** Feature gates that are on in the newest version, and off or missing in this one. */
  readonly disabledGates: readonly string[];
}
