/** Declines `Upgrade: h2c`, which Java's default client offers with every request. */
import { IncomingMessage } from "node:http";

/**
 * The `IncomingMessage` option for a server with an `upgrade` listener. Node would give such a request to that listener,
 * without its body. Newer versions have `shouldUpgradeCallback` for this, but Node 20 asks only the request.
 */
export class H2cDecliningRequest extends IncomingMessage {
  declare private offersUpgrade: boolean;

  get upgrade(): boolean {
    return this.offersUpgrade && this.headers.upgrade?.toLowerCase() !== "h2c";
  }

  set upgrade(value: boolean) {
    this.offersUpgrade = value;
  }
}
