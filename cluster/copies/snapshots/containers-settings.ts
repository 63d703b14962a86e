/** The settings that servers keep in a snapshot's `containers.bin`. The rules of `containers-processes.ts` apply. */
import type { StoredUser } from "./containers-processes.js";

type StoredValues = Map<string, string>;
type StoredAddress = { address: string; port: number };

interface StoredServerReport {
  ignored?: string[];
  opensPorts?: RegExp;
  responds?: RegExp;
  maySpeakH2c?: boolean;
  unservedPorts?: number[];
  reads?: string[];
}

export interface StoredNginxDirective {
  name: string;
  args: string[];
  block?: StoredNginxDirective[];
  sourceLocation: string;
  endLocation?: string;
}

export interface StoredHttpdDirective {
  name: string;
  spelling: string;
  args: string[];
  line: number;
  section?: StoredHttpdDirective;
  virtualHost?: StoredHttpdDirective;
  isSkipped: boolean;
}

/** By server. The other settings are texts, and maps from a server's own names to scalars. */
export interface StoredSettings {
  httpd: {
    listeners: { port: number; hosts: string[]; identity?: Record<"cert" | "key", string | Uint8Array> }[];
    directives: StoredHttpdDirective[];
    unsimulated: Set<StoredHttpdDirective>;
    modules: string[];
    worker?: StoredUser;
    report: StoredServerReport;
  };
  mongod: {
    port: number;
    hosts: string[];
    set?: string;
    folder: string;
    applied?: StoredValues;
    unsimulated?: string[];
  };
  mysqld: { settings: StoredValues; hosts: string[] };
  mysqlReplica: { isIoRunning: boolean; isSqlRunning: boolean };
  nginx: {
    loaded: {
      config: StoredNginxDirective[];
      isComplete: boolean;
      report: StoredServerReport;
      pems: Map<string, Uint8Array>;
      upstreams: Map<string, { servers: StoredAddress[]; backups?: StoredAddress[]; nextIndex: number }>;
      worker: StoredUser;
    };
    hasReloaded: boolean;
  };
  redis: {
    values: StoredValues;
    explicitNames: string[];
    paths: string[];
    lists?: string[][];
    readsStandardInput: boolean;
  };
}
