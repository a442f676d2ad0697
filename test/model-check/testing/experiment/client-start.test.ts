import { Effect } from "effect"
import { spawn } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, expect, it } from "vitest"
import { startClient } from "../../../../model-check/testing/experiment/client-start.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-client-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** Does nothing at all until a child has ended, as a busy process may. */
const busyUntilEnded = (pid: number): void => {
  const pause = new Int32Array(new SharedArrayBuffer(4))
  while (!/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"))) Atomics.wait(pause, 0, 0, 5)
}

it("hears that a client is done, though it learns first that its process has ended", async () => {
  const file = join(folder, "client.mjs")
  writeFileSync(file, "export default () => {}")
  const settings = {
    ...{ file: pathToFileURL(file).href, history: join(folder, "history.jsonl"), client: 0, turns: 1, seed: 1 },
    ...{ servers: {}, answersWithin: 60_000, hasWords: false, plainAnswers: {}, owned: [], due: [] },
  }
  const given = await Effect.runPromise(Effect.scoped(Effect.gen(function*() {
    const client = yield* startClient(settings, () => {})
    yield* client.ready
    // Node looks after all children that have ended when one has, behind what it had to read before.
    return yield* Effect.promise(() =>
      new Promise((resolve, reject) => {
        const other = spawn("echo")
        other.stdout.once("data", () => {
          Effect.runPromise(client.run).then(resolve, reject)
          busyUntilEnded(client.pid)
        })
        busyUntilEnded(other.pid as number)
      })
    )
  })))
  expect(given).toBeUndefined()
})
