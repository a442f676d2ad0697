/**
 * The text of the specification page for the queue lock.
 *
 * @module
 */
import type { ProtocolPage, StepDetails } from "../../suite-definition/protocol-page.ts"
import { isChanged, isSent, onlyIf } from "../step-effects.ts"
import { clientStyle } from "./shared-lock-style.ts"

const ENSEMBLE = "ensemble"

/** A client that has left the queue ignores the response to its last request. */
const isAwaited = ({ before, process }: StepDetails): boolean => before.phase[process] !== "releasing"

/** The page of the queue lock. */
export const queueLockPage: ProtocolPage = {
  group: "lock",
  keywords: ["ZooKeeper", "Curator", "ephemeral node", "herd effect"],
  usedIn: "ZooKeeper's lock recipe, and Apache Curator's `InterProcessMutex`.",
  purpose: "ZooKeeper's lock recipe is a fair distributed lock: clients acquire it in FIFO order.",
  idea:
    "Each client creates an ephemeral sequential node, and the lowest number holds the lock. The node is deleted when the client's session ends.",
  surprise: "A client that loses a response can join the queue twice, and wait for itself.",
  promises:
    "Only the head of the queue holds the lock. When it leaves, the next client takes over, and no other client is notified.",
  assumes:
    "A session expires only if its client is down. In practice a slow client can also lose its session, and then two clients can hold the lock.",
  doesNotPromise: "Mutual exclusion does not hold if a live client's session expires.",
  costs: "4 messages to acquire the lock, and 2 to release it. A client that must wait needs 5 more.",
  good: {
    configuration: "ask-twice-2",
    title: "A run without contention",
    reaches: (s) => s.phase.c1 === "holding",
  },
  look: (s, process) =>
    process === ENSEMBLE
      ? "free"
      : clientStyle(s, process),
  looks: { waits: "waits for its turn", done: "holds the lock" },
  lanes: ([ensemble = "", first = "", ...others]) => [first, ensemble, ...others],
  state: {
    lock: (s, process) => process === ENSEMBLE ? "–" : s.phase[process],
    queue: (s, process) =>
      process === ENSEMBLE
        ? s.state.ensemble.nodes.map(({ number, session }: any) => `${number}: ${session}`)
        : s.state[process].number === null
        ? "–"
        : `is ${s.state[process].number}`,
  },
  labels: {
    GetChildren: "GetChildren",
    Children: "Children",
    Exists: "Watch",
    Present: "Watching",
    NodeDeleted: "Gone",
  },
  words: {
    start: "The queue is empty.",
    acquire: ({ process }) => `${process} requests the lock.`,
    release: ({ process }) => `${process} releases the lock.`,
    leave: ({ process }) => `${process} gives up waiting.`,
    Create: onlyIf(
      (step) => isChanged(step, "created"),
      ({ after, from }) => `${from} gets number ${after.state.ensemble.created}.`,
    ),
    Created: onlyIf(
      isAwaited,
      ({ message, process }) => `${process} has number ${message.number}, and lists the queue.`,
    ),
    GetChildren: ({ from }) => `The ensemble sends the queue to ${from}.`,
    Children: ({ after, process }) => {
      if (after.phase[process] === "holding") return `${process} is first. It holds the lock.`
      if (after.phase[process] === "releasing") return `${process} has already given up.`
      const watched = after.channels[`${process} → ${ENSEMBLE}`].at(-1)?.number
      return watched === undefined
        ? `${process} does not find its node.`
        : `${process} is not first, and watches ${watched}.`
    },
    Exists: ({ from, message }) => `${from} will be notified when ${message.number} is deleted.`,
    Present: onlyIf(isAwaited, ({ process }) => `${process} waits.`),
    Absent: onlyIf(isAwaited, ({ process }) => `That node is gone. ${process} lists the queue again.`),
    NodeDeleted: ({ process }) => `${process} learns that its predecessor is deleted.`,
    Delete: ({ message }) => `Number ${message.number} leaves the queue.`,
    CloseSession: ({ from }) => `The ensemble closes the session of ${from}.`,
    Deleted: ({ process }) => `${process} is done.`,
    Expired: ({ process }) => `${process} learns that its session has expired.`,
    timeout: onlyIf(isChanged, ({ timer }) => `The ensemble expires the session of ${timer}.`),
    stop: ({ process }) => `${process} crashes permanently.`,
    disconnect: ({ args }) => `The connection of ${args["ends"].find((end: string) => end !== ENSEMBLE)} breaks.`,
    closed: (step) => {
      const { from } = step.args["end"]
      if (from === ENSEMBLE) return "The ensemble notices."
      const retries = isSent({ ...step, process: from }, "Create", "GetChildren", "Exists", "Delete")
      return `${from} notices${retries ? ", and retries" : ""}.`
    },
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    lowestHolds: "only the head of the queue holds the lock",
    oneNodeEach: "no client is queued twice",
    noHerd: "a deletion notifies at most one client",
    certain: "a client that has lost the lock is notified",
    suspends: "a disconnected client suspends its work",
    noDeadlock: "no client waits forever",
    starvationFree: "every waiting client eventually gets the lock",
    leaverNeverHolds: "a client that has left the queue does not get the lock",
    watchesPredecessor: "a client watches only the node just before its own",
    nobodyStarves: "every waiting client that does not leave eventually gets the lock",
    clientsEnd: "in a terminal state, every live client is idle",
    ensembleEnds: "in a terminal state, no node or watch is left",
  },
  configurations: {
    "answer-lost-no-identifier": {
      story: {
        id: "waits-for-itself",
        title: "A client waits forever for its own node",
        why: "The response to its create request is lost. It retries, and is queued behind itself.",
        end: "c1 has number 2, and waits for number 1, which is its own.",
        rule: "Put a unique identifier in the node's name, and look for it before retrying.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "expired-too-early": {
      story: {
        id: "session-ends",
        title: "A session expiry leaves two lock holders",
        why: "The client is only slow, but its session expires, and it has not been notified yet.",
        end: "Both clients believe that they hold the lock.",
        helps:
          "Pass the sequence number to the resource as a [fencing token](lock/fenced-lease), so that it rejects the lower one.",
        troubles: ["Two clients hold the lock", "A paused process acts on stale state"],
      },
    },
    "sabotage-herd": {
      story: {
        id: "herd",
        title: "Herd effect: one release wakes every waiting client",
        why:
          "All waiting clients watch the head of the queue. When it leaves, they all query the ensemble concurrently.",
        end: "When c1 releases the lock, both c2 and c3 are notified.",
        rule: "Watch only the immediate predecessor.",
        troubles: ["Thundering herd or retry storm"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "safe even if two clients hold the lock",
    "lock/leader-election": "solves the same problem with a single record",
  },
}
