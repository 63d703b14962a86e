export interface IngressSettings {
  /** The port for HTTP; 0: any free port. */
  readonly port: number;
  /** The port for HTTPS, with the certificates that Ingresses name. Absent: no HTTPS. */
  readonly tlsPort?: number;
}

export type IngressPorts = Required<Pick<IngressSettings, "port">> & Pick<IngressSettings, "tlsPort">;
