/** The metrics of an API server, with the names that Prometheus' dashboards and alerts for kube-apiserver use. */
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { formatMetrics, Histogram, type MetricFamily } from "../../api/kinds/prometheus.js";
import type { Store } from "../../storage/store.js";
import type { RequestAuthorizer } from "../auth/attributes.js";
import type { Authenticator } from "../auth/authenticator.js";
import type { UserInfo } from "../auth/user.js";
import { ApiError } from "../errors.js";
import type { FlowControl } from "../flowcontrol/index.js";
import { TooManyRequests } from "../flowcontrol/level.js";
import { versionInfo } from "../version.js";
import { AdmissionMetrics } from "./admission.js";
import { RequestMetrics } from "./requests.js";
import { collectStateMetrics } from "./state.js";

/** Source: component-base metrics.ExponentialBuckets(0.001, 2, 15). */
const EXPONENTIAL_BUCKETS = Array.from({ length: 15 }, (_, i) => 2 ** i / 1000);
/**
 * The only user names that appear unchanged in metric labels. Source: endpoints/filters/metrics.go compressUsername.
 */
const KNOWN_USERS = new Set(["admin", "client", "kube_proxy", "kubelet", "system:serviceaccount:kube-system:default"]);
const userLabel = (name: string): string => {
  if (KNOWN_USERS.has(name)) return name;
  return name.includes("@") ? "email_id" : "other";
};

/**
 * Only one in this many authentications is timed, because reading the clock takes longer than authenticating. The other
 * requests report the last measured duration.
 */
const SAMPLE_INTERVAL = 32;
type AuthenticationResult = "success" | "failure";

export class ServerMetrics {
  readonly requests: RequestMetrics;
  readonly admission = new AdmissionMetrics();
  private readonly authenticationDurations = {
    success: new Histogram(EXPONENTIAL_BUCKETS),
    failure: new Histogram(EXPONENTIAL_BUCKETS),
  };
  private readonly authenticationAttempts = { success: 0, failure: 0 };
  private readonly requestsByUser = new Map<string, number>();
  private readonly authorizationAttempts = { allowed: 0, denied: 0 };

  constructor(
    private readonly kinds: KindCatalogue,
    private readonly store: Store,
  ) {
    this.requests = new RequestMetrics(kinds);
  }

  /** Wraps an authenticator, and counts the requests that it checks. */
  instrumentAuthenticator(authenticator: Authenticator): Authenticator {
    let requestCount = 0;
    let lastMeasuredSeconds = 0;
    const record = (startTime: number | undefined, user: UserInfo | undefined): UserInfo | undefined => {
      const result: AuthenticationResult = user ? "success" : "failure";
      if (startTime !== undefined) lastMeasuredSeconds = (performance.now() - startTime) / 1000;
      this.authenticationAttempts[result]++;
      this.authenticationDurations[result].observe(lastMeasuredSeconds);
      if (user) {
        const label = userLabel(user.name);
        this.requestsByUser.set(label, (this.requestsByUser.get(label) ?? 0) + 1);
      }
      return user;
    };
    return {
      authenticateToken: authenticator.authenticateToken,
      authenticateRequest(request) {
        const shouldMeasure = requestCount % SAMPLE_INTERVAL === 0;
        requestCount++;
        const startTime = shouldMeasure ? performance.now() : undefined;
        const outcome = authenticator.authenticateRequest(request);
        return outcome instanceof Promise
          ? outcome.then((user) => record(startTime, user))
          : record(startTime, outcome);
      },
    };
  }

  /** Counts authorization decisions, and tracks each authorized request until its response is sent. */
  instrumentAuthorizer(authorize: RequestAuthorizer): RequestAuthorizer {
    return (requestor, apiRequest) => {
      const startTime = performance.now();
      const onAllowed = (user: UserInfo): UserInfo => {
        this.authorizationAttempts.allowed++;
        this.requests.track(apiRequest, startTime);
        return user;
      };
      const onRejected = (error: unknown): never => {
        if (error instanceof TooManyRequests) this.requests.countRejected(apiRequest);
        else if (error instanceof ApiError && error.code === 403) this.authorizationAttempts.denied++;
        throw error;
      };
      try {
        const user = authorize(requestor, apiRequest);
        return user instanceof Promise ? user.then(onAllowed, onRejected) : onAllowed(user);
      } catch (error) {
        return onRejected(error);
      }
    };
  }

  /** Renders the metrics in the Prometheus text format. */
  render(flows: FlowControl): string {
    const { gitVersion, gitCommit, gitTreeState, buildDate, goVersion, compiler, platform, major, minor } = versionInfo(
      this.kinds.release,
    );
    const build = {
      git_version: gitVersion,
      git_commit: gitCommit,
      git_tree_state: gitTreeState,
      build_date: buildDate,
      go_version: goVersion,
    };
    const results = Object.entries(this.authenticationDurations);
    const serverFamilies: readonly MetricFamily[] = [
      {
        name: "kubernetes_build_info",
        help: "[ALPHA] A metric with a constant '1' value labeled by major, minor, git version, git commit, git tree state, build date, Go version, and compiler from which Kubernetes was built, and platform on which it is running.",
        type: "gauge",
        samples: [{ labels: { ...build, compiler, platform, major, minor }, value: 1 }],
      },
      {
        name: "authentication_attempts",
        help: "[ALPHA] Counter of authenticated attempts.",
        type: "counter",
        samples: Object.entries(this.authenticationAttempts).map(([result, value]) => ({ labels: { result }, value })),
      },
      {
        name: "authentication_duration_seconds",
        help: "[ALPHA] Authentication duration in seconds broken out by result.",
        type: "histogram",
        samples: results.map(([result, value]) => ({ labels: { result }, value })),
      },
      {
        name: "authenticated_user_requests",
        help: "[ALPHA] Counter of authenticated requests broken out by username.",
        type: "counter",
        samples: [...this.requestsByUser].map(([username, value]) => ({ labels: { username }, value })),
      },
      {
        name: "authorization_attempts_total",
        help: "[ALPHA] Counter of authorization attempts broken down by result. It can be either 'allowed', 'denied', 'no-opinion' or 'error'.",
        type: "counter",
        samples: Object.entries(this.authorizationAttempts).map(([result, value]) => ({ labels: { result }, value })),
      },
    ];
    return formatMetrics([
      ...serverFamilies,
      ...this.requests.families(),
      ...this.admission.families(),
      ...collectStateMetrics(this.kinds, this.store, flows),
    ]);
  }
}
