/**
 * A container has at least this time after its stop signal, even if its preStop hook has used up the grace period.
 * Source: pkg/kubelet/kuberuntime minimumGracePeriodInSeconds.
 */
export const MIN_GRACE_MS = 2000;
