import { writeFileSync } from "node:fs"
import { get } from "node:http"
import { connect } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { checkBalancer, checkLock, checkSaga } from "../../../model-check/conformance/index.ts"
import { freePorts } from "../../src/runtime/free-ports.ts"
import { Documents } from "./subjects/documents.ts"

const [port] = await freePorts(1)

/** A correct lock that first runs some code. */
const lockWith = (first: (db: any) => unknown, subject: object = {}) =>
  checkLock(
    {
      sharedClient: false,
      store: () => new Documents<string>(),
      client: (db, id) => ({
        tryAcquire: async () => (await first(db), db.put("lock", id, { at: 0 })),
        release: () => db.delete("lock"),
      }),
      ...subject,
    },
    { effort: 0.02 },
  )

const balancerWith = (first: () => unknown) =>
  checkBalancer({ policy: "random", create: () => ({ pick: async () => (await first(), "a") }) })

const messageOf = (check: Promise<unknown>): Promise<string> => check.then(String, ({ message }) => message)

describe.each<readonly [string, () => unknown, RegExp]>([
  ["fetch", () => fetch(`http://127.0.0.1:${port}`), /only in a method of the object that store returns/],
  ["node:http", () => get(`http://127.0.0.1:${port}`), /only in a method of the object that store returns/],
  ["a file", () => writeFileSync(join(tmpdir(), "touchstone-never"), ""), /only in a method of the object that store/],
  ["a socket", () => connect(port, "127.0.0.1"), /Only store may use a client of the test/],
])("the refusal of %s names no world", (_, escape, remedy) => {
  it("in a kit with a store", async () => {
    const message = await messageOf(lockWith(escape))
    expect(message).toMatch(remedy)
    expect(message).not.toContain("world")
  })

  it("in a kit without one", async () => {
    expect(await messageOf(balancerWith(escape))).toMatch(/:\d+\. A kit runs your code without real I\/O\. [^.]*\.$/)
  })
})

describe("an unrepeatable execution", () => {
  let calls = 0
  const counting = (db: Documents<string>) => db.get(`key ${++calls}`)

  it("shows the earlier request too, and says where the option for generated values belongs", async () => {
    const message = await messageOf(lockWith(counting))
    const [, now, earlier] = /now leads to:\n.*'key (\d+)'.*\nIn another execution, it led to:\n.*'key (\d+)'/.exec(
      message,
    )!
    expect(Number(earlier)).toBeLessThan(Number(now))
    expect(message).toMatch(/add remote: { volatile: true } beside store\.$/)
    expect(message).not.toMatch(/world|scenario/)
  })

  it("passes with that option", async () => {
    expect((await lockWith(counting, { remote: { volatile: true } })).verdict).toMatch(/holds|passed/)
  })
})

it("the refusal of a callback says where its option belongs", async () => {
  expect(await messageOf(lockWith((db) => db.get("key", () => {})))).toMatch(
    /callbacks: false.*remote: { … } beside store/,
  )
})

it("a report shows the timers of the implementation, but not those of the kit", async () => {
  const { report } = await checkSaga({
    store: () => ({}),
    orchestrator: (_, [first]) => ({
      async run(saga) {
        await new Promise((resolve) => setTimeout(resolve, 7))
        await first.execute(saga)
      },
    }),
  })
  expect(report).toMatch(/^checkSaga: progress is violated/)
  expect(report.match(/timer of \d+ ms/g)).toEqual(["timer of 7 ms"])
})
