import { Effect } from "effect"
import { spawn } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, expect, it } from "vitest"
import { startClient } from "../../../model-check/experiment/client-start.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-client-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** Blocks the event loop until a child has exited, as a busy process might. */
const busyUntilEnded = (pid: number): void => {
  const pause = new Int32Array(new SharedArrayBuffer(4))
  while (!/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"))) Atomics.wait(pause, 0, 0, 5)
}

it("receives a client's Done message even if its exit is reported first", async () => {
  const file = join(folder, "client.mjs")
  writeFileSync(file, "export default () => {}")
  const settings = {
    ...{ file: pathToFileURL(file).href, history: join(folder, "history.jsonl"), client: 0, turns: 1, seed: 1 },
    ...{ servers: {}, operationTimeout: 60_000, isTagged: false, acknowledgements: {}, owned: [], due: [] },
  }
  const given = await Effect.runPromise(Effect.scoped(Effect.gen(function*() {
    const client = yield* startClient(settings, () => {})
    yield* client.ready
    // Node reaps all exited children together, after its pending reads. So a second child lets the exit overtake the
    // message.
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
