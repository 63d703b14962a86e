import { type ControlPlane, startComponents, startClusterDns } from "../control-plane.js";
import { isSkipping } from "../time/skipping/clock.js";
import { startSkipping } from "../time/skipping/index.js";
import type { ShutdownStack } from "../shutdown-stack.js";

interface StartComponentsOptions {
  /** Called before each step. */
  readonly progress?: (step: string) => void;
  /** Starts the controllers and the kubelets in its own way. */
  readonly start?: ((plane: ControlPlane) => void) | undefined;
}

/** Starts the controllers and the kubelets, then DNS at this port (0: any free port). */
export async function startComponentsAndDns(plane: ControlPlane, dnsPort: number | false, shutdown: ShutdownStack, options: StartComponentsOptions = {}): Promise<void> {
  const { progress = () => {}, start = startComponents } = options;
  const { common, clock, store, context, onMoved } = plane;
  if (isSkipping(clock)) {
    const skipping = startSkipping({
      clock,
      activity: context.activity,
      store,
      keep: onMoved,
      onError: (error) => common.log.error({ error: String(error) }, "where the clock stands was not written down"),
    });
    shutdown.add(() => skipping.stop());
  }
  if (common.runs("external-addresses")) progress("Starting the controllers and the kubelets");
  shutdown.add(() => plane.componentShutdown?.unwind());
  start(plane);
  if (dnsPort === false) return;
  progress("Starting DNS");
  await startClusterDns(plane, dnsPort, shutdown);
}
