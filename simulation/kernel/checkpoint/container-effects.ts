/** What a container's command and hooks have done so far. That decides whether a copy may simply run them again. */

export interface SavedEffects {
  hasRunScript: boolean;
  /** Whether they have changed a volume or opened a connection. */
  hasEffects: boolean;
  /** This includes the container's own files. */
  hasChangedFiles: boolean;
}

export class ContainerEffects {
  private effects: SavedEffects = { hasRunScript: false, hasEffects: false, hasChangedFiles: false };

  recordScript(): void {
    this.effects.hasRunScript = true;
  }

  recordFileChange(isInVolume: boolean): void {
    this.effects.hasChangedFiles = true;
    this.effects.hasEffects ||= isInVolume;
  }

  recordConnection(): void {
    this.effects.hasEffects = true;
  }

  save(): SavedEffects {
    return { ...this.effects };
  }

  restore(saved: SavedEffects): void {
    this.effects = { ...saved };
  }
}
