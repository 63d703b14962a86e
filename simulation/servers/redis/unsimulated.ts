/** The parts of Redis that mockube lacks. Source: the files in Redis' src/commands, and the modules of Redis 8. */
import { notSimulatedMessage, REAL_SERVER_ADVICE, unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { RedisError, type RedisReply } from "./protocol.js";

const COMMANDS = new Set(
  `ACL BITCOUNT BITFIELD BITFIELD_RO BITOP BITPOS BLMOVE BLMPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN COPY DEBUG DELEX DIGEST DUMP EVAL EVAL_RO EVALSHA \
EVALSHA_RO FAILOVER FCALL FCALL_RO FUNCTION GETBIT HELP HEXPIRE HEXPIREAT HEXPIRETIME HGETDEL HGETEX HPERSIST HPEXPIRE HPEXPIREAT HPEXPIRETIME HPTTL HRANDFIELD \
HSETEX HTTL LATENCY LCS LMPOP LOLWUT LPOS MEMORY MODULE MONITOR MOVE MSETEX OBJECT PFADD PFCOUNT PFMERGE PUBSUB RESET SCRIPT SENTINEL SETBIT SINTERCARD \
SLOWLOG SORT SORT_RO SPUBLISH SSUBSCRIBE SUBSTR SUNSUBSCRIBE SWAPDB SYNC UNWATCH VADD VCARD VDIM VEMB VINFO VREM VSIM WAITAOF WATCH ZDIFF ZDIFFSTORE ZINTER \
ZINTERCARD ZINTERSTORE ZLEXCOUNT ZMPOP ZMSCORE ZRANDMEMBER ZRANGEBYLEX ZRANGESTORE ZREMRANGEBYLEX ZREMRANGEBYRANK ZREVRANGEBYLEX ZSCAN ZUNION ZUNIONSTORE \
HOTKEYS INCREX PFDEBUG PFSELFTEST RESTORE-ASKING TRIMSLOTS VGETATTR VISMEMBER VLINKS VRANDMEMBER VRANGE VSETATTR`.split(
    " ",
  ),
);
/** Matches the prefixes of whole command families: streams, geospatial indexes, arrays and modules. */
const FAMILIES =
  /^(?:X(?:ACK|ADD|AUTOCLAIM|CFGSET|CLAIM|DEL|GROUP|IDMPRECORD|INFO|LEN|NACK|PENDING|RANGE|READ|REVRANGE|SETID|TRIM)|GEO|AR(?:COUNT|DEL|GET|GREP|IN|L[AE]|M[GS]ET|NEXT|OP|RING|S[CE])|(?:BF|CF|CMS|FT|JSON|TDIGEST|TOPK|TS)\.)/;
const LUA_COMMAND = /^(?:EVAL|FCALL|FUNCTION|SCRIPT)/;
const OPTIONS = /^(?:BYLEX|BYSCORE|REV|LIMIT|NOVALUES|WITHSCORE|IFD?EQ|IFD?NE)$/;

/** Whether this upper-case name is a command that real Redis has and mockube lacks. */
export const isRealCommand = (name: string): boolean => COMMANDS.has(name) || FAMILIES.test(name);
export const isRealOption = (name: string): boolean => OPTIONS.test(name);

export const unsimulatedError = (what: string): RedisError => new RedisError(`ERR ${notSimulatedMessage(what)}`);
export const unsimulatedCommandError = (name: string): RedisError =>
  new RedisError(`ERR ${notSimulatedMessage(name)}: ${LUA_COMMAND.test(name) ? "for Lua, " : ""}${REAL_SERVER_ADVICE}`);
export const unknownError = (what: string): RedisError => new RedisError(`ERR ${unsimulatedOrUnknown(what)}`);

export const isUnsimulated = (reply: RedisReply): boolean =>
  reply instanceof RedisError && reply.message.includes(notSimulatedMessage(""));
