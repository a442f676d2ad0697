/**
 * The text of the specification page for the replicated log with bounded lag.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for the replicated log with bounded lag. */
export const distributedReplicatedLogPage: ProtocolPage = {
  group: "specifications",
  purpose: "Servers replicate a log that grows forever, and the replication lag stays bounded.",
  idea:
    "An up-to-date server can append entries as long as no server lags by more than the bound. The other servers copy them.",
  surprise: "Every server keeps copying, and yet the logs need never be equal.",
  promises: "No log lags behind another by more than a fixed number of entries. Every log grows forever.",
  assumes: "Copying and appending are fair: a server that can take such a step eventually does.",
  doesNotPromise: "The logs need never be equal at the same moment. Failures and messages are not modelled.",
  good: {
    configuration: "grows-for-ever-3",
    title: "n1 appends two entries, and n2 copies one",
    reaches: ({ cLogs }) => cLogs.n1.length === 2 && cLogs.n2.length === 1 && cLogs.n3.length === 0,
  },
  state: {
    "beyond the common prefix": ({ cLogs }) =>
      Object.keys(cLogs).map((server) => `${server}: ${cLogs[server].length}`).join(", "),
  },
  words: {
    start: "All logs are equal.",
    Copy: ({ args }) => `${args["i"]} copies from ${args["j"]}${args["less"] > 0 ? ", but not all" : ""}.`,
    Extend: ({ args }) =>
      args["s"].length === 0 ? `${args["i"]} appends nothing.` : `${args["i"]} appends ${args["s"].join(" and ")}.`,
  },
  claims: {
    BoundedLag: "the lag is bounded",
    AllExtending: "every log grows forever",
    InSync: "any two logs are equal infinitely often",
  },
  configurations: {
    "never-in-sync-3": {
      story: {
        id: "never-the-same",
        title: "The logs never converge",
        why: "Before one server has copied the last entry, another appends the next.",
        end: "This repeats forever, and one server always lags.",
        helps: "Do not wait for all logs to be equal. Compare them up to an entry that all servers have.",
      },
    },
    "sabotage-lazy": {
      story: {
        id: "nobody-copies",
        title: "One server stops copying, and all logs stall",
        why: "n2 has appended an entry, and cannot append another until n1 has copied it.",
        end: "n1 never copies, so no log grows.",
        rule: "A lagging server eventually copies.",
      },
    },
  },
  next: { "replication/raft-cluster": "a replicated log that tolerates failures" },
}
