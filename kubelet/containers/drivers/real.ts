import type { Pod } from "../../../client/api.js";
import type { ContainerConfig, RunningContainer, ShutdownTerms } from "../../../containers/contract/index.js";
import type { FirstStart } from "../../pod/first-start.js";
import type { CompletedInit, RealContainer, RealRun, RealRuntime } from "../../pod/real-runtime.js";
import type { ContainerRecord } from "../../pod/records.js";
import { realStartErrorMessage } from "../../pod/runtime-errors.js";
import { listCompletedInits } from "./completed-inits.js";
import type { DriverTarget } from "./driver.js";
import { ProcessDriver } from "./process.js";

export const describeRealRun = (runtime: RealRuntime, pod: Pod, { spec, restore }: ContainerRecord): RealRun => ({
  ignoredFields: runtime.listIgnoredFields(pod, spec),
  isPrivileged: spec.securityContext?.privileged === true,
  sysctls: runtime.sysctlsOf(pod),
  wasReady: restore?.isWaiting === true && restore.attempts?.wasReady === true,
});

/** Runs a container's real image. */
export class RealDriver extends ProcessDriver {
  readonly hasRealProcess = true;
  realContainer: RealContainer | undefined;

  constructor(
    target: DriverTarget,
    private readonly runtime: RealRuntime,
    private readonly realRun: RealRun,
  ) {
    super(target);
  }

  override start(): RunningContainer {
    const container = super.start();
    // A fault may have frozen the container while it waited for its turn to resume.
    if (this.isFrozen) void container.setFrozen(true);
    return container;
  }

  protected create(config: ContainerConfig): RunningContainer {
    const { host, podRecord, record, realRun } = this;
    this.realContainer = this.runtime.start({
      pod: host.helper.podOf(podRecord),
      spec: this.inputs.spec,
      restartCount: record.restartCount,
      config: { ...this.observe(config, realRun.wasReady), onLaunched: (error) => this.onLaunched(error) },
      isInit: record.role === "init",
      completedInits: this.describeCompletedInits(),
      onImageRemoved: () => host.onChange(podRecord),
      onLargeSharedMemory: () => (realRun.hasLargeSharedMemory = true),
    });
    return this.realContainer;
  }

  private describeCompletedInits(): CompletedInit[] {
    const { host, podRecord, record } = this;
    const { helper } = host;
    return listCompletedInits(podRecord, record).map(({ container, ...init }) => ({
      ...init,
      describe: () => ({
        ...helper.launchConfigOf(podRecord, container, {
          spec: init.spec,
          snapshot: helper.takeSnapshot(helper.podOf(podRecord), container),
        }),
        pod: `${podRecord.namespace}/${podRecord.name}`,
        name: init.spec.name,
        // After a failure, the image may have been pulled again.
        imageId: record.restore?.attempts?.failures ? undefined : container.image?.id,
        startedAt: host.clock.now(),
      }),
    }));
  }

  protected override onLaunched(error: string | undefined): void {
    if (this.hasExited) return;
    // Initial delays count from the start of the process, not from that of its sandbox.
    this.record.runningSince = this.host.clock.now();
    this.realRun.user = this.realContainer?.user;
    this.podRecord.needsStatusWrite = true;
    super.onLaunched(error && realStartErrorMessage(error));
  }

  /** An entry point may open ports that it does not need, so only the declared ones count, or else any one. */
  protected countOpenPorts(): number {
    const open = this.realContainer?.listSockets() ?? [];
    const declared = this.inputs.spec.ports?.filter(({ containerPort }) =>
      open.some(({ port }) => port === containerPort),
    );
    return declared?.length ?? Math.min(open.length, 1);
  }

  powerOff(): void {
    this.realContainer?.powerOff();
  }

  override findFirstStart(): FirstStart | undefined {
    return super.findFirstStart(this.realContainer?.hasData);
  }

  /** Leaves the container to its runtime. Its log stays open, and its exit is not recorded. */
  override shutDown(describeTerms: (running: RunningContainer) => ShutdownTerms): void {
    const terms = this.realContainer && describeTerms(this.realContainer);
    this.apply({ type: "exit" });
    if (terms) this.realContainer?.handOver(terms);
    void this.whenExited().then(() => this.state.run?.log.end());
  }
}
