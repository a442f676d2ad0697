import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { expect, it } from "vitest"

const LINK = new URL("../../../model-check/experiment/link.ts", import.meta.url).href

/** Runs a script in which `proxy` forwards to `server` through `link`. Rejects if its process does not exit. */
const outputOf = (script: string) =>
  promisify(execFile)(process.execPath, [
    "--input-type=module",
    "-e",
    `import { once } from "node:events"
import { connect, createServer } from "node:net"
import { Link } from ${JSON.stringify(LINK)}
const server = createServer({ allowHalfOpen: true }, (socket) => socket.on("error", () => {}).unref())
await once(server.listen(0, "127.0.0.1"), "listening")
const link = new Link(server.address().port)
const proxy = createServer({ allowHalfOpen: true }, link.accept)
await once(proxy.listen(0, "127.0.0.1"), "listening")
const client = connect(proxy.address().port, "127.0.0.1").on("error", () => {})
const [[accepted], [served]] = await Promise.all([once(proxy, "connection"), once(server, "connection")])
${script}
link.close()
proxy.close()
server.close()
client.destroy()`,
  ], { timeout: 60_000, killSignal: "SIGKILL" })

it("lets the process exit after it resets a connection that is shutting down", async () => {
  // The link passes the end on within these ticks, and the shutdown completes only in the next turn of the event loop.
  const script = `client.write("connected")
await once(served.ref(), "data")
served.unref()
client.end()
await once(accepted, "end")
for (let tick = 0; tick < 5; tick++) await new Promise((resolve) => process.nextTick(resolve))`
  expect(await outputOf(script)).toEqual({ stdout: "", stderr: "" })
})

it("delivers a large backlog after a partition, without a warning about listeners", async () => {
  const script = `const heal = link.begin({ _tag: "Silent" })
client.end(Buffer.alloc(2 ** 25))
await once(accepted, "end")
heal()
let bytes = 0
await once(served.ref().on("data", (data) => bytes += data.length), "end")
console.log(bytes)`
  expect(await outputOf(script)).toEqual({ stdout: `${2 ** 25}\n`, stderr: "" })
})
