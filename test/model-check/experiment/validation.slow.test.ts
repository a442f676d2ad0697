import { once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { type AddressInfo, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it, vi } from "vitest"
import {
  experiment,
  type ExperimentOptions,
  kill,
  latency,
  partition,
  pause,
} from "../../../model-check/experiment/index.ts"
import { mutex } from "../../../model-check/oracle/index.ts"
import { register } from "../../../src/index.ts"
import "../../../model-check/testing/vitest.ts"
import { lockServer } from "./lock-servers.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-clients-"))
afterAll(() => rmSync(folder, { recursive: true }))

let files = 0
/** Writes a client file, and returns its path. */
const client = (text: string): string => {
  const file = join(folder, `${files++}.mjs`)
  writeFileSync(file, text)
  return file
}
const reading = client(`export default ({ call }) => call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value: 0 }))`)

const tried = (options: Partial<ExperimentOptions>) =>
  experiment({ object: register(0), clients: { file: reading, count: 1, turns: 2 }, ...options })

it("rejects servers and faults on Windows before starting anything", async () => {
  const server = { name: "store", pid: process.pid, port: 1 }
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32")
  const rejected = [
    tried({ faults: [pause({ milliseconds: 1 })] }),
    tried({ faults: [kill({})] }),
    tried({ servers: { server } }),
  ]
  platform.mockRestore()
  for (const { reason } of await Promise.allSettled(rejected) as Array<PromiseRejectedResult>) {
    expect(reason.message).toContain("needs ps and SIGSTOP, which Windows lacks; run it on Linux, macOS or WSL")
  }
})

describe("a client file is rejected", () => {
  it.each([
    [
      "is missing",
      "./nowhere.ts",
      `./nowhere.ts is not a valid client: not found at ${join(import.meta.dirname, "nowhere.ts")} or `,
    ],
    ["exports no function", client("export const turn = () => {}"), "its default export is not a function"],
    ["does not load", client("throw new Error(\"no settings\")"), "no settings"],
  ])("if it %s", async (_, file, message) => {
    const rejection = { _tag: "ClientRefused", message: expect.stringContaining(message) }
    await expect(tried({ clients: { file, count: 1 } })).rejects.toMatchObject(rejection)
  })
})

describe("a client fails", () => {
  it.each([
    [
      "it throws something of its own",
      `export default ({ turn }) => { if (turn === 1) throw new Error("a slip") }`,
      1,
      "a slip",
    ],
    [
      "an error is uncaught",
      "export default () => new Promise(() => setTimeout(() => { throw new Error(\"lost\") }))",
      0,
      "add an \"error\" listener",
    ],
    [
      "it does not say what it was answered",
      `export default ({ call }) => call({ _tag: "Read" }, () => {})`,
      0,
      "nothing is not a result of Read; its function must return { _tag: \"ReadOk\", … }",
    ],
    ["its process ends", "export default () => process.exit(3)", undefined, "status 3"],
    ["it hangs without making a call", "export default () => new Promise(() => {})", 0, "raise operationTimeout"],
    [
      "it does not await an answer",
      `export default ({ call }) => Promise.all([1, 2].map(() => call({ _tag: "Read" }, () => new Promise((done) => setTimeout(done, 9)))))`,
      0,
      "await each call before the next",
    ],
  ])("if %s", async (_, text, turn, message) => {
    const clients = { file: client(text), count: 1, turns: 2 }
    const failure = { _tag: "ClientFailed", client: 0, turn, message: expect.stringContaining(message) }
    await expect(tried({ clients, operationTimeout: 1_000 })).rejects.toMatchObject(failure)
  })
})

it("rejects a lock library's handle as a result, and describes the expected format", async () => {
  const file = client(`class Handle { own = this }
export default ({ call }) => call({ _tag: "Lock" }, async () => new Handle())`)
  await expect(tried({ object: mutex(), clients: { file, count: 1 } })).rejects.toThrow(
    "is not a result of Lock; its function must return { _tag: \"LockOk\", … }, or nothing, like \"async () => { await … }\"",
  )
})

it("an experiment times out if a client loops forever", async () => {
  const clients = { file: client("export default () => { for (;;); }"), count: 1 }
  await expect(tried({ clients, maxSeconds: 1 })).rejects.toThrow("client 0 failed: it did not finish within 1 s")
})

it("an experiment touches no process that the test has not started, and no other host", async () => {
  await using lock = await lockServer()
  const rejected = (server: typeof lock, reason: string) =>
    expect(tried({ servers: { lock: server } })).rejects.toThrow(`the server lock cannot be used: ${reason}`)
  await rejected({ ...lock, pid: process.pid }, `process ${process.pid} was not started by this test`)
  // Another address of this machine, on which this test listens.
  const elsewhere = createServer().listen(0, "127.0.0.2")
  await once(elsewhere, "listening")
  const { address, port } = elsewhere.address() as AddressInfo
  await rejected(
    { ...lock, port, host: address } as typeof lock,
    "it is on 127.0.0.2, but an experiment only touches 127.0.0.1",
  )
  elsewhere.close()
  await expect(tried({ faults: [kill({ ...lock, pid: process.pid })] })).rejects.toThrow(
    "was not started by this test",
  )
})

it("rejects an experiment without an object or without clients", async () => {
  await expect(tried({ object: undefined as never })).rejects.toThrow(
    "needs a specification as its object, such as mutex()",
  )
  await expect(tried({ clients: undefined as never })).rejects.toThrow("expected an object with file, count, turns")
  await expect(tried({ clients: { file: reading, count: 0 } })).rejects.toThrow("the number of clients is 0")
})

it("rejects an invalid fault before starting anything", async () => {
  const server = { name: "redis", pid: 0, port: 1 }
  const rejected = (fault: ReturnType<typeof kill>, message: string) =>
    expect(tried({ object: mutex(), faults: [fault] })).rejects.toThrow(message)
  await rejected(kill({ after: "Lokc" }), "unknown step \"Lokc\"; expected one of: Lock, TryLock, Unlock")
  await rejected(kill({ client: 1 }), "kill({ client: 1 }): the client is 1; expected an integer from 0 to 0")
  await rejected(kill({ turn: 2 }), "the turn is 2; expected an integer from 0 to 1")
  await rejected(kill({ before: "Lock", after: "Unlock" }), "use only one of before, after and during")
  await rejected(pause({ milliseconds: -1 }), "-1 is not a positive number of milliseconds")
  await rejected(latency(server, Number.NaN), "late(redis, NaN): NaN is not a positive number of milliseconds")
  await rejected(partition(server), "cut(redis): redis is not one of the `servers` of this experiment; add it there")
})

it("reports a fault that was never injected, and fails assertions on that run", async () => {
  const run = await tried({ faults: [kill({ client: 0, after: "Write" })] })
  expect(run.faults).toEqual([undefined])
  expect(run.missed).toEqual(["kill({ client: 0, after: \"Write\" }) never happened: no client invoked Write"])
  expect(() => expect(run).toBeLinearizable()).toThrow("never happened")
  expect(run.operations).toBeLinearizable(register(0))
})

it("reports the failure reason if no operation completes", async () => {
  const run = await tried({
    clients: {
      file: client(`export default ({ call }) => call({ _tag: "Read" }, () => { throw new Error("no route") })`),
      count: 1,
      turns: 2,
    },
  })
  expect(run.failures).toEqual(["Error: no route"])
  expect(() => expect(run).toBeLinearizable()).toThrow(
    "none of the 2 operations completed, so the check is vacuous (Error: no route)",
  )
})
