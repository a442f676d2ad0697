import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { Explorer, type Scene, type StartingPoint } from "../../../model-check/explorer/explorer.ts"
import { sizesOf } from "../../../model-check/explorer/limits.ts"
import { openingOf, openingRun } from "../../../model-check/explorer/opening.ts"
import type { ExplorerPath } from "../../../model-check/report/trace/explorer-path.ts"
import { CORE_PROTOCOLS } from "../../../model-check/suites/core-protocols.ts"
import { suites } from "../../../model-check/suites/index.ts"
import type { AnyModel } from "../../../src/index.ts"

/** The starting points found so far. Each takes a search, and several tests share one. */
const starts = new Map<string, Promise<StartingPoint>>()

/**
 * The explorer on a protocol's opening, or on another of its configurations. By default, the search has more time than
 * on the site, since the machine may be busy.
 */
const opened = async (name: string, other?: string, limit: object = { maxSeconds: 600 }) => {
  const suite = suites.find((suite) => suite.name === name)!
  const { configuration, reaches } = other === undefined
    ? openingOf(suite)
    : { configuration: other, reaches: undefined }
  const { constants, expected, model } = suite.configurations.find(({ name }) => name === configuration)!
  const explorerOf = (model: AnyModel) =>
    new Explorer(
      model,
      suite.show,
      undefined,
      suite.page && { page: suite.page, configuration },
      sizesOf(suite, constants),
    )
  const made = model(constants)
  const start = await starts.getOrInsertComputed(
    JSON.stringify([name, other, limit]),
    () => Effect.runPromise(openingRun(made, expected, reaches, explorerOf, limit)),
  )
  const explorer = explorerOf(made)
  const find = (expression: string, from = start.way) => Effect.runPromise(explorer.find(from, { expression }))
  return { ...start, explorer, find, reaches }
}

/** Takes the first step that is no fault, until there is none. */
const playedOut = (explorer: Explorer, path: ExplorerPath): Scene => {
  const scene = explorer.sceneAt(path)
  const step = scene.next.find(({ changes, isFault }) => !isFault && changes.length > 0)
  return step === undefined ? scene : playedOut(explorer, [...path, step.name])
}

/** The code for a row of the summary, whose title may end in a status. */
const rowOf = (title: string): string => {
  const [name] = title.split(" ")
  return name.includes(".") ? `s["${name}"]` : name || "s"
}

describe.each(suites.map(({ name }) => name))("the opening of %s", (name) => {
  it("shows its run, and its example and every cell of its summary can be searched for", async () => {
    const { ahead, explorer, find, reaches, remark, way } = await opened(name)
    const { error, example, lost, near, next, summary } = explorer.sceneAt(way)
    expect([error, lost, remark]).toEqual([undefined, undefined, undefined])
    expect(ahead !== undefined, "a run reaches the goal of the opening").toBe(reaches !== undefined)
    const cells = summary.flatMap(({ fields, title }) =>
      fields.map(({ name, text }) => `${rowOf(title)}[${JSON.stringify(name)}] === ${JSON.stringify(text)}`)
    )
    expect(cells.filter((cell) => cell.endsWith(`"?"`))).toEqual([])
    expect(await find([example, ...cells].join(" && "))).toEqual({ way })
    if (!(name in CORE_PROTOCOLS)) return
    // A balancer's model has no processes, so the failure of a server is an ordinary action.
    const hasFault = near.links.some(({ isFault }) => isFault) || next.some(({ name }) => name.startsWith("die("))
    expect(hasFault, "a core protocol opens within two steps of a fault").toBe(true)
  })
})

describe("a learner who crashes the leader", () => {
  it.each([
    ["replication/raft-cluster", "crash(s1)", `s1.role === "Leader"`, `s2.role === "Leader" && s2.term === 2`],
    ["consensus/multi-paxos", "stop(s1)", `s1.role === "leader"`, `s2.role === "leader"`],
    ["replication/failover", "stop(s1)", `s1.view === "1: s1, s2"`, `s2.view === "2: s2"`],
  ])("of %s sees that it is down, and that another takes over", async (name, fault, leader, successor) => {
    const { explorer, find, way } = await opened(name)
    expect(await find(leader)).toEqual({ way })
    const { lost, summary } = explorer.sceneAt([...way, fault])
    expect(lost).toBeUndefined()
    const row = summary.find(({ title }) => /^s1 \((down|stopped)\)$/.test(title))!
    expect(row.fields.map(({ text }) => text).join()).not.toMatch(/leader|follower/)
    const { reached } = playedOut(explorer, [...way, fault])
    expect(await find(successor, reached)).toEqual({ way: reached })
  })

  it("sees Raft's unsent messages by their names alone", async () => {
    const { explorer, way } = await opened("replication/raft-cluster")
    const unsent = explorer.sceneAt([...way, "crash(s1)"]).next.find(({ name }) => name.startsWith("loseUnsent"))
    expect(unsent?.sentence).toMatch(/^s1 crashed before sending “\w+” to \w+\.$/)
  })

  it("learns which bound ends Raft's run", async () => {
    const { explorer, way } = await opened("replication/raft-cluster")
    expect(explorer.sceneAt(way).limits).toBeUndefined()
    const { limits } = playedOut(explorer, [...way, "crash(s1)"])
    expect(limits?.reached).toBe("s1 has reached the term of its last allowed election")
    expect(limits?.declared[0]).toBe("terms = 1,2,0: per server, the last term in which it may be a candidate")
  })
})

describe("the end of a transaction after a crash", () => {
  it.each([
    [
      "two-phase-commit",
      /^The protocol blocks here: coordinator has crashed permanently, and p1 and p2 are blocked, since/,
    ],
    ["presumed-abort", /coordinator has crashed permanently, and p\d is blocked\./],
  ])("is named as blocking in %s", async (name, sentence) => {
    const { explorer, way } = await opened(`commit/${name}`, "blocked-2")
    expect(explorer.sceneAt(way).limits?.blocking).toMatch(sentence)
  })

  it("is not blamed on a bound if no running process knows the decision", async () => {
    const { explorer, way } = await opened("commit/two-phase-commit")
    expect(playedOut(explorer, way).limits?.blocking).toBeUndefined()
    const { limits } = playedOut(explorer, [...way, "stop(coordinator)"])
    expect(limits?.blocking).toMatch(/^The protocol blocks here/)
    expect(limits?.reached).toBeUndefined()
  })
})

describe("a search by the names of the tables", () => {
  it("compares records by value", async () => {
    const { find, way } = await opened("replication/raft-cluster")
    expect(await find("s2.role === s3.role && new Set([s1.role, s2.role, s3.role]).size === 2")).toEqual({ way })
  })

  it("knows the summary's columns in a model without processes, beside a variable of the same name", async () => {
    const { explorer, find } = await opened("replication/raft-elections")
    const found = await find(`leads === "s1"`)
    expect(explorer.sceneAt("way" in found ? found.way : []).summary[0].fields[0].text).toBe("s1")
    expect(await find("leads.s1")).toEqual(found)

    const raft = await opened("replication/raft", "3-terms")
    const elected = await raft.find(`leads.startsWith("s2")`, [])
    expect(elected).toEqual({ way: expect.arrayContaining([expect.any(String)]) })
    expect(await raft.find(`leaders.some(({ server }) => server === "s2")`, [])).toEqual(elected)
    expect(await raft.find(`terms in the logs === ""`))
      .toEqual({ none: `terms in the logs is not a JavaScript name; write s["terms in the logs"]` })
  })

  it("searches the whole text of a cell with parentheses, beside a record of the same name", async () => {
    const { explorer, find } = await opened("tla/dining-philosophers")
    const forks = explorer.sceneAt([]).summary[0].fields.find(({ name }) => name === "forks")!.text.split(", ")
    expect(forks.at(-1)).toMatch(/ \(dirty\)$/)
    expect(await find(`forks.includes("${forks.at(-1)}")`, [])).toEqual({ way: [] })
    expect(await find(`forks !== "${forks[0].replace(" (dirty)", "")}"`, [])).toEqual({ way: [] })
  })

  it("says how to write a process whose name has a dot", async () => {
    const { constants, model } = suites.find(({ name }) => name === "service/saga-shop")!.configurations[0]
    expect(await Effect.runPromise(new Explorer(model(constants)).find([], { expression: "saga.stock.kept === 0" })))
      .toEqual({ none: `saga.stock is not a JavaScript name; write s["saga.stock"]` })
  })

  it("shows the guaranteed deliveries under a label that stays true after a crash, and finds them by it", async () => {
    const { explorer, find, way } = await opened("commit/two-phase-commit", "blocked-forever-2")
    const stop = explorer.sceneAt([]).next.find(({ name }) => name === "stop(coordinator)")!
    expect(stop.changes).toContain("must still arrive: - coordinator → p1: Prepare, - coordinator → p2: Prepare")
    expect(JSON.stringify(explorer.sceneAt(way))).not.toContain("yet to arrive")
    expect(await find(`s["must still arrive"].size === 0`, [])).toEqual({ way: [stop.name] })
  })

  it("searches a set of the state with a callback, and keeps the word for a null in a list", async () => {
    const { find } = await opened("consensus/single-decree-paxos", "stop")
    for (
      const [shown, stored] of [
        [`network.some(({ message }) => message === "Accepted")`, "[a1, a2, a3].some((a) => a.vote !== null)"],
        ["network.has([...network][0]) && a1.vote !== null", "a1.vote !== null"],
        [`[a1, a2].map((a) => a.vote).some((vote) => vote !== "none")`, "a1.vote !== null || a2.vote !== null"],
      ]
    ) {
      const found = await find(shown)
      expect(found).toEqual({ way: expect.any(Array) })
      expect(found).toEqual(await find(stored))
    }
  })

  it("rejects a change of the state, and lists each value once and briefly", async () => {
    const { explorer } = await opened("replication/raft-cluster")
    const find = (expression: string) => Effect.runPromise(explorer.find([], { expression }, { maxStates: 50 }))
    expect(await find("s1.log.push(1) === 1")).toEqual({ none: expect.stringContaining("mutates its input") })
    expect(await find("s1.sessions === 1")).toEqual({
      none: expect.stringMatching(/include {answers: {}, object: 0}\.$/),
    })
    expect(await find("state === 1")).toEqual({ none: expect.stringMatching(/^.{100,700}$/) })
  })

  it("finds a field of the summary, a tag, and a variable that is listed under its process", async () => {
    const { explorer, find } = await opened("replication/raft-cluster", "leader-crashes")
    const ends = new Map<string, Promise<string | number>>()
    const end = (expression: string) =>
      ends.getOrInsertComputed(expression, async () => {
        const found = await find(expression)
        return "none" in found ? found.none : explorer.sceneAt(found.way).steps
      })
    const same = [
      ["s2.term === 2", "s2.currentTerm === 2"],
      ["s2.term > s1.term", "s2.currentTerm > s1.currentTerm"],
      [`"Leader" === s1.role`, `s1.role._tag === "Leader"`],
      [`s1.status === "down"`, `status.s1 === "down"`],
      [`s1.role === "leader"`, `s1.role._tag === "Leader"`],
      ["s1.role !== s2.role", `s1.role._tag === "Candidate" || s2.role._tag === "Candidate"`],
      ["s2.vote === s1", `s2.votedFor === "s1"`],
      ["[s1, s2].every((p) => p.term === 1)", "s1.currentTerm === 1 && s2.currentTerm === 1"],
      ["[s1, s2].every(({ term }) => term === 1)", "s1.currentTerm === 1 && s2.currentTerm === 1"],
      [`[s1, s2].some((p) => status[p] === "down")`, `status.s1 === "down"`],
      [`[s1, s2].map((p) => p.role).includes("leader")`, `s1.role._tag === "Leader"`],
      ["timers === []", "timers.size === 0"],
    ]
    for (const [shown, stored] of same) {
      expect(await end(shown)).toBeGreaterThan(0)
      expect(await end(shown)).toBe(await end(stored))
    }
    expect(await find("s2.tern !== 2"))
      .toMatchObject({ remark: "This state matches, but no searched state has the field s2.tern; did you mean term?" })
  })
})

describe("a failing configuration", () => {
  it("opens on a lasso whose counters grow", async () => {
    const { explorer, way } = await opened("consensus/single-decree-paxos", "outbid-forever")
    expect(explorer.sceneAt(way).claims.find(({ verdict }) => verdict === "false")?.reason)
      .toMatch(/^steps \d+ to \d+ repeat forever with higher numbers, and /)
  })

  it("says why it has no counterexample if the search reaches its limit", async () => {
    const { remark, way } = await opened("commit/two-phase-commit", "blocked-3", { maxStates: 10 })
    expect(way).toEqual([])
    expect(remark).toMatch(/^This configuration should violate nonBlocking, .* the search stopped at its limit\.$/)
  })
})
