/** The settings that a container's servers have only in memory. A fork or a snapshot takes them along. */

export interface CarriedSetting {
  readonly value: unknown;
  /** Whether a client has caused it, so that a new server would not have it. */
  readonly isChange: boolean;
}

/** Returns plain data that the server does not modify afterwards, or undefined if there is nothing to keep. */
export type DescribeSetting = () => CarriedSetting | undefined;

export class ServerSettings {
  /** The origin's settings that no server has asked for yet. */
  private readonly inherited: Map<string, CarriedSetting>;
  private readonly kept = new Map<string, DescribeSetting>();

  constructor(inherited?: ReadonlyMap<string, CarriedSetting>) {
    this.inherited = new Map(inherited);
  }

  /** Only the first server that asks gets the setting. A later one has really been started anew. */
  take(key: string): unknown {
    const setting = this.inherited.get(key);
    this.inherited.delete(key);
    return setting?.value;
  }

  /** Returns the function to call when the server ends. */
  keep(key: string, describe: DescribeSetting): () => void {
    this.kept.set(key, describe);
    return () => {
      if (this.kept.get(key) === describe) this.kept.delete(key);
    };
  }

  capture(): ReadonlyMap<string, CarriedSetting> | undefined {
    const settings = new Map(this.inherited);
    for (const [key, describe] of this.kept) {
      const setting = describe();
      if (setting) settings.set(key, setting);
    }
    return settings.size > 0 ? settings : undefined;
  }
}
