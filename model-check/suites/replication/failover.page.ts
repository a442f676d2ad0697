/**
 * The specification page of failover.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { nameOf, narrateInvocation } from "../service-narration.ts"
import { isChanged, isSent, onlyIf, unlessIgnored } from "../step-effects.ts"

const isServer = (process: string): boolean => /^s\d/.test(process)

const leads = (s: any, process: string): boolean =>
  isServer(process) && s.state[process].sessions !== null && s.state[process].view.members[0] === process

const subject = (process: string): string => process === "manager" ? "The manager" : process

const formatMembers = (names: ReadonlyArray<string>): string => names.length === 0 ? "none" : names.join(", ")

/** A Markdown link to a GitHub issue. */
const report = (repository: string, number: number): string =>
  `[${repository}#${number}](https://github.com/${repository}/issues/${number})`

/** The summary and failure scenarios of failover. */
export const failoverPage: ProtocolPage = {
  group: "replication",
  keywords: ["PacificA", "switchover", "high availability", "Redis Sentinel", "Patroni"],
  usedIn:
    "Elasticsearch bases its replication on PacificA. The scenarios below were reported against Redis Sentinel, Patroni, Elasticsearch, RabbitMQ and Valkey.",
  purpose:
    "Automatic failover and manual switchover: a replica replaces the primary without losing an acknowledged write.",
  idea:
    "The primary and its replicas monitor each other. A server that suspects another asks the configuration manager for the next view, which goes to the first server that asks.",
  surprise: "Five products lost data or availability, each because one small check was missing.",
  promises: "The service is linearizable and loses no acknowledged write, even if a server is wrongly suspected.",
  assumes:
    "The manager keeps its disk, and restarts after a crash; in practice it is replicated by consensus. Channels are FIFO and reliable: a message arrives if its sender stays up.",
  doesNotPromise:
    "The state is in memory, so the service does not survive the failure of every server that has it. A wrongly suspected server counts as failed until it has rejoined.",
  costs:
    "With n servers, each request takes 2n messages, reads included. A wrong suspicion costs a view change, as a real failure does.",
  good: {
    configuration: "stops",
    title: "The primary stops, and its replica takes over",
    reaches: (s) => s.status.s1 === "stopped" && leads(s, "s2") && s.history.c1?.completed.length === 1,
  },
  look: (s, process) => leads(s, process) ? "done" : "free",
  looks: { done: "acts as the primary" },
  lanes: (all) => ["operator", "manager", "s1", "s2", "s3", "c1", "c2"].filter((name) => all.includes(name)),
  labels: { HandOver: "Hand over", TakeOver: "Take over", NewView: "New view" },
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
  words: {
    start: "s1 is the primary.",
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
      return `${process} is in a later view than ${from}${isSent(step, "Copied") ? ", but confirms" : ""}.`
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
    keepsAcknowledged: "no acknowledged request is lost, and the current primary has them all",
    mayTakeOver: "every server that may be promoted has every acknowledged request",
    isSuccessor: "only a replica of the latest primary is promoted",
    leadsWithState: "no primary lacks the state",
    undisturbed: "there is no failover while all servers are up",
    regainsCopies: "every running server ends up with the state",
    viewsStopChanging: "views stop changing while a link is down",
    keepsReachableServers: "the view ends up with the servers that the primary can reach",
    nobodyWaits: "no client is waiting in a terminal state",
    answers: "every request eventually completes",
    primaryIsGiven: "a switchover promotes the server that the operator named",
    deafServerYields: "a server that cannot receive delays no election",
  },
  configurations: {
    "moved-behind-its-back": {
      story: {
        id: "manual-failover",
        title: "A manual failover loses a write",
        why:
          "The old primary does not know about the switchover yet, and acknowledges a write that it has not replicated.",
        end: "s2 is the primary and lacks the write that was acknowledged to c1.",
        rule: "Stop the old primary and let it hand over first, or replicate synchronously.",
        helps: `The \`FAILOVER\` command of Redis hands over, but Sentinel does not: ${report("redis/redis", 6062)}.`,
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
