/**
 * What the page of failover says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isServer = (process: string): boolean => /^s\d/.test(process)

const leads = (s: any, process: string): boolean =>
  isServer(process) && s.state[process].sessions !== null && s.state[process].view.members[0] === process

const isIn = (names: ReadonlyArray<string>): string => names.length === 0 ? "nobody" : names.join(", ")

/** A report in the field, as a link. */
const report = (repository: string, number: number): string =>
  `[${repository}#${number}](https://github.com/${repository}/issues/${number})`

/** The page of failover. */
export const failoverPage: ProtocolPage = {
  group: "replication",
  purpose: "When the server that does the work fails, another one takes over and has everything.",
  idea:
    "Servers watch each other. A server that hears nothing of the primary asks a manager for the lead. The manager gives each view a number. The first server that asks gets the next one.",
  surprise: "Five products lost data or stood still, each because one small check was missing.",
  promises: "What a client was answered is never lost, and no read is old, also when a server was only slow.",
  assumes:
    "The manager does not fail: in practice, consensus keeps its views. Messages between two servers keep their order.",
  doesNotPromise: "To go on when all servers that have the state have failed.",
  costs:
    "With n servers: 2n messages for each request, reads too. A wrong suspicion costs as much as a right one: a new view.",
  good: {
    configuration: "stops",
    title: "The primary stops, and its replica answers",
    reaches: (s) => s.status.s1 === "stopped" && s.history.c1?.completed.length === 1,
  },
  look: (s, process) => leads(s, process) ? "done" : "free",
  looks: { done: "takes itself for the primary" },
  lanes: (all) => ["operator", "manager", "s1", "s2", "s3", "c1", "c2"].filter((name) => all.includes(name)),
  labels: { HandOver: "Hand over", TakeOver: "Take over", NewView: "New view" },
  state: {
    view: (s, process) =>
      "view" in s.state[process] ? `${s.state[process].view.number}: ${isIn(s.state[process].view.members)}` : "–",
    value: (s, process) =>
      isServer(process)
        ? String(s.state[process].sessions === null ? "–" : s.state[process].sessions.object ?? "empty")
        : "–",
  },
  words: {
    start: "s1 leads. Its replicas have what it has.",
    ask: ({ args, process }) =>
      args["operation"]._tag === "Read"
        ? `${process} wants to read.`
        : `${process} wants to write ${args["operation"].value}.`,
    promote: ({ args }) => `The operator wants ${args["server"]} to lead.`,
    Request: ({ after, message, process }) =>
      !leads(after, process)
        ? `${process} does not lead, and does nothing.`
        : message.operation._tag === "Read"
        ? `${process} looks it up.`
        : `${process} writes ${message.operation.value}.`,
    Copy: ({ after, before, from, process }) =>
      after.state[process].count === before.state[process].count
        ? `${process} is in a later view than ${from}.`
        : `${process} has the copy.`,
    Copied: ({ from, process }) => `${process} hears that ${from} has the copy.`,
    State: ({ from, process }) => `${process} is given the state by ${from}.`,
    Response: ({ process }) => `${process} has its answer.`,
    Lead: ({ after, before, from }) =>
      after.state.manager.view.number === before.state.manager.view.number
        ? `The manager refuses ${from}. A later view exists.`
        : `The manager gives ${from} the lead in view ${after.state.manager.view.number}.`,
    Promote: ({ after, before, message }) =>
      after.state.manager.view.number === before.state.manager.view.number
        ? "The manager asks the primary to hand over."
        : `The manager gives ${message.server} the lead.`,
    HandOver: ({ message, process }) => `${process} stops, and leaves the lead to ${message.to}.`,
    TakeOver: ({ process }) => `${process} has everything, and asks for the lead.`,
    Join: ({ from }) => `${from} joins. There is a new view.`,
    Complete: "The manager hears that all have the state.",
    NewView: ({ after, process }) =>
      leads(after, process)
        ? `${process} leads view ${after.state[process].view.number}.`
        : `${process} hears of view ${after.state[process].view.number}.`,
    timeout: ({ process, timer }) =>
      timer === "beat" ? `${process} says that it is there.` : `${process} has not heard of ${timer}.`,
    Heartbeat: ({ from, process }) => `${process} hears of ${from}.`,
    tick: "Time passes.",
    stop: ({ process }) => `${process} stops for ever.`,
    crash: ({ process }) => `${process} crashes, and loses its state.`,
    restart: ({ process }) => `${process} is back, and joins.`,
  },
  claims: {
    linearizable: "clients cannot tell the servers from one",
    mayAnswerAll: "all can be answered",
    onePrimary: "each view has one primary",
    keepsAcknowledged: "a leader has all that was answered",
    mayTakeOver: "each server that may lead next has all that was answered",
    isSuccessor: "only a server that the last leader copied to gets the lead",
    leadsWithState: "no server leads without the state",
    undisturbed: "no server takes over while all are up",
    regainsCopies: "every server that is up has the state again in the end",
    nobodyWaits: "it never stands still while a client waits",
    answers: "everybody is answered in the end",
  },
  configurations: {
    stops: { fails: "A server stops for ever" },
    restarts: { fails: "A server crashes, and comes back with nothing" },
    "only-slow": { fails: "A server is only slow" },
    "two-replicas-stop": { fails: "One of three servers stops for ever" },
    "two-replicas-slow": { fails: "One of three servers is only slow" },
    "two-of-three-stop": { fails: "Two of three servers stop for ever" },
    "moved-twice": { fails: "The operator moves the lead twice" },
    "moved-and-stops": { fails: "The operator moves the lead, and a server stops for ever" },
    "moved-and-slow": { fails: "The operator moves the lead, and a server is slow" },
    "moved-to-joining": { fails: "The operator moves the lead while a server joins" },
    "idle-moved-and-restarts": { fails: "The operator moves the lead, a server crashes, and no client asks" },
    "idle-moved-and-slow": { fails: "The operator moves the lead to a server that has joined, and one is slow" },
    heartbeats: { fails: "A server stops, and the others find out by heartbeats" },
    "heartbeats-too-rare": { fails: "The time-out is a tick too short" },
    "moved-behind-its-back": {
      fails: "The operator moves the lead, and nobody tells the old primary",
      story: {
        id: "manual-failover",
        title: "A manual failover, and a write is lost",
        why: "The old primary does not know yet. It answers for what it has not copied.",
        end: "s2 leads without the write. c1 was told that it is there.",
        rule:
          "The old primary stops first, and hands over what it has. Or it never answers before its replicas have the copy.",
        helps: `Redis can hand over, by \`FAILOVER\`, but not with Sentinel, of which this was reported: ${
          report("redis/redis", 6062)
        }.`,
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "handed-over": { fails: "The same, and the old primary hands over" },
    "moved-after-copy": { fails: "The same, and the primary answers after the copy" },
    "stale-primary-wins": {
      fails: "The old primary asks for the lead again",
      story: {
        id: "stale-primary",
        title: "The old primary wins with an old state",
        why: "It was frozen while s2 took over. Now it asks for the lead, and the manager does not compare views.",
        end: "s1 leads again. What s2 has done since is dropped.",
        rule: "A server that wants to lead names the last view that it knows. The manager refuses an old one.",
        helps: `Patroni compares timelines since this report: ${report("patroni/patroni", 2787)}.`,
        troubles: ["Acknowledged writes are lost", "A process was paused, and does harm when it wakes up"],
      },
    },
    "stale-primary-refused": { fails: "The same, and the manager compares the views" },
    "isolated-primary-answers": {
      fails: "The primary reaches no other server, and goes on alone",
      story: {
        id: "isolated-primary",
        title: "A primary that reaches no server answers",
        why: "It leaves out a replica that does not answer, and does not wait until the manager knows.",
        end: "c1 has its answer. s2 may lead next, and has never heard of the write.",
        rule: "The primary answers only when the manager has confirmed that the replica is out.",
        helps: `Elasticsearch waits for its master since this report: ${report("elastic/elasticsearch", 14252)}.`,
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "isolated-primary-waits": { fails: "The same, and the primary waits for the manager" },
    "moved-to-empty": {
      fails: "The operator moves the lead to a new server",
      story: {
        id: "emptied",
        title: "The lead moves, and everything is gone",
        why: "The new server has not been given anything yet. As the leader it is the one that others copy.",
        end: "s3 leads, and is empty. The others will be too.",
        rule: "Only a server that has the state may lead.",
        helps: `RabbitMQ waits for the new mirror since this report: ${report("rabbitmq/rabbitmq-server", 2749)}.`,
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "moved-when-complete": { fails: "The same, and only a server that has the state may lead" },
    "never-elected": {
      fails: "The primary stops before its replica has heard of the last view",
      story: {
        id: "never-elected",
        title: "The only replica is refused for ever",
        why: "It asks for the lead in an old view. The manager does not say that there is a later one.",
        end: "The replica has everything, and no server leads.",
        rule: "A manager that refuses tells the last view. Then the replica asks again.",
        helps: `Valkey tells the replica since this report: ${report("valkey-io/valkey", 2169)}.`,
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "elected-when-told": { fails: "The same, and the manager tells the replica" },
    "not-fenced": { fails: "A replica confirms copies of an old primary" },
  },
  next: {
    "replication/primary-backup": "the same from the papers, without what products add",
    "replication/heartbeat": "how long a time-out must be",
  },
}
