/**
 * What the page of the specification of chain replication says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of the specification of chain replication. */
export const chainReplicationPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several servers keep a value, and look like one server.",
  idea:
    "The servers stand in a row. The first one takes writes, each passes them on, and the last one answers everybody.",
  surprise: "Only the last server knows what is written.",
  promises: "No client can tell the chain from a single server. A request that comes twice is done once.",
  assumes: "No server fails, and messages stay in order.",
  doesNotPromise:
    "Anything when a server fails. For that, see [chain replication](replication/chain-replication) with failures.",
  good: {
    configuration: "2-servers",
    title: "A client writes, and another one reads",
    reaches: ({ resps }) => [...resps].some(({ v }) => v === "v2"),
  },
  state: {
    values: ({ srvVals }) => Object.keys(srvVals).map((server) => `${server}: ${srvVals[server]}`).join(", "),
    answers: ({ resps }) => resps.map(({ id, v = "written" }: any) => `${id}: ${v}`).join(", ") || "none",
  },
  words: {
    start: "Both servers have v1.",
    IssueRead: "A client wants to read.",
    IssueWrite: ({ args }) => `A client wants to write ${args["v"]}.`,
    Drop: ({ args }) => `Server ${args["s"]} has done this, and drops it.`,
    ServerReads: ({ after, args }) => `Server ${args["s"]} answers with ${after.srvVals[args["s"]]}.`,
    ServerWrites: ({ after, args: { s }, before }) =>
      `Server ${s} writes ${after.srvVals[s]}, and ${
        after.resps.length > before.resps.length ? "answers" : "passes it on"
      }.`,
  },
  claims: { oneServer: "the chain looks like one server" },
  configurations: {
    "2-servers": { fails: "Two servers; each request may come again and again" },
    "sabotage-head-reads": {
      fails: "The first server answers reads",
      story: {
        id: "head-reads",
        title: "The first server answers, and should not",
        why: "It may have a value that is not written yet. Only what the last server has, all have.",
        end: "A client has an answer of which the last server knows nothing.",
        rule: "Only the last server answers.",
      },
    },
  },
  next: { "replication/chain-replication": "the same with failures, as code that you can run" },
}
