import { once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { type AddressInfo, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it, vi } from "vitest"
import { mutex } from "../../../../model-check/oracle/index.ts"
import {
  cut,
  experiment,
  type ExperimentOptions,
  kill,
  late,
  pause,
} from "../../../../model-check/testing/experiment/index.ts"
import { register } from "../../../../src/index.ts"
import "../../../../model-check/testing/vitest.ts"
import { lockServer } from "./lock-servers.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-clients-"))
afterAll(() => rmSync(folder, { recursive: true }))

let files = 0
/** The file of a client. */
const client = (text: string): string => {
  const file = join(folder, `${files++}.mjs`)
  writeFileSync(file, text)
  return file
}
const reading = client(`export default ({ call }) => call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value: 0 }))`)

const tried = (options: Partial<ExperimentOptions>) =>
  experiment({ object: register(0), clients: { file: reading, count: 1, turns: 2 }, ...options })

it("says in one sentence what cannot work on Windows, before it starts anything", async () => {
  const server = { name: "store", pid: process.pid, port: 1 }
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32")
  const refused = [
    tried({ faults: [pause({ milliseconds: 1 })] }),
    tried({ faults: [kill({})] }),
    tried({ servers: { server } }),
  ]
  platform.mockRestore()
  for (const { reason } of await Promise.allSettled(refused) as Array<PromiseRejectedResult>) {
    expect(reason.message).toContain("needs ps and SIGSTOP, which Windows lacks; run it on Linux, macOS or WSL")
  }
})

describe("a client that is none", () => {
  it.each([
    [
      "is missing",
      "./nowhere.ts",
      `./nowhere.ts is no client: there is no ${join(import.meta.dirname, "nowhere.ts")}, and no `,
    ],
    ["exports no function", client("export const turn = () => {}"), "it has no function as its default export"],
    ["does not load", client("throw new Error(\"no settings\")"), "no settings"],
  ])("since it %s", async (_, file, message) => {
    const refusal = { _tag: "ClientRefused", message: expect.stringContaining(message) }
    await expect(tried({ clients: { file, count: 1 } })).rejects.toMatchObject(refusal)
  })
})

describe("a client that fails", () => {
  it.each([
    [
      "it throws something of its own",
      `export default ({ turn }) => { if (turn === 1) throw new Error("a slip") }`,
      1,
      "a slip",
    ],
    [
      "nobody catches an error",
      "export default () => new Promise(() => setTimeout(() => { throw new Error(\"lost\") }))",
      0,
      "listen to \"error\"",
    ],
    [
      "it does not say what it was answered",
      `export default ({ call }) => call({ _tag: "Read" }, () => {})`,
      0,
      "nothing is no answer to Read; let its function give { _tag: \"ReadOk\", … }",
    ],
    ["its process ends", "export default () => process.exit(3)", undefined, "status 3"],
    ["it goes on without asking", "export default () => new Promise(() => {})", 0, "give a larger answersWithin"],
    [
      "it does not await an answer",
      `export default ({ call }) => Promise.all([1, 2].map(() => call({ _tag: "Read" }, () => new Promise((done) => setTimeout(done, 9)))))`,
      0,
      "await one call before the next",
    ],
  ])("since %s", async (_, text, turn, message) => {
    const clients = { file: client(text), count: 1, turns: 2 }
    const failure = { _tag: "ClientFailed", client: 0, turn, message: expect.stringContaining(message) }
    await expect(tried({ clients, answersWithin: 1_000 })).rejects.toMatchObject(failure)
  })
})

it("what a lock package gives to whoever has the lock is no answer, which is told", async () => {
  const file = client(`class Handle { own = this }
export default ({ call }) => call({ _tag: "Lock" }, async () => new Handle())`)
  await expect(tried({ object: mutex(), clients: { file, count: 1 } })).rejects.toThrow(
    "is no answer to Lock; let its function give { _tag: \"LockOk\", … }, or nothing, as \"async () => { await … }\" does",
  )
})

it("an experiment has an end, also if a client has none", async () => {
  const clients = { file: client("export default () => { for (;;); }"), count: 1 }
  await expect(tried({ clients, maxSeconds: 1 })).rejects.toThrow("client 0 failed: it has not ended within 1 s")
})

it("an experiment touches no process that the test has not started, and no other host", async () => {
  await using lock = await lockServer()
  const refused = (server: typeof lock, reason: string) =>
    expect(tried({ servers: { lock: server } })).rejects.toThrow(`the server lock cannot take part: ${reason}`)
  await refused({ ...lock, pid: process.pid }, `process ${process.pid} is none that this test has started`)
  // Another address of this machine, on which this test listens.
  const elsewhere = createServer().listen(0, "127.0.0.2")
  await once(elsewhere, "listening")
  const { address, port } = elsewhere.address() as AddressInfo
  await refused(
    { ...lock, port, host: address } as typeof lock,
    "it is on 127.0.0.2, and an experiment touches only what is on 127.0.0.1",
  )
  elsewhere.close()
  await expect(tried({ faults: [kill({ ...lock, pid: process.pid })] })).rejects.toThrow(
    "is none that this test has started",
  )
})

it("an experiment without an object or a client is refused", async () => {
  await expect(tried({ object: undefined as never })).rejects.toThrow("Give an object, such as mutex()")
  await expect(tried({ clients: undefined as never })).rejects.toThrow("give an object with file, count, turns")
  await expect(tried({ clients: { file: reading, count: 0 } })).rejects.toThrow("the number of clients is 0")
})

it("a fault that cannot be is refused before anything starts", async () => {
  const server = { name: "redis", pid: 0, port: 1 }
  const refused = (fault: ReturnType<typeof kill>, message: string) =>
    expect(tried({ object: mutex(), faults: [fault] })).rejects.toThrow(message)
  await refused(kill({ after: "Lokc" }), "unknown step \"Lokc\"; expected one of: Lock, TryLock, Unlock")
  await refused(kill({ client: 1 }), "kill({ client: 1 }): there is no client 1; they are 0 to 0")
  await refused(kill({ turn: 2 }), "there is no turn 2; they are 0 to 1")
  await refused(kill({ before: "Lock", after: "Unlock" }), "give one of before, after and during")
  await refused(pause({ milliseconds: -1 }), "-1 is no number of milliseconds")
  await refused(late(server, Number.NaN), "late(redis, NaN): NaN is no number of milliseconds")
  await refused(cut(server), "cut(redis): redis is none of the `servers` of this experiment; name it there")
})

it("a fault that never happened is told, and such a run shows nothing", async () => {
  const run = await tried({ faults: [kill({ client: 0, after: "Write" })] })
  expect(run.faults).toEqual([undefined])
  expect(run.missed).toEqual(["kill({ client: 0, after: \"Write\" }) never happened: no client does Write"])
  expect(() => expect(run).toBeLinearizable()).toThrow("never happened")
  expect(run.operations).toBeLinearizable(register(0))
})

it("what nobody has answered comes with the reason", async () => {
  const run = await tried({
    clients: {
      file: client(`export default ({ call }) => call({ _tag: "Read" }, () => { throw new Error("no route") })`),
      count: 1,
      turns: 2,
    },
  })
  expect(run.failures).toEqual(["Error: no route"])
  expect(() => expect(run).toBeLinearizable()).toThrow(
    "none of the 2 operations was answered, which shows nothing (Error: no route)",
  )
})
