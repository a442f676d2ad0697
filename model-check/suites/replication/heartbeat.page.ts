/**
 * The specification page of heartbeats.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const WATCHER = "watcher"

/** The summary and failure scenarios of heartbeats. */
export const heartbeatPage: ProtocolPage = {
  group: "replication",
  keywords: ["failure detector", "timeout", "keepalive"],
  usedIn: "Raft and Viewstamped Replication detect a failed leader this way, and Kubernetes a failed node.",
  purpose:
    "A heartbeat failure detector lets one process detect that another has crashed, so that a replacement can take over.",
  idea:
    "Each server sends a heartbeat once per period. The monitor suspects a server when no heartbeat has arrived for a timeout, which must cover the period, the message delay and the clock drift.",
  surprise: "A paused server is suspected, then resumes as if nothing had happened.",
  promises:
    "A stopped server is eventually suspected (completeness), and trusted again if it restarts. While the timing assumptions hold, no running server is suspected (accuracy).",
  assumes: "Message delay and clock drift have known bounds, and no process pauses.",
  doesNotPromise:
    "A suspected server may be alive, because real networks occasionally exceed any delay bound. Failover must be safe under wrong suspicions.",
  costs: "Each server sends one message per period. A shorter timeout gives faster failover and more wrong suspicions.",
  good: {
    configuration: "stops",
    title: "A server stops and is suspected",
    reaches: ({ status, suspected }) => status.s1 === "stopped" && suspected.watcher.includes("s1"),
  },
  look: (s, process) => process === WATCHER || !s.suspected.watcher.includes(process) ? "free" : "undone",
  looks: { undone: "suspected" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    suspects: (s, process) => process === WATCHER ? s.suspected.watcher.join(", ") || "none" : "–",
  },
  words: {
    start: "Each server sends its first heartbeat.",
    Heartbeat: ({ before, from }) =>
      before.suspected.watcher.includes(from)
        ? `The watcher trusts ${from} again.`
        : `The watcher receives a heartbeat from ${from}.`,
    timeout: ({ process, timer }) =>
      process === WATCHER ? `The watcher suspects ${timer}.` : `${process} sends a heartbeat.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} pauses.`,
    resume: ({ process }) => `${process} resumes.`,
  },
  claims: {
    complete: "a stopped server is eventually suspected",
    trustsAgain: "a running server is eventually trusted again",
    accurate: "no running server is suspected",
  },
  configurations: {
    paused: {
      story: {
        id: "asleep",
        title: "A paused server is wrongly suspected",
        why: "A long garbage collection is enough. The monitor cannot distinguish it from a crash.",
        end: "s1 is suspected, and will resume without knowing it.",
        helps:
          "No timeout prevents this. Have the resource reject a deposed leader, for example with a [fencing token](lock/fenced-lease).",
        troubles: [
          "Split brain: two leaders",
          "A paused process acts on stale state",
          "A live server is suspected",
        ],
      },
    },
    "too-short": {
      story: {
        id: "too-short",
        title: "A heartbeat arrives just after the timeout",
        why: "The heartbeat was sent on time, but the timeout does not cover the maximum message delay.",
        end: "s1 is running, but is suspected.",
        rule: "The timeout must exceed the period plus the variation in message delay.",
        troubles: ["A live server is suspected"],
      },
    },
  },
  next: {
    "replication/primary-backup": "failover that is safe under wrong suspicions",
    "lock/fenced-lease": "protects a resource from a server that resumes after a pause",
  },
}
