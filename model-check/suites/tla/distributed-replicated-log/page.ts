/**
 * What the page of the replicated log whose lag is bounded says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of the replicated log whose lag is bounded. */
export const distributedReplicatedLogPage: ProtocolPage = {
  group: "specifications",
  purpose: "Servers copy a log that grows for ever, and none falls far behind.",
  idea:
    "A server that is up to date may add entries, but only so many that no server is too far behind. The others copy them.",
  surprise: "All copy all the time, and the logs need never be the same.",
  promises: "No log is more than a fixed number of entries behind another one. Each log grows for ever.",
  assumes: "A server that can copy or add something does so at some time.",
  doesNotPromise: "That all logs are ever the same at one moment. There are no failures here, and no messages.",
  good: {
    configuration: "grows-for-ever-3",
    title: "n1 adds two entries, and n2 copies one",
    reaches: ({ cLogs }) => cLogs.n1.length === 2 && cLogs.n2.length === 1 && cLogs.n3.length === 0,
  },
  state: {
    "what not all have": ({ cLogs }) =>
      Object.keys(cLogs).map((server) => `${server}: ${cLogs[server].length}`).join(", "),
  },
  words: {
    start: "All logs are the same.",
    Copy: ({ args }) => `${args["i"]} copies from ${args["j"]}${args["less"] > 0 ? ", but not all" : ""}.`,
    Extend: ({ args }) =>
      args["s"].length === 0 ? `${args["i"]} adds nothing.` : `${args["i"]} adds ${args["s"].join(" and ")}.`,
  },
  claims: {
    BoundedLag: "no server is far behind",
    AllExtending: "each log grows for ever",
    InSync: "two logs are the same again and again",
  },
  configurations: {
    "grows-for-ever-3": { fails: "Three servers, which copy and add for ever" },
    "never-in-sync-3": {
      fails: "The logs must be the same again and again",
      story: {
        id: "never-the-same",
        title: "All copy, and logs are never the same",
        why: "Before one server has copied the last entry, another one adds the next.",
        end: "This goes on for ever, and one is always behind.",
        helps: "Do not wait for a moment in which all have the same. Compare the logs up to an entry that all have.",
      },
    },
    "sabotage-lazy": {
      fails: "No server has to copy",
      story: {
        id: "nobody-copies",
        title: "One does not copy, and all stand still",
        why: "n2 has added an entry. It may add no other before n1 has copied that one.",
        end: "n1 never copies, and no log grows any more.",
        rule: "A server that is behind copies at some time.",
      },
    },
  },
  next: { "replication/raft-cluster": "a log that survives failures" },
}
