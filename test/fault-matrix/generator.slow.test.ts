import { Schema } from "effect"
import { expect, it } from "vitest"
import { faultMatrixSection } from "../../docs/generator/fault-matrix-section.ts"
import { stabilizing } from "../../spec/stabilization.ts"
import { longTimeouts, machine, named, system } from "../../src/index.ts"
import { cellName, cellsOf, environmentOf, includes } from "./cells.ts"
import { checkCell, searchCell } from "./check-cell.ts"
import { type Environment, type FaultMatrix, faultMatrix, WITNESS } from "./declaration.ts"
import { cellRecord } from "./records.ts"

const messages = Schema.TaggedUnion({ Ping: {}, Pong: {} })

/** A client with a disk, and a server without one that answers its ping. */
const pingPong = ({ faults, network }: Environment, retries = false) => {
  const C = machine({ durable: { done: Schema.Boolean }, messages, timers: ["retry"] })
  const ping = (state: { done: boolean }) =>
    C.next(state, C.send("server", { _tag: "Ping" }), ...retries ? [C.setTimer("retry")] : [])
  const client = C.process({
    initial: { done: false },
    start: ping,
    timers: { retry: ping },
    receive: { Pong: () => C.next({ done: true }, C.cancelTimer("retry")) },
  })
  const S = machine({ volatile: { pings: Schema.Int }, messages })
  const server = S.process({
    initial: { pings: 0 },
    receive: { Ping: ({ pings }) => S.next({ pings: pings + 1 }, S.send("client", { _tag: "Pong" })) },
  })
  return system({ name: "ping", processes: [named("client", client), named("server", server)], network, faults })
}

const plain = faultMatrix({
  title: "ping",
  roles: { client: ["client"], server: ["server"] },
  networks: ["unordered", "fifo", "connections"],
  system: pingPong,
  safety: ({ always }) => ({ once: always((s) => s.state.server.pings <= 1) }),
  progress: ({ deadlockFree }) => ({ answered: deadlockFree((s) => s.state.client.done) }),
  completes: (before, after) => after.state.client.done && !before.state.client.done,
  assumptions: [],
})

const cell = (name: string) => cellsOf(plain).find((one) => cellName(one) === name)!
const failures = async (name: string, changes: Partial<FaultMatrix> = {}) =>
  Object.fromEntries(
    (await checkCell({ ...plain, ...changes }, cell(name))).failures
      .map(({ assumption = "unexplained", property }) => [property, assumption]),
  )

it("has each fault of each role on each network, and each possible pair once", () => {
  const names = cellsOf(plain).map(cellName)
  expect(names).toContain("fifo + replacement of server")
  expect(names).not.toContain("fifo + replacement of client")
  // Five process faults; then loss and duplication, or broken connections. No process stops twice.
  expect(names).toHaveLength(3 + (7 + 7 + 6) + (7 * 8 / 2 - 2) + 6)
})

it("adds pauses and partitions under a timing assumption", () => {
  const timed = cellsOf({ ...plain, progress: ({ model }) => longTimeouts(model()) }).map(cellName)
  expect(timed).toContain("unordered + pause of client + partitions")
})

it("gives each role of a pair its own fault", () => {
  const { faults } = environmentOf(plain, cell("unordered + crashRecovery of client + crashRecovery of server"))
  expect(faults.crashRecovery).toMatchObject({ domains: [{ of: ["client"], total: 1 }, { of: ["server"], total: 1 }] })
})

it("matches a combination in any order, and counts its faults", () => {
  const pair = cell("unordered + crashStop of server + loss")
  const tried = ["loss + crashStop", "unordered + loss", "loss + loss", "crashStop of client", "fifo + loss"]
  expect(tried.filter((combination) => includes(pair, combination))).toEqual(["loss + crashStop", "unordered + loss"])
})

it.each([10_000, 0])("finds violations of safety and progress with a limit of %i states", async (maxStates) => {
  const limits = { safety: { maxStates } }
  expect(await checkCell({ ...plain, limits }, cell("unordered")))
    .toEqual({ search: maxStates === 0 ? "fuzzed" : "exhaustive", failures: [] })
  expect(await failures("unordered + duplication", { limits })).toEqual({ once: "unexplained" })
  expect(await failures("unordered + loss", { limits })).toEqual({ answered: "unexplained", [WITNESS]: "unexplained" })
})

it("searches a cell without walks, and counts no witness that is beyond the limit as a failure", async () => {
  expect(await searchCell(plain, cell("unordered + duplication")))
    .toMatchObject({ search: "exhaustive", failures: [{ property: "once", kind: "violated" }] })
  for (const maxStates of [0, 1]) {
    expect(await searchCell({ ...plain, limits: { safety: { maxStates } } }, cell("unordered + duplication")))
      .toEqual({ search: "fuzzed", failures: [] })
  }
})

it("excuses only the properties and the faults that an assumption names", async () => {
  const assumptions = [{ text: "No message is lost.", brokenBy: ["loss"], forfeits: ["answered"] }]
  expect(await failures("unordered + loss + duplication", { assumptions })).toEqual({
    answered: 0,
    once: "unexplained",
  })
  expect(await failures("unordered + crashStop of server", { assumptions })).toEqual({ answered: "unexplained" })
})

it("rejects a declaration that omits a process or drops a fault", async () => {
  expect(() => cellsOf({ ...plain, roles: { client: ["client"] } })).toThrow("must list each process once")
  const system = (environment: Environment) => pingPong({ ...environment, faults: {} })
  await expect(failures("fifo + crashStop of server", { system })).rejects.toThrow("the budget for crashStop")
})

it.each(["unordered + loss", "fifo + loss", "connections + disconnects"])(
  "recovers after stabilization from %s only with retries",
  async (name) => {
    const recovery = (retries: boolean) =>
      failures(name, {
        progress: (_, environment) =>
          stabilizing(pingPong(environment, retries).model(), { goal: (s) => s.state.client.done, within: 10 }),
        limits: { progress: { maxStates: 200, walks: 5 } },
      })
    expect(await recovery(false)).toHaveProperty("recovers")
    expect(await recovery(true)).toEqual({ [WITNESS]: "unexplained" })
  },
)

it.each([["loss", "blocks"], ["duplication", "unsafe"], [undefined, "safe"]])(
  "records the outcome of the fault %s as %s",
  async (kind, outcome) => {
    const single = cellsOf(plain).find(({ faults }) => faults[0]?.kind === kind)!
    expect(cellRecord(await checkCell(plain, single), ["once"])).toEqual(["exhaustive", outcome])
  },
)

it("shows on the page which assumption a cell breaks, with its counterexample", () => {
  const section = faultMatrixSection({ name: "commit/two-phase-commit" })!.markup
  expect(section).toMatch(
    /1\. coordinator stops<\/th><td data-label="unordered"><b class="blocks">blocks<\/b><i [^>]*>.<\/i><a href="#assumption-1-A">/,
  )
  expect(section).toContain("<li>coordinator crashes permanently</li>")
})
