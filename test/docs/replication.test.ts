import { marked, type Tokens } from "marked"
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { majority, multiPaxos } from "../../src/consensus/index.ts"
import { fifo, names, type Processes, register, unordered } from "../../src/index.ts"
import {
  abdRegister,
  chainReplication,
  failover,
  primaryBackup,
  raftCluster,
  viewstampedReplication,
} from "../../src/replication/index.ts"
import { HandDriven } from "../src/hand-driven.ts"

const tables = marked.lexer(readFileSync(new URL("../../docs/protocols.md", import.meta.url), "utf8"))
  .filter((token): token is Tokens.Table => token.type === "table")

/** The rows of the tables with such a column, as text. */
const rowsWith = (column: string): ReadonlyArray<ReadonlyArray<string>> =>
  tables.filter(({ header }) => header.some(({ text }) => text === column))
    .flatMap(({ rows }) => rows.map((row) => row.map(({ text }) => text)))

const READ = { _tag: "Read" } as const
const WRITE = { _tag: "Write", value: "v1" } as const

const object = register("v0")
const clients = [{ operations: [WRITE, READ], requests: 2 }]
const lossless = { object, clients, network: fifo(), detector: "perfect" } as const

/** Builds each system with `n` servers, and names the leader to elect first, if any. */
const systems: { readonly [row: string]: (n: number) => { readonly processes: Processes; readonly leader?: string } } =
  {
    "ABD register": (n) =>
      abdRegister({
        quorums: majority(names("r", n)),
        initial: "v0",
        clients: [...clients, ...clients],
        network: unordered(),
      }).definition,
    "ABD register, one writer": (n) =>
      abdRegister({ quorums: majority(names("r", n)), initial: "v0", clients, network: unordered() }).definition,
    Raft: (n) => ({
      ...raftCluster({ object, clients, servers: names("s", n), network: fifo() }).definition,
      leader: "s1",
    }),
    "Viewstamped Replication": (n) =>
      viewstampedReplication({
        object,
        clients,
        replicas: names("r", n),
        recovery: "viewOnDisk",
        network: unordered(),
        detector: "perfect",
      }).definition,
    "Multi-Paxos": (n) => ({
      ...multiPaxos({
        object,
        operations: [WRITE, READ],
        quorums: majority(names("s", n)),
        rounds: names("s", n).map(() => 1),
        requests: [2],
        network: unordered(),
      }).definition,
      leader: "s1",
    }),
    "primary-backup replication": (n) => primaryBackup({ ...lossless, servers: names("s", n) }).definition,
    failover: (n) => failover({ ...lossless, servers: names("s", n) }).definition,
    "chain replication": (n) => chainReplication({ ...lossless, servers: names("s", n) }).definition,
  }

/** Evaluates a formula such as `2 *n* + 1`. */
const value = (formula: string, n: number): number => {
  const parts = /^(\d+)?\s*(\*n\*)?(?:\s*([+−])\s*(\d+))?$/.exec(formula)
  if (parts === null) throw new Error(`this is no number of messages or delays: ${formula}`)
  const [, factor = "1", of, sign, more = "0"] = parts
  return Number(factor) * (of === undefined ? 1 : n) + (sign === "−" ? -1 : 1) * Number(more)
}

describe("the comparison of replication protocols", () => {
  const costs = rowsWith("read: messages")

  it("lists the costs of every protocol that it compares", () => {
    expect(costs.map(([name]) => name)).toEqual(Object.keys(systems))
  })

  it.each(costs)("states the measured messages and delays of %s", (name, ...formulas) => {
    for (const n of [3, 5]) {
      const { leader, processes } = systems[name](n)
      const run = new HandDriven({ processes })
      if (leader !== undefined) run.timeout(leader, "election")
      run.settle()
      const costOf = (operation: typeof READ | typeof WRITE): ReadonlyArray<number> => {
        run.resetCosts()
        const answered = run.replies.length
        run.dispatch("c1", { _tag: "Input", input: "ask", args: { operation } })
        const delays = run.settle(() => run.replies.length > answered)
        run.settle()
        return [run.sent, delays]
      }
      const write = costOf(WRITE)
      expect([...costOf(READ), ...write]).toEqual(formulas.map((formula) => value(formula, n)))
    }
  })
})
