import type { CommandGroup, RedisCall, RedisHandler } from "../command.js";
import { compilePattern } from "../pattern.js";
import { AggregateReply, type RedisReply } from "../protocol.js";
import type { RedisSession } from "../session.js";

const pushReply = (...items: RedisReply[]): RedisReply => new AggregateReply("push", items);

/**
 * Creates the handler for a subscribe or unsubscribe command. Each channel gets its own reply. The handler returns the
 * last reply, and sends the earlier ones directly.
 */
const subscriptionCommand =
  (replyType: string, list: "channels" | "patterns", action: "add" | "delete"): RedisHandler =>
  ({ session }, ...names) => {
    // Unsubscribing without names removes all subscriptions.
    const targets = names.length > 0 ? names : [...session[list]];
    const replies = targets.map((name): RedisReply => {
      if (action === "add") session[list].add(name);
      else session[list].delete(name);
      return pushReply(replyType, name, session.channels.size + session.patterns.size);
    });
    if (replies.length === 0) return pushReply(replyType, null, session.channels.size + session.patterns.size);
    for (const reply of replies.slice(0, -1)) session.reply(reply);
    return replies.at(-1);
  };

function publish({ server }: RedisCall, channel: string, message: string): number {
  let receivers = 0;
  const send = (session: RedisSession, ...words: string[]): void => {
    session.reply(pushReply(...words));
    receivers++;
  };
  for (const session of server.sessions) {
    if (session.channels.has(channel)) send(session, "message", channel, message);
    for (const pattern of session.patterns)
      if (compilePattern(pattern)(channel)) send(session, "pmessage", pattern, channel, message);
  }
  return receivers;
}

export const PUBSUB: CommandGroup = {
  reads: {
    "PSUBSCRIBE pattern ...": subscriptionCommand("psubscribe", "patterns", "add"),
    "PUBLISH channel message": (call, channel, message) => {
      const { server, session } = call;
      // A master forwards the message to its replicas, so that their subscribers receive it too.
      server.recordChange(session.db, ["PUBLISH", channel, message]);
      return publish(call, channel, message);
    },
    "PUNSUBSCRIBE ...": subscriptionCommand("punsubscribe", "patterns", "delete"),
    "SUBSCRIBE channel ...": subscriptionCommand("subscribe", "channels", "add"),
    "UNSUBSCRIBE ...": subscriptionCommand("unsubscribe", "channels", "delete"),
  },
};
