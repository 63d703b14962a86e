/** The local ports that serve Ingresses. */
export interface IngressSettings {
  /** The HTTP port. 0 picks a free port. */
  readonly port: number;
  /** The HTTPS port, which uses the TLS Secrets of the Ingresses. Default: no HTTPS. */
  readonly tlsPort?: number;
}

/** The ports that were actually opened. */
export type IngressPorts = Required<Pick<IngressSettings, "port">> & Pick<IngressSettings, "tlsPort">;
