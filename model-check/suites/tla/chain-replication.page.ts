/**
 * The text of the specification page for the TLA+ specification of chain replication.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for the TLA+ specification of chain replication. */
export const chainReplicationPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Chain replication in TLA+, without failures: several servers replicate a value, and behave like a single server.",
  idea:
    "The servers form a chain. The head accepts writes, each server forwards them, and the tail responds to all requests.",
  surprise: "Only the tail knows which writes are committed.",
  promises: "Clients cannot distinguish the chain from a single server. A duplicated request is executed once.",
  assumes: "No server fails, and channels are FIFO.",
  doesNotPromise: "Server failures are not modelled. See [chain replication](replication/chain-replication) for those.",
  good: {
    configuration: "2-servers",
    title: "One client writes, and another reads",
    reaches: ({ resps }) => [...resps].some(({ v }) => v === "v2"),
  },
  state: {
    values: ({ srvVals }) => Object.keys(srvVals).map((server) => `${server}: ${srvVals[server]}`).join(", "),
    answers: ({ resps }) => resps.map(({ id, v = "written" }: any) => `${id}: ${v}`).join(", ") || "none",
  },
  words: {
    start: "Both servers have v1.",
    IssueRead: "A client issues a read.",
    IssueWrite: ({ args }) => `A client issues a write of ${args["v"]}.`,
    Drop: ({ args }) => `Server ${args["s"]} drops a request that it has handled.`,
    ServerReads: ({ after, args }) => `Server ${args["s"]} returns ${after.srvVals[args["s"]]}.`,
    ServerWrites: ({ after, args: { s }, before }) =>
      `Server ${s} writes ${after.srvVals[s]}, and ${
        after.resps.length > before.resps.length ? "responds" : "forwards it"
      }.`,
  },
  claims: { oneServer: "the chain refines a single server" },
  configurations: {
    "sabotage-head-reads": {
      story: {
        id: "head-reads",
        title: "The head serves a read without the tail",
        why: "The head can have a value that is not committed yet. Only the tail's value is on every server.",
        end: "A client has a response to a request that the tail has not handled.",
        rule: "Only the tail responds to clients.",
      },
    },
  },
  next: { "replication/chain-replication": "a runnable implementation that tolerates failures" },
}
