import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import type { Report } from "../../../model-check/engine/report.ts"
import { Explorer, type SearchGoal } from "../../../model-check/explorer/explorer.ts"
import type { ExplorerPath } from "../../../model-check/report/trace/explorer-path.ts"
import { twoPhaseCommitSuite } from "../../../model-check/suites/commit/two-phase-commit.ts"
import { replay as replayed } from "../../../model-check/testing/replay.ts"
import { asLemma } from "../../../spec/lemma.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import {
  type AnyModel,
  fair,
  fifo,
  machine,
  named,
  names,
  record,
  set,
  system,
  unordered,
  variables,
} from "../../../src/index.ts"
import { randomModel, soundDescription } from "../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../support/random-system.ts"
import { randomValueModel, valueModelDescription } from "../../support/random-value-model.ts"
import { reaching, sameCount } from "../../support/reaching.ts"
import { slowRows } from "../../support/slow.ts"

const workers = names("w", 2)
const { action, always, eventually, model, reachable } = variables({
  lease: Schema.Literals([...workers, "nobody"]),
  working: record(workers, Schema.Boolean),
})

const lease = (expires: boolean, initial: ReadonlyArray<"nobody" | "w1"> = ["nobody"]) =>
  model({
    name: "A lease",
    initial: initial.map((lease) => ({ lease, working: () => false })),
    actions: {
      acquire: action({ w: workers }, (s, { w }) => s.lease === "nobody" && { lease: w, working: { [w]: true } }),
      ...(expires && { expire: action((s) => s.lease !== "nobody" && { lease: "nobody" }) }),
      finish: action({ w: workers }, (s, { w }) => s.working[w] && { working: { [w]: false } }),
    },
    properties: {
      alone: always((s) => !workers.every((w) => s.working[w])),
      used: reachable((s) => s.working.w2),
      fair: eventually((s) => s.lease === "w2"),
    },
  })

describe("the explorer", () => {
  it("lists the enabled steps with their changes and violations", () => {
    const explorer = new Explorer(lease(true))
    const start = explorer.sceneAt([])
    expect(start).toMatchObject({ model: "A lease", reached: [], steps: 0, beginnings: [] })
    expect(start.state).toEqual(["lease = nobody", "working.w1 = false", "working.w2 = false"])
    expect(start.next.map(({ name, says }) => [name, says])).toEqual([
      ["acquire(w1)", "acquire(w: w1)"],
      ["acquire(w2)", "acquire(w: w2)"],
    ])
    const { next } = explorer.sceneAt(["acquire(w1)", "expire"])
    expect(next.find(({ name }) => name === "acquire(w2)")).toEqual({
      name: "acquire(w2)",
      says: "acquire(w: w2)",
      changes: ["lease: nobody → w2", "working.w2: false → true"],
      isFault: false,
      violates: ["alone"],
    })
  })

  it("evaluates properties in the current state, and explains violations", () => {
    const { claims } = new Explorer(lease(true)).sceneAt(["acquire(w1)", "expire", "acquire(w2)"])
    expect(claims).toEqual([
      {
        name: "alone",
        kind: "always",
        verdict: "false",
        reason: "alone is false, since working.w1 = true, working.w2 = true",
      },
      { name: "used", kind: "reachable", verdict: "true" },
      { name: "fair", kind: "eventually", verdict: "open" },
    ])
  })

  it("tells apart steps whose arguments differ only in a lone surrogate", () => {
    const grants = [{ "\ud800": 1 }, { "\udc00": 1 }]
    const grant = action({ to: grants }, (_, { to }) => ({ lease: "\ud800" in to ? "w1" : "w2" }))
    const explorer = new Explorer({ ...lease(false), actions: { grant } })
    const reached = explorer.sceneAt([]).next.map(({ name }) => explorer.sceneAt([name]).state[0])
    expect(reached).toEqual(["lease = w1", "lease = w2"])
  })

  it("detects a revisited state", () => {
    expect(new Explorer(lease(true)).sceneAt(["acquire(w1)", "expire", "finish(w1)"]).again).toBe(0)
  })

  it("follows a path up to its first disabled step, and reports that step", () => {
    const { lost, reached, state } = new Explorer(lease(false)).sceneAt(["acquire(w1)", "expire", "acquire(w2)"])
    expect(reached).toEqual(["acquire(w1)"])
    expect(state[0]).toBe("lease = w1")
    expect(lost).toEqual({
      step: 2,
      reason: "expire is not enabled",
      steps: ["expire", "acquire(w2)"],
    })
  })

  it("accepts a path whose percent-encoding has changed", () => {
    const { action, model } = variables({ said: Schema.String })
    const words = ["100 %", "a/b", "{ü}", "x → y", "it's (so)"]
    const speaker = model({
      name: "speaker",
      initial: { said: "" },
      actions: { say: action({ word: words }, (_, { word }) => ({ said: word })) },
    })
    const explorer = new Explorer(speaker)
    for (const { name } of explorer.sceneAt([]).next) {
      expect(explorer.sceneAt([name])).toMatchObject({ reached: [name], steps: 1 })
      expect(name).not.toContain("/")
      for (const other of [name.replaceAll("%7B", "{").replaceAll("%C3%BC", "ü"), name.replaceAll("(", "%28")]) {
        expect(explorer.sceneAt([other]).reached).toEqual([name])
      }
    }
  })

  it("starts in any of several initial states", () => {
    const explorer = new Explorer(lease(true, ["nobody", "w1"]))
    expect(explorer.sceneAt([]).beginnings.map(({ changes, name }) => [name, changes]))
      .toEqual([["@2", ["lease: nobody → w1"]]])
    expect(explorer.sceneAt(["@2"])).toMatchObject({ reached: ["@2"], steps: 0, beginnings: [{ name: "@1" }] })
    expect(explorer.sceneAt(["@2", "expire"])).toMatchObject({ reached: ["@2", "expire"], steps: 1 })
    expect(explorer.sceneAt(["@3", "expire"]).lost).toEqual({
      step: 0,
      reason: "there is no initial state 3: the model has 2",
      steps: ["@3", "expire"],
    })
  })

  it("lists faults last, and names messages on unordered and FIFO networks", () => {
    for (const network of [unordered({ loss: 1 }), fifo({ loss: 1 })]) {
      const system = twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network, faults: { crashStop: 1 } })
      const { next } = new Explorer(system.model()).sceneAt([])
      const isFault = next.map((step) => step.isFault)
      expect(isFault).toEqual([...isFault].toSorted((one, other) => Number(one) - Number(other)))
      expect(next[0]?.says).toBe("p1 receives Prepare from coordinator")
      expect(next.map(({ says }) => says)).toContain("Prepare from coordinator to p1 is lost")
    }
  })

  it("shows the state and the error when a model function throws", () => {
    const { action, model } = variables({ n: Schema.Int })
    const broken = model({
      name: "broken",
      initial: { n: 0 },
      actions: {
        rise: action((s) => {
          if (s.n === 1) throw new Error("no further")
          return { n: s.n + 1 }
        }),
      },
    })
    const explorer = new Explorer(broken)
    expect(explorer.sceneAt([]).next).toHaveLength(1)
    const { error, next, state } = explorer.sceneAt(["rise"])
    expect({ next, state }).toEqual({ next: [], state: ["n = 1"] })
    expect(error).toBe("action rise threw: no further")
  })
})

describe("the state tables", () => {
  it("have a table per process, mark what the last step changed, and list a log entry by entry", () => {
    const Entry = Schema.Struct({ term: Schema.Int })
    const { input, next, process } = machine({
      durable: { term: Schema.Int, log: Schema.Array(Entry) },
      messages: Schema.TaggedStruct("Ping", {}),
    })
    const server = process({
      initial: { term: 1, log: [] },
      inputs: { append: input((state) => next({ ...state, log: [...state.log, { term: state.term }] })) },
      receive: {},
    })
    const logs = system({ name: "logs", processes: [named("a", server), named("b", server)], network: unordered() })
    const [a, b] = new Explorer(logs.model()).sceneAt(["a.append", "a.append"]).tables
    expect(a).toEqual({
      title: "a",
      fields: [
        { name: "term", text: "1", isChanged: false },
        {
          name: "log",
          text: "[{term: 1}, {term: 1}]",
          isChanged: true,
          items: [{ text: "term: 1", isChanged: false }, { text: "term: 1", isChanged: true }],
        },
      ],
    })
    expect(b?.fields.map(({ isChanged, text }) => [text, isChanged])).toEqual([["1", false], ["[]", false]])
  })

  it("are one table for a model without processes", () => {
    const { tables } = new Explorer(lease(true)).sceneAt(["acquire(w1)", "expire"])
    expect(tables.map(({ fields, title }) => [title, fields.map(({ isChanged, name }) => [name, isChanged])]))
      .toEqual([["Variables", [["lease", true], ["working.w1", false], ["working.w2", false]]]])
  })
})

describe("a configuration with a specification page", () => {
  const { constants, model, name } = twoPhaseCommitSuite.configurations.find(({ name }) => name === "blocked-2")!
  const page = twoPhaseCommitSuite.page!
  const narrated = (words: typeof page.words) =>
    new Explorer(model(constants), {}, undefined, { page: { ...page, words }, configuration: name })

  it("has the page's sentences and headline, and its counterexample has the fault last", async () => {
    const explorer = narrated({ Prepare: ({ process }) => `${process} is asked.` })
    const found = await Effect.runPromise(explorer.find([], { property: "nonBlocking" }))
    const path = "way" in found ? found.way : []
    expect(path.indexOf("stop(coordinator)")).toBe(4)
    const { claims, story, trace } = explorer.sceneAt(path)
    expect(trace).toMatch(/p1 is asked\.[^]*p2 is asked\./)
    expect(story?.title).toBe(page.configurations[name]?.story?.title)
    expect(claims.find(({ verdict }) => verdict === "false")?.meaning).toBe(page.claims?.["nonBlocking"])
    expect(explorer.sceneAt([]).next[0]?.sentence).toBe("p1 is asked.")
  })

  it("describes a step generically if its sentence throws", () => {
    const explorer = narrated({ Prepare: ({ after }) => after.missing.field })
    const [first] = explorer.sceneAt([]).next
    expect(first?.sentence).toBeUndefined()
    expect(explorer.sceneAt([first.name]).trace).toContain(first.says)
  })
})

describe("the shortest-path search", () => {
  const explorer = new Explorer(lease(true), { busy: (s) => workers.filter((w) => s["working"][w]) })
  const find = (path: ExplorerPath, wanted: SearchGoal) => Effect.runPromise(explorer.find(path, wanted))
  const none = async (expression: string) => {
    const found = await find([], { expression })
    return "none" in found ? found.none : found.way
  }

  it("extends the current path to a state that satisfies an expression", async () => {
    expect(await find(["acquire(w1)"], { expression: `lease === "w2" && !working.w1` }))
      .toEqual({ way: ["acquire(w1)", "expire", "acquire(w2)", "finish(w1)"] })
    expect(await find([], { expression: "s.working.w2" })).toEqual({ way: ["acquire(w2)"] })
    expect(await find([], { expression: "busy.length === 2" }))
      .toEqual({ way: ["acquire(w1)", "expire", "acquire(w2)"] })
    expect(await find(["acquire(w1)"], { expression: "working.w1" })).toEqual({ way: ["acquire(w1)"] })
  })

  it("finds counterexamples and witnesses", async () => {
    const broken = ["acquire(w1)", "expire", "acquire(w2)"]
    expect(await find([], { property: "alone" })).toEqual({ way: broken })
    expect(await find(["acquire(w2)"], { property: "alone" }))
      .toEqual({ way: ["acquire(w2)", "expire", "acquire(w1)"] })
    expect(await find([], { property: "used" })).toEqual({ way: ["acquire(w2)"] })
    // Liveness is checked from the initial states.
    expect(await find(broken, { property: "fair" })).toEqual({ way: [] })
  })

  it("continues from a state outside the constraint", async () => {
    const { action, model } = variables({ n: Schema.Int })
    const counter = model({
      name: "counter",
      initial: { n: 0 },
      constraint: (s) => s.n < 3,
      actions: { rise: action((s) => ({ n: s.n + 1 })) },
    })
    const outside = new Explorer(counter)
    expect(await Effect.runPromise(outside.find([], { expression: "n === 5" })))
      .toEqual({ none: expect.stringMatching(/^Not found in any of the 4 states .* include 0, 1, 2, 3\.$/) })
    expect(await Effect.runPromise(outside.find(["rise", "rise", "rise"], { expression: "n === 5" })))
      .toEqual({ way: ["rise", "rise", "rise", "rise", "rise"] })
  })

  it("rejects an invalid expression with a one-line reason", async () => {
    expect(await none(`lease === "nobody`)).toBe("not a JavaScript expression: Invalid or unexpected token")
    expect(await none(`leese === "w1"`)).toBe("unknown name leese; did you mean lease?")
    expect(await none("x")).toBe("unknown name x; expected one of: lease, working, busy, or the text \"x\"")
    expect(await none("lease")).toBe(
      "the expression evaluates to nobody, not to a boolean; compare it, as in lease === …",
    )
    expect(await none("working.w1.length.x")).toBe("no searched state has the field working.w1.length")
    expect(await none("lease.x()")).toMatch(/^expression lease\.x\(\) threw: .* is not a function$/)
    expect(await none(`lease === "w2" && working.w3.x`)).toMatch(
      /^property .* reads working\.w3, which is not declared/,
    )
  })
})

describe("an assignment in a condition", () => {
  const find = (expression: string) => Effect.runPromise(new Explorer(lease(true)).find([], { expression }))

  it.each([
    `lease = "w2" && working.w1`,
    `working.w1 && lease = "w2"`,
    `working.w1 && (lease = "w2")`,
    `Boolean([lease] = ["w2"])`,
    `[lease].some((holder) => holder = "w2")`,
    `[1].some(() => { let lease = 1; return lease > 0 }) && (lease = "w2") !== ""`,
    "process = true",
  ])("is rejected in %s", async (expression) => {
    expect(await find(expression)).toEqual({ none: "= assigns a value; write === to compare" })
  })

  it.each([["working.w1 ||= true", "||="], [`(lease += "!") !== ""`, "+="], ["++working.w1 > 0", "++"]])(
    "is rejected in %s",
    async (expression, operator) => {
      expect(await find(expression)).toEqual({ none: `a condition cannot change the state; remove ${operator}` })
    },
  )

  it.each([
    "[working.w1, working.w2].reduce((sum, is) => sum += Number(is), 0) === 1",
    "(() => { let n; n = 0; [working.w1, working.w2].forEach((is) => is && n++); return n === 1 })()",
  ])("may change the condition's own names in %s", async (expression) => {
    expect(await find(expression)).toEqual({ way: ["acquire(w1)"] })
  })
})

describe("a comparison of two records with the same tag", () => {
  const Role = Schema.Union([Schema.TaggedStruct("Idle", {}), Schema.TaggedStruct("Leader", { term: Schema.Int })])
  const { action, model } = variables({ a: Role, b: Role })
  const explorer = new Explorer(model({
    name: "two leaders",
    initial: { a: { _tag: "Leader", term: 1 }, b: { _tag: "Idle" } },
    actions: { elect: action(() => ({ b: { _tag: "Leader", term: 2 } })) },
  }))
  const find = (expression: string, from: ExplorerPath = []) => Effect.runPromise(explorer.find(from, { expression }))
  const DIFFERENT =
    "counted as different in a state where both were Leader, since their other fields differed; to ignore those,"
  const NOT_FOUND = "Not found in any of the 2 states reachable from here."

  it("suggests a comparison of the tags, which finds the state", async () => {
    expect(await find("a === b"))
      .toEqual({ none: `${NOT_FOUND} However, a and b ${DIFFERENT} compare a._tag with b._tag.` })
    expect(await find("a._tag === b._tag")).toEqual({ way: ["elect"] })
  })

  it.each(["[a].includes(b)", "new Set([a, b]).size === 1"])("is also explained in %s", async (expression) => {
    expect(await find(expression)).toEqual({ none: expect.stringContaining(`two records ${DIFFERENT}`) })
  })

  it("is also explained if it makes a state match", async () => {
    expect(await find("a !== b")).toEqual({ way: [] })
    expect(await find("a !== b", ["elect"]))
      .toEqual({ way: ["elect"], remark: expect.stringContaining(`This state matches, but a and b ${DIFFERENT}`) })
  })
})

describe("the example of a condition", () => {
  it.each<[string, Parameters<typeof variables>[0], object]>([
    [`pc[1] === "a b"`, { pc: record([1, 2], Schema.String) }, { pc: () => "a b" }],
    [`at["eu-west"] === "1"`, { at: record(["eu-west"], Schema.String) }, { at: () => "1" }],
    [`s["new"] === -1.5`, { new: Schema.Number }, { new: -1.5 }],
    ["s === 0", { s: Schema.Int }, { s: 0 }],
    ["s.hidden === 0", { hidden: Schema.Int }, { hidden: 0 }],
    ["chosen.size === 0", { chosen: set(["a"]) }, { chosen: [] }],
    ["log.length === 1", { log: Schema.Array(Schema.Int) }, { log: [7] }],
  ])("is %s, and is true", async (expression, declared, initial) => {
    const model = variables(declared).model({ name: "names", initial, actions: {} } as never)
    const explorer = new Explorer(model, { hidden: () => "by an expression" })
    expect(explorer.sceneAt([]).example).toBe(expression)
    expect(await Effect.runPromise(explorer.find([], { expression }))).toEqual({ way: [] })
  })
})

describe("a search for a value that is shown as none", () => {
  const { action, model } = variables({ vote: ["none", "a"], leader: [null, "a"] })
  const explorer = new Explorer(model({
    name: "a voter",
    initial: { vote: "none", leader: null },
    actions: { vote: action(() => ({ vote: "a", leader: "a" })) },
  }))
  const find = (expression: string) => Effect.runPromise(explorer.find([], { expression }))

  it.each([
    "vote && true",
    "!s.vote",
    "!vote",
    "(leader || vote) ? true : false",
    "[vote].some((one) => one)",
    "[vote].filter(Boolean).length > 0",
  ])("does not take it for true in %s", async (expression) => {
    expect(await find(expression)).toEqual({ none: expect.stringContaining(`compare it with "none"`) })
  })

  it.each([
    `vote !== "none"`,
    `Boolean(leader && vote === "a")`,
    `(leader || "none") !== "none"`,
    `(leader || vote) === "a"`,
    "[leader].filter(Boolean).length > 0",
  ])("finds %s", async (expression) => {
    expect(await find(expression)).toEqual({ way: ["vote"] })
  })
})

describe("a search that names fields", () => {
  const Role = Schema.Union([Schema.TaggedStruct("Idle", {}), Schema.TaggedStruct("Busy", { jobs: Schema.Int })])
  const { action, model } = variables({ role: Role, notes: Schema.Array(Schema.Struct({ text: Schema.String })) })
  const explorer = new Explorer(model({
    name: "a worker",
    initial: { role: { _tag: "Idle" }, notes: [] },
    actions: { start: action(() => ({ role: { _tag: "Busy", jobs: 1 }, notes: [{ text: "role.x" }] })) },
  }))

  it.each([
    `role === "Busy"`,
    `role === "busy"`,
    `role === { jobs: 1, _tag: "Busy" }`,
    `{ ...role, jobs: 1 } === role`,
    `notes !== []`,
    `notes.includes({ text: "role.x" })`,
    `["Busy", "Away"].indexOf(role) === 0`,
    `new Set([role, { _tag: "Idle" }]).size === 2`,
    `notes.some(({ text }) => text.length * (1 + 1) === 12)`,
    `(role.jobs ?? 0) - (2 - 1) === 0 && role.jobs != null`,
    "role.jobs === 1",
    `role["jobs"] > 0 && role !== "Idle"`,
    `notes[0].text === "role.x"`,
    `notes[0]?.text.startsWith("role") === true`,
    `[...s.notes].some((s) => s.text.length > 1)`,
    `typeof role.jobs === "number"`,
    `"number" === typeof role.jobs`,
    `notes[0].text.startsWith("role")`,
    `notes[0].text[notes.length] === "o"`,
    `1 === new Set(notes).size`,
    `notes.some((note) => /^role.x$/.test(note.text))`,
    "/Busy/.test(role)",
    `String(role) === "Busy"`,
    "`${role}\\t${role.jobs}` === 'Busy\\t1'",
    `[role, notes.length].join("-") === "Busy-1"`,
  ])("finds %s", async (expression) => {
    expect(await Effect.runPromise(explorer.find([], { expression }))).toEqual({ way: ["start"] })
  })

  const NOT_FOUND = "Not found in any of the 2 states reachable from here."

  const TESTED = `${NOT_FOUND} Where it was tested,`

  it.each([
    ["role.job === 1", "no searched state has the field role.job; did you mean jobs?"],
    ["role.job", "no searched state has the field role.job; did you mean jobs?"],
    [`notes.some((note) => note.test === "a")`, "no searched state has the field note.test; did you mean text?"],
    [`notes.some(({ test }) => test === "a")`, "no searched state has the field test; did you mean text?"],
    [`role === "bossy"`, `${TESTED} role is never "bossy"; its values include Idle, Busy.`],
    ["!s.role", `${TESTED} s.role is never falsy; its values include Idle, Busy.`],
    [
      "notes.join()()",
      "expression notes.join()() threw: it calls a value that is not a function, or iterates over one that is not a list",
    ],
    ["role > 1", "expression role > 1 threw: role is a record; use one of its fields: _tag"],
    ["notes > 1", "expression notes > 1 threw: notes is a collection; use notes.length"],
    ["role._tag.x()", "expression role._tag.x() threw: role._tag.x is not a function"],
    ["[...s.role].length > 0", "expression [...s.role].length > 0 threw: s.role is not a list or a set"],
    ["role.jobs = 1", "= assigns a value; write === to compare"],
    ["2 === role.jobs", `${TESTED} role.jobs is never 2; its values include 1.`],
    ["role._tag > 0", `${TESTED} role._tag is never a number; its values include Idle, Busy.`],
    [`notes.includes("x")`, `${TESTED} notes never includes "x"; its values include [], [{text: role.x}].`],
    [`role.endsWith("y")`, `expression role.endsWith("y") threw: role is a record; use one of its fields: _tag`],
    [`"x" in notes`, `expression "x" in notes threw: notes is a collection; use notes.includes(…)`],
    ["new Map([[role, 1]]).has(role)", "a Map would compare records by identity; use ===, filter or new Set"],
    ["Map.groupBy([role], (r) => r).size > 1", "groupBy would compare records by identity; use ===, filter or new Set"],
    ["notes.some((n) => { switch (n) {} })", "switch would compare records by identity; use ===, filter or new Set"],
    ["notes.some((n) => { const { text } = n })", "{ text } cannot be destructured here; read each field with a dot"],
    ["delete role.jobs", "a condition cannot change the state; remove delete"],
    ["role.jobs > 1", NOT_FOUND],
    [`notes[1].text === "a"`, NOT_FOUND],
  ])("explains why %s has no match", async (expression, none) => {
    expect(await Effect.runPromise(explorer.find([], { expression }))).toEqual({ none })
  })

  it.each(["role.jobs === undefined", `role.jobs === 1 || role === "Idle"`])(
    "finds %s before any state has the field, and names that field",
    async (expression) => {
      expect(await Effect.runPromise(explorer.find([], { expression }))).toEqual({
        way: [],
        remark: "This state matches, but no searched state has the field role.jobs; expected one of: _tag",
      })
    },
  )

  it("says that the search stopped at its limit, if a field is missing so far", async () => {
    expect(await Effect.runPromise(explorer.find([], { expression: "role.jobs === 1" }, { maxDepth: 1 })))
      .toEqual({ none: expect.stringContaining("stopped at its limit. So far, no searched state has the field") })
  })
})

describe("the violations of a path", () => {
  const { action, always, eventually, infinitelyOften, model } = variables({ at: Schema.Literals([0, 1, 2, 3]) })
  const move = (from: 0 | 1 | 2, to: 0 | 1 | 2 | 3) => action((s) => s.at === from && { at: to })
  const circling = (leave: ReturnType<typeof move>) =>
    model({
      name: "a circle with an exit",
      initial: { at: 0 },
      actions: { enter: fair(move(0, 1), "weak"), up: fair(move(1, 2), "weak"), down: fair(move(2, 1), "weak"), leave },
      properties: { leaves: eventually((s) => s.at === 3), returns: infinitelyOften((s) => s.at === 0) },
    })
  const optional = circling(move(2, 3))
  const lasso = ["enter", "up", "down"]
  const reasons = (model: AnyModel, path: ExplorerPath) =>
    new Explorer(model).sceneAt(path).claims.flatMap(({ name, reason, verdict }) =>
      verdict === "false" ? [`${name}: ${reason?.split(",")[0]}`] : []
    )

  it("include each liveness property that a fair cycle or a final stutter violates", () => {
    expect(reasons(optional, lasso))
      .toEqual(["leaves: steps 2 to 3 repeat forever", "returns: steps 2 to 3 repeat forever"])
    expect(reasons(optional, ["enter", "up", "leave"])).toEqual(["returns: the behaviour stutters forever"])
    expect(reasons(optional, ["enter", "up"])).toEqual([])
    expect(reasons(circling(fair(move(2, 3), "strong")), lasso)).toEqual([])
  })

  it("exclude a behaviour that only a bound ends", () => {
    const bounds: ReadonlyArray<Partial<AnyModel>> = [
      { goesOn: (s) => s["at"] === 3 },
      { boundOf: (s) => s["at"] === 3 ? "the exit" : undefined },
      { constraint: (s) => s["at"] < 3 },
    ]
    for (const bound of bounds) expect(reasons({ ...optional, ...bound }, ["enter", "up", "leave"])).toEqual([])
  })

  it("are those of its test and of its replay", () => {
    expect(new Explorer(optional).sceneAt(lasso).test).toContain(`expect(violation?.property).toBe("leaves")`)
    expect(replayed(optional, lasso.join("/"))).toMatchObject({ violation: { property: "leaves" }, trace: { loop: 1 } })
    expect(replayed(optional, "enter/up")).toMatchObject({ violation: undefined, difference: undefined })
  })

  it("keep the step at which a safety property first failed", () => {
    const { claims, violations } = new Explorer({ ...optional, properties: { low: always((s) => s.at < 2) } })
      .sceneAt([...lasso, "up", "down"])
    expect(claims[0].verdict).toBe("true")
    expect(violations).toEqual([{ property: "low", step: 2 }])
  })
})

describe("a path exported as a test", () => {
  it("reproduces the violation when replayed", () => {
    const test = (path: ExplorerPath) =>
      new Explorer(lease(true), {}, { lines: [`import { lease } from "./lease.ts"`], model: "lease" }).sceneAt(path)
        .test
    expect(test(["acquire(w1)", "expire", "acquire(w2)"])).toBe(`import { expect, test } from "vitest"
import { replay } from "touchstone/testing"
import { lease } from "./lease.ts"

test("this path violates alone", () => {
  const { difference, violation } = replay(lease, "acquire(w1)/expire/acquire(w2)")
  expect(difference).toBeUndefined()
  expect(violation?.property).toBe("alone")
})
`)
    expect(test(["acquire(w2)"])).toContain("expect(violation?.property).toBeUndefined()")

    expect(replayed(lease(true), "acquire(w1)/expire/acquire(w2)").violation?.property).toBe("alone")
    const { difference, trace } = replayed(lease(false), "http://127.0.0.1:1234/x/#/acquire(w1)/expire/acquire(w2)")
    expect(difference).toEqual({ step: 2, reason: "expire is not enabled" })
    expect(trace.steps).toHaveLength(2)
    expect(replayed(lease(true), "@2/expire").difference)
      .toEqual({ step: 0, reason: "there is no initial state 2: the model has 1" })
  })
})

describe("the neighbourhood of a state", () => {
  it("contains each state within two steps exactly once", () => {
    const { near } = new Explorer(lease(true)).sceneAt(["acquire(w1)", "expire"])
    expect(near.more).toBe(0)
    expect(near.states.map(({ isWrong, way }) => [way.join("/"), isWrong])).toEqual([
      ["", false],
      ["acquire(w1)", false],
      ["acquire(w2)", true],
      ["finish(w1)", false],
      ["acquire(w1)/finish(w1)", false],
      ["acquire(w2)/expire", true],
      ["acquire(w2)/finish(w1)", false],
      ["acquire(w2)/finish(w2)", false],
    ])
    expect(near.links).toContainEqual({ from: 3, to: 6, isFault: false })
  })
})

describe("the explorer on random models", () => {
  const kinds = new Set<string>()

  /** Asserts that no state on a sample path contradicts a property that the check proved or found unreachable. */
  const disproves = (explorer: Explorer, properties: Report["properties"]): void => {
    const verdicts = new Map(properties.map(({ kind, name, verdict }) => [name, [kind, verdict]]))
    for (let scene = explorer.sceneAt([]), step = 0; step < 6 && !scene.isOutside; step++) {
      for (const { name, verdict } of scene.claims) {
        if (verdict === "false") expect([name, verdicts.get(name)?.[1]]).not.toEqual([name, "holds"])
        if (verdict === "true") expect([name, ...verdicts.get(name) ?? []]).not.toEqual([name, "reachable", "violated"])
      }
      const next = scene.next[step * 5 % scene.next.length]
      if (next === undefined) break
      scene = explorer.sceneAt([...scene.reached, next.name])
    }
  }

  /** Asserts that the explorer confirms the counterexamples and witnesses of a check. */
  const agrees = (model: AnyModel): void => {
    const report = Effect.runSync(
      check(model, { maxStates: 300 }).pipe(
        Effect.catchTag("CheckFailed", ({ report }) => Effect.succeed({ ...report, properties: [] })),
      ),
    )
    const decided = report.properties.filter(({ trace }) => trace !== undefined)
    if (report.properties.length === 0) return
    const explorer = new Explorer(model)
    disproves(explorer, report.properties)
    for (const { kind, name, trace, verdict } of decided) {
      if (trace === undefined) continue
      const scene = explorer.sceneAt(explorer.pathOf(trace))
      expect(scene.steps).toBe(trace.steps.length - 1)
      if (scene.error !== undefined) continue
      const claim = scene.claims.find((claim) => claim.name === name)
      if (claim?.verdict === "open" && trace.loop === undefined) continue
      kinds.add(kind)
      expect([name, claim?.verdict]).toEqual([name, verdict === "violated" ? "false" : "true"])
    }
  }

  it("agrees with the search", async () => {
    const random = fc.oneof(
      { weight: 4, arbitrary: soundDescription.map((description) => () => randomModel(description)) },
      { weight: 3, arbitrary: valueModelDescription.map((description) => () => randomValueModel(description)) },
      { weight: 2, arbitrary: systemDescription.map((description) => () => randomSystem(description)) },
    )
    // The smallest slice would have to grow tenfold to have every kind of property.
    const wanted = ["always", "reachable", ...slowRows(["deadlockFree", "refines", "step"])]
    await fc.assert(
      fc.property(random, (modelOf) => agrees(modelOf())),
      reaching(45, sameCount(wanted, 1), () => sameCount(kinds, 1)),
    )
  })
})

it("marks lemmas and duties, and no guarantee", () => {
  const safe = always(() => true)
  const properties = { safe, supports: asLemma(safe), describes: { ...safe, isDuty: true as const } }
  const { claims } = new Explorer({ ...lease(true), properties }).sceneAt([])
  expect(claims.map(({ mark }) => mark)).toEqual([undefined, "lemma", "duty"])
})
