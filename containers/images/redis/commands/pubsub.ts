import { wildcard } from "../../../shell/wildcard.js";
import type { CommandGroup, RedisCall, RedisHandler } from "../command.js";
import { encode, type RedisReply } from "../protocol.js";

/**
 * Creates the handler for a subscribe or unsubscribe command. Each channel gets its own reply. The handler returns the
 * last reply, and sends the earlier ones directly.
 */
const subscriptionCommand =
  (replyType: string, list: "channels" | "patterns", isSubscribing: boolean): RedisHandler =>
  ({ session }, ...names) => {
    const targets = names.length > 0 ? names : [...session[list]];
    const replies = targets.map((name): RedisReply => {
      if (isSubscribing) session[list].add(name);
      else session[list].delete(name);
      return [replyType, name, session.channels.size + session.patterns.size];
    });
    if (replies.length === 0) return [replyType, null, session.channels.size + session.patterns.size];
    for (const reply of replies.slice(0, -1)) session.send(encode(reply));
    return replies.at(-1);
  };

function publish({ server }: RedisCall, channel: string, message: string): number {
  let receivers = 0;
  const send = (session: { send(text: string): void }, ...words: string[]): void => {
    session.send(encode(words));
    receivers++;
  };
  for (const session of server.sessions) {
    if (session.channels.has(channel)) send(session, "message", channel, message);
    for (const pattern of session.patterns)
      if (wildcard(pattern)(channel)) send(session, "pmessage", pattern, channel, message);
  }
  return receivers;
}

export const PUBSUB: CommandGroup = {
  reads: {
    "PSUBSCRIBE pattern ...": subscriptionCommand("psubscribe", "patterns", true),
    "PUBLISH channel message": (call, channel, message) => {
      // A master forwards the message to its replicas, so that their subscribers receive it too.
      if (!call.server.link.master)
        call.server.replicas.propagate(
          call.server.stream.encodeCommand(call.session.db, ["PUBLISH", channel, message]),
        );
      return publish(call, channel, message);
    },
    "PUNSUBSCRIBE ...": subscriptionCommand("punsubscribe", "patterns", false),
    "SUBSCRIBE channel ...": subscriptionCommand("subscribe", "channels", true),
    "UNSUBSCRIBE ...": subscriptionCommand("unsubscribe", "channels", false),
  },
};
