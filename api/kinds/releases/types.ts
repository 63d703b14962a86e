/** Names of fields by the definition name of their struct: `{ "io.k8s.api.core.v1.PodSpec": ["hostnameOverride"] }`. */
export type FieldNames = Readonly<Record<string, readonly string[]>>;

/** How a version of Kubernetes differs from the newest one, which the kinds describe. */
export interface ReleaseFacts {
  readonly gitVersion: string;
  readonly goVersion: string;
  /** Resources that it does not serve: `resource.k8s.io/v1/deviceclasses`. */
  readonly missingResources: readonly string[];
  /** Fields that its types do not have. */
  readonly unknownFields: FieldNames;
  /** Fields that its types have, but whose feature gates are off. The server drops them silently. */
  readonly disabledFields: FieldNames;
  /** The beginnings of warnings that it does not give. */
  readonly missingWarnings: readonly string[];
  /** Feature gates that are on in the newest version, and off or missing in this one. */
  readonly disabledGates: readonly string[];
}
