/**
 * The specification page of failover.
 *
 * @module
 */
import type { ReplicaView } from "../../../src/replication/index.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { nameOf, narrateInvocation } from "../service-narration.ts"
import { isChanged, isSent, onlyIf, unlessIgnored } from "../step-effects.ts"

const isServer = (process: string): boolean => /^s\d/.test(process)

const leads = (s: any, process: string): boolean =>
  isServer(process) && s.state[process].sessions !== null && s.state[process].view.members[0] === process

const subject = (process: string): string => process === "manager" ? "The manager" : process

const formatMembers = (names: ReadonlyArray<string>): string => names.length === 0 ? "none" : names.join(", ")

const describeView = ({ members, number }: ReplicaView): string => `view ${number}: ${formatMembers(members)}`

/** A Markdown link to a GitHub issue. */
const report = (repository: string, number: number): string =>
  `[${repository}#${number}](https://github.com/${repository}/issues/${number})`

/** The summary and failure scenarios of failover. */
export const failoverPage: ProtocolPage = {
  group: "replication",
  keywords: ["PacificA", "switchover", "high availability", "Redis Sentinel", "Patroni"],
  usedIn:
    "Elasticsearch bases its replication on PacificA. Bugs like the flawed variants below were reported against Redis Sentinel, Patroni, Elasticsearch, RabbitMQ and Valkey.",
  purpose:
    "Automatic failover and manual switchover: a replica replaces the primary without losing an acknowledged write.",
  idea:
    "A *view* is a numbered list of the servers that run the service, its *members*. The first is the *primary*, which executes each request, copies it to the other members, its *replicas*, and responds when all have confirmed. A server confirms nothing from an earlier view than its own.\n\n" +
    "A *manager*, in practice replicated by consensus, keeps the current view. A server that suspects another of having failed asks it for the next view, with itself as the primary and without the suspect. The first server to name the current view wins. In a *switchover*, an operator promotes a replica instead.\n\n" +
    "The new primary sends its replicas its *state*: the data, and each client's last result. Clients then retry, and a request that was already executed only gets that result.",
  surprise:
    "A wrong suspicion costs a copy of the data until the suspect has rejoined, so two servers do not survive one together with a crash.",
  promises:
    "The service is linearizable, and executes each request at most once, even if a server is wrongly suspected. While some member of the latest view stays up with the state, no acknowledged write is lost, and requests complete once the view is stable.",
  assumes:
    "Operations are deterministic, and no process lies. Every process persists its view. A client sends one request at a time, and persists its sequence numbers. The manager restarts after a crash. Channels are FIFO, and deliver a message exactly once if its sender stays up.",
  doesNotPromise:
    "The state is in memory, so the service does not survive the failure of every member that has it. A wrongly suspected server counts as failed until it has rejoined. Requests wait while a failed member is still in the view.",
  costs:
    "With n servers, each request takes 2n messages, reads included. A wrong suspicion costs a view change, as a real failure does.",
  whyItWorks: [
    `**Within a view,** the protocol needs no majority, because every request waits for every member. The primary
    responds only when all its replicas have confirmed ([[allHeld]]), and may not [drop a silent
    one](bug:isolated-primary-answers) until the manager has. So every member with a state has every acknowledged
    request ([[membersHaveAcknowledged]]).`,
    `**In a view change,** the manager gives each view one primary ([[onePrimary]]); a replica that [promotes
    itself](bug:sabotage-self-promoted) would make two. A server that asks to lead must name the current view, or [an
    excluded one could return with old data](bug:stale-primary-wins) ([[isSuccessor]]). A switchover must not [choose
    an empty server](bug:moved-to-empty) ([[leadsWithState]]).`,
    `So the new primary is a member with a state, which it sends to all its replicas ([[primariesSupply]]). By
    induction over the views, no acknowledged request is lost ([[keepsAcknowledged]]).`,
    `A wrongly suspected primary may still be running. Its successor was one of its replicas, and confirms nothing
    from an earlier view ([[replicaDuties]]). So it cannot acknowledge a request that the successor lacks
    ([[gapsAreSafe]]), unless [replicas ignore view numbers](bug:not-fenced). Reads are confirmed like writes, so it
    cannot return a stale value either.`,
    `A client retries in each new view under the same sequence number, and the state includes its last result, so a
    retry is not [executed again](bug:sabotage-no-deduplication) ([[once]]). All acknowledged requests thus form one
    sequence, in which each takes its place before its response ([[linearizable]]).`,
  ],
  departures:
    "In PacificA, the primary serves reads alone under a lease, and the log is on disk. Ours confirms reads with " +
    "its replicas, so that safety needs no clock, and keeps the state in memory. The paper has no switchover.",
  proved: { keepsAcknowledged: { by: ["membersHaveAcknowledged", "keepsState", "primaryHasState"] } },
  // The row with the most faults has a single request, whose history is always linearizable. Only a counter shows
  // that a request has run twice.
  evidence: { properties: { linearizable: ["only-slow", "counter-stops"] } },
  fields: ["view", "without", "server", "to"],
  arrows: {
    NewView: ({ view }) => describeView(view),
    State: ({ view }) => describeView(view),
    Request: ({ operation, view }) => `view: ${view}, ${[operation._tag, operation.value ?? []].flat().join(" ")}`,
    Response: ({ result }) => result.value ?? "",
  },
  good: {
    configuration: "stops",
    title: "The primary acknowledges a write and stops; its replica takes over, and still has the write",
    // c1 has its response from the first view, and s2 has executed the read of c2 after that write.
    reaches: ({ history, state: { c1, c2, s2 }, status }) =>
      status.s1 === "stopped" && c1.view.number === 1 && history.c1?.completed.length === 1 &&
      c2.view.number === 2 && history.c2?.completed.length === 1 && s2.sessions.answers.c2.result.value === "v1",
  },
  look: (s, process) => leads(s, process) ? "done" : "free",
  looks: { done: "acts as the primary" },
  lanes: (all) => ["operator", "manager", "s1", "s2", "s3", "c1", "c2"].filter((name) => all.includes(name)),
  state: {
    view: (s, process) =>
      "view" in s.state[process]
        ? `${s.state[process].view.number}: ${formatMembers(s.state[process].view.members)}`
        : "–",
    value: (s, process) =>
      isServer(process)
        ? String(s.state[process].sessions === null ? "–" : s.state[process].sessions.object ?? "empty")
        : "–",
  },
  picture: {
    caption: "Each server's view, and then its value.",
    cells: (s) =>
      Object.fromEntries(
        Object.keys(s.state).filter(isServer).map((server) => {
          const { sessions, view } = s.state[server]
          return [server, [describeView(view), ...sessions === null ? [] : [String(sessions.object ?? "empty")]]]
        }),
      ),
  },
  words: {
    start: "s1 is the primary of view 1.",
    ask: narrateInvocation,
    promote: ({ args }) => `The operator requests a switchover to ${args["server"]}.`,
    Request: (step) => {
      const { after, message, process } = step
      return !leads(after, process) && !isChanged(step) && !isSent(step, "Response")
        ? `${process} is not the primary and ignores the request.`
        : `${process} receives ${nameOf(message.operation)}${isSent(step, "Response") ? ", and responds" : ""}.`
    },
    Copy: (step) => {
      const { after, from, message, process } = step
      if (isChanged(step, "count")) return `${process} applies the request.`
      if (after.state[process].view.number <= message.view) return undefined
      const outcome = isSent(step, "Copied") ? "but confirms" : "and does not confirm"
      return `${process} is in a later view than ${from}, ${outcome}.`
    },
    Copied: ({ from, process }) => `${process} receives the confirmation of ${from}.`,
    State: unlessIgnored("The state", ({ from, process }) => `${process} receives the state from ${from}.`),
    Response: ({ process }) => `${process} receives its response.`,
    Chunk: ({ process }) => `${process} receives a part of the state.`,
    SessionExpired: ({ process }) => `${process} learns that it has no session.`,
    StateQuery: ({ process }) => `${process} is asked whether it has the state.`,
    HasState: ({ from }) => `The manager learns that ${from} has the state.`,
    Lead: (step) => {
      const { after, from, message } = step
      const { number } = after.state.manager.view
      if (isChanged(step, "view")) return `The manager makes ${from} the primary of view ${number}.`
      return message.view < number ? `The manager rejects ${from}, whose view is outdated.` : undefined
    },
    Ping: ({ from }) => `The manager responds to the ping of ${from}.`,
    Pong: ({ process }) => `${process} learns that it can receive messages.`,
    Promote: (step) => {
      if (isChanged(step, "view")) return `The manager promotes ${step.message.server}.`
      return isSent(step, "HandOver") ? "The manager asks the primary to hand over." : undefined
    },
    HandOver: onlyIf(isChanged, ({ message, process }) => `${process} stops serving and hands over to ${message.to}.`),
    TakeOver: onlyIf((step) => isSent(step, "Lead"), ({ process }) => `${process} asks to be promoted.`),
    Join: ({ from }) => `The manager receives the join request of ${from}.`,
    Complete: "The manager learns that all members have the state.",
    NewView: unlessIgnored("A view", ({ after, message, process }) =>
      leads(after, process)
        ? `${process} is the primary of view ${after.state[process].view.number}.`
        : `${process} receives view ${message.view.number}.`),
    timeout: (step) => {
      const { after, before, process, timer } = step
      if (timer in after.state) {
        if (leads(after, process) && !leads(before, process)) {
          return `${process} suspects ${timer}, and promotes itself.`
        }
        return `${process} suspects ${timer}${isSent(step, "Response") ? ", and responds" : ""}.`
      }
      return isSent(step, "Heartbeat") ? `${process} sends heartbeats.` : undefined
    },
    Heartbeat: unlessIgnored("A heartbeat", ({ from, process }) => `${process} receives a heartbeat from ${from}.`),
    tick: "Time passes.",
    stop: ({ process }) => `${process} stops permanently.`,
    crash: ({ process }) =>
      isServer(process) ? `${process} crashes and loses its state.` : `${subject(process)} crashes.`,
    restart: (step) => `${subject(step.process)} restarts${isSent(step, "Join") ? " and asks to join" : ""}.`,
  },
  claims: {
    linearizable: "the history is linearizable",
    mayAnswerAll: "all requests can complete",
    onePrimary: "each view has at most one primary",
    keepsAcknowledged:
      "some running server has every acknowledged request, and so does the latest view's primary once it has taken over",
    mayTakeOver: "every running member that has reported a state, and still has one, has every acknowledged request",
    isSuccessor: "a server that has missed its own exclusion is not promoted",
    leadsWithState: "no server acts as the primary with an empty state",
    undisturbed: "there is no failover while all servers are up",
    regainsCopies: "every running server ends up with the state",
    viewsStopChanging: "views stop changing while a link is down",
    keepsReachableServers: "the view ends up with the servers that the primary can reach",
    nobodyWaits: "no client is waiting in a terminal state",
    answers: "every request eventually completes",
    primaryIsGiven: "a switchover promotes the server that the operator named",
    deafServerYields: "a server that cannot receive eventually leaves the view for good",
  },
  configurations: {
    "only-slow": {
      story: {
        id: "deposed-primary",
        title: "A replaced primary cannot acknowledge a new write",
        why:
          "s1 is only slow, and does not know that it has been replaced. It needs the confirmation of s2, which has moved on to the next view.",
        end: "s1 never responds. c1 will learn of view 2, and retry with s2.",
        reaches: (s) =>
          leads(s, "s2") && s.state.s2.count === 0 && "c1" in s.state.s1.unanswered &&
          s.channels["s1 → s2"].length === 0,
      },
    },
    "moved-twice": {
      story: {
        id: "switchover",
        title: "The operator moves the primary role",
        why:
          "The old primary stops serving before the new one asks for the next view, so they never serve concurrently.",
        end: "s2 is the primary of view 2, and s1 is its replica.",
        reaches: (s) => leads(s, "s2") && s.state.s1.view.number === 2,
      },
    },
    "moved-behind-its-back": {
      story: {
        id: "manual-failover",
        title: "A manual failover loses a write",
        why:
          "The old primary does not know about the switchover yet, and acknowledges a write that it has not replicated. " +
          `Redis Sentinel does not hand over either: ${report("redis/redis", 6062)}.`,
        end: "s2 is the primary and lacks the write that was acknowledged to c1.",
        rule: "Stop the old primary and let it hand over first, or replicate synchronously.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "stale-primary-wins": {
      story: {
        id: "stale-primary",
        title: "The old primary is re-elected with stale state",
        why:
          "s1 does not know yet that s2 has taken over. It asks to be promoted, and the manager does not compare view numbers.",
        end: "s1 is the primary again, and everything that s2 did is discarded.",
        rule: "A candidate names the latest view that it knows, and the manager rejects an outdated one.",
        helps: `Patroni has compared timelines since this report: ${report("patroni/patroni", 2787)}.`,
        troubles: ["Acknowledged writes are lost", "A paused process acts on stale state"],
      },
    },
    "isolated-primary-answers": {
      story: {
        id: "isolated-primary",
        title: "An isolated primary acknowledges a write",
        why: "The primary drops an unresponsive replica without waiting for the manager to confirm the change.",
        end: "c1 has its acknowledgement. s2 is eligible for promotion and lacks the write.",
        rule: "Acknowledge only after the manager has removed the replica from the view.",
        helps: `Elasticsearch has waited for its master since this report: ${report("elastic/elasticsearch", 14252)}.`,
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "moved-to-empty": {
      story: {
        id: "emptied",
        title: "A switchover to an empty server erases everything",
        why: "The new server has not received the state. Once it is the primary, the others copy its empty state.",
        end: "s3 is the primary and is empty. The others will follow.",
        rule: "Promote only a server that has the state.",
        helps: `RabbitMQ has waited for the new mirror since this report: ${report("rabbitmq/rabbitmq-server", 2749)}.`,
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "never-elected": {
      story: {
        id: "never-elected",
        title: "The only replica is never promoted",
        why:
          "The replica asks for promotion in an outdated view. The manager rejects it without naming the current view.",
        end: "The replica has all the data, but there is no primary.",
        rule: "Include the current view in the rejection, so that the replica can ask again.",
        helps: `Valkey has notified the replica since this report: ${report("valkey-io/valkey", 2169)}.`,
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "replication/primary-backup": "the underlying protocol, without switchover",
    "replication/heartbeat": "how to choose the timeout",
  },
}
