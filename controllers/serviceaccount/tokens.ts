import type { ApiObject } from "../../api/kinds/object.js";
import type { Secret, ServiceAccount } from "../../api/kinds/schema/api/core.v1.js";
import { SECRETS, SERVICE_ACCOUNTS } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { belongsTo, isTokenSecret, needsUpdate, serviceAccountNameOf, withoutSecret, withTokenData } from "./plan.js";

const BY_ACCOUNT = "tokens by account";

export interface TokenControllerOptions {
  /** PEM of the cluster's CA. */
  readonly caCert: string;
  /** Issues the token to store in a ServiceAccount's Secret. */
  readonly issueToken: (account: ServiceAccount, secret: Secret) => string;
}

/**
 * Fills Secrets of type kubernetes.io/service-account-token, and deletes those whose account is gone. Source:
 * pkg/controller/serviceaccount/tokens_controller.go.
 */
export const createTokenController = ({ caCert, issueToken }: TokenControllerOptions): Controller => ({
  name: "service-account-token-controller",
  start(ctx: ControllerContext): RunningController {
    const client = ctx.client.as("system:kube-controller-manager", "kube-controller-manager");
    const secrets = client.resource(SECRETS);
    const accounts = client.resource(SERVICE_ACCOUNTS);
    const [secretInformer, accountInformer]: Informer[] = [
      ctx.informers.informer(SECRETS),
      ctx.informers.informer(SERVICE_ACCOUNTS),
    ];

    secretInformer.addIndex(BY_ACCOUNT, (secret) =>
      isTokenSecret(secret) ? [`${secret.metadata.namespace}/${serviceAccountNameOf(secret)}`] : [],
    );
    /** Fills in the token data of a Secret, or deletes the Secret if its ServiceAccount is gone. */

    async function syncTokenSecret(secret: Secret): Promise<void> {
      const { namespace = "", name = "", uid, resourceVersion } = secret.metadata;
      const account = accountInformer.get(namespace, serviceAccountNameOf(secret));
      if (!account || !belongsTo(secret, account)) return secrets.delete(namespace, name, { preconditions: { uid } });
      if (!needsUpdate(secret, caCert)) return;
      const issuedToken = issueToken(account, secret);
      // Skip the write if the Secret has changed since it was read. That change has already queued another reconcile.
      await secrets.modify(namespace, name, (current) =>
        current.metadata.resourceVersion === resourceVersion
          ? withTokenData(current, account, caCert, issuedToken)
          : undefined,
      );
    }

    /** Removes a deleted Secret from a ServiceAccount's list, unless a Secret with that name was created again. */
    async function removeSecretReference(namespace: string, secretName: string, accountName: string): Promise<void> {
      if (secretInformer.get(namespace, secretName)) return;
      await accounts.modify(namespace, accountName, (current) => withoutSecret(current, secretName));
    }

    /**
     * Keys are `namespace/secret`, or `namespace/secret/account` to remove a deleted Secret from its ServiceAccount.
     */
    async function reconcile(key: string): Promise<void> {
      const [namespace, name, account] = key.split("/") as [string, string, string?];
      const secret = secretInformer.get(namespace, name);
      try {
        if (account !== undefined) await removeSecretReference(namespace, name, account);
        else if (secret && isTokenSecret(secret)) await syncTokenSecret(secret);
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
    }

    const queue = createWorkQueue(ctx, { name: "serviceaccount-tokens", workers: 5, reconcile });
    const keyOf = ({ metadata: { namespace, name } }: ApiObject): string => `${namespace}/${name}`;
    const enqueue = (secret: Secret): void => {
      if (isTokenSecret(secret)) queue.add(keyOf(secret));
    };
    const cleanups = [
      secretInformer.handle({
        add: enqueue,
        update: enqueue,
        delete(secret) {
          if (!isTokenSecret(secret)) return;
          const account = accountInformer.get(secret.metadata.namespace ?? "", serviceAccountNameOf(secret));
          if (!account || !belongsTo(secret, account)) return;
          const isListedInAccount = withoutSecret(account, secret.metadata.name) !== undefined;
          if (isListedInAccount) queue.add(`${keyOf(secret)}/${account.metadata.name}`);
        },
      }),
      accountInformer.handle({
        delete(account) {
          for (const secret of secretInformer.byIndex(BY_ACCOUNT, keyOf(account))) queue.add(keyOf(secret));
        },
      }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
});
