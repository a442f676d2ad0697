/**
 * The text of the specification page for the token lock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { fencedLeasePage } from "./fenced-lease.page.ts"

const { lanes: _, state: { value: _value, ...state } = {}, ...shared } = fencedLeasePage

/** The page of the token lock, which has the server, and so the narration, of the fenced lease. */
export const tokenLockPage: ProtocolPage = {
  ...shared,
  state,
  keywords: ["tokenLock", "withLock"],
  purpose:
    "The token lock gives your application a fencing token, with which your own database can reject a stale holder.",
  idea:
    "The server grants a lease with a higher token each time. The holder sends that token with every read and write. A client's *term* is the time for which it trusts its lease.",
  surprise: "The lock alone protects nothing against a pause. Your resource must check the token.",
  promises:
    "Each grant has a higher token than all earlier ones. Holders overlap only if one is paused, and then their tokens differ.",
  assumes:
    "The server keeps its log, and the lease's margin covers clock drift. Your resource persists the highest token that it has seen, and rejects lower ones.",
  doesNotPromise: "A lease cannot be extended, and a client can starve.",
  costs: "2 messages to acquire the lock, and 2 to release it.",
  good: {
    configuration: "slow-2",
    title: "A run without failures: the second holder gets a higher token",
    reaches: (s) => s.state.c2.token === 2,
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    tokensDiffer: "overlapping holders have different tokens",
    tokensIncrease: "tokens increase",
    noDeadlock: "no client waits forever",
    requestsEnd: "every request and every lease eventually ends",
  },
  configurations: {
    "sabotage-stale-grant": {
      story: {
        id: "stale-grant",
        title: "A delayed grant gives the lock to two clients",
        why:
          "A client gives up and requests the lock again. It then receives its first grant, whose lease expires too soon.",
        end: "Both clients believe that they hold the lock.",
        rule: "Number the requests, and accept only the grant of the latest one.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: { "lock/fenced-lease": "the same server, with a resource that checks the tokens" },
}
