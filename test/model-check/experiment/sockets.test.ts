import * as fc from "fast-check"
import { expect, it } from "vitest"
import { parseLsof } from "../../../model-check/experiment/sockets.ts"
import { models, replay } from "../../support/replay.ts"

const HOSTS = { "127.0.0.1": true, "[::1]": true, "[::127.0.0.1]": true, "*": false, "10.127.0.1": false }

it("reads the sockets from the output of lsof, and skips one that is not bound", async () => {
  const port = fc.integer({ min: 1, max: 65_535 })
  const socket = fc.record({
    isTcp: fc.boolean(),
    host: fc.constantFrom(...Object.entries(HOSTS)),
    port,
    remotePort: fc.oneof(fc.constant(0), port),
  })
  await fc.assert(
    fc.property(fc.array(fc.tuple(port, fc.array(socket))), (processes) => {
      const output = processes.flatMap(([pid, sockets]) => [
        `p${pid}\nf3\nPUDP\nn*:*\n`,
        ...sockets.map(({ host: [host], isTcp, port, remotePort }) =>
          `f4\nP${isTcp ? "TCP" : "UDP"}\nn${host}:${port}${remotePort === 0 ? "" : `->${host}:${remotePort}`}\n`
        ),
      ])
      expect(parseLsof(output.join(""))).toEqual(
        processes.flatMap(([pid, sockets]) =>
          sockets.map(({ host: [host, isLoopback], ...others }) => ({
            pid,
            isLoopback,
            isToLocalhost: others.remotePort > 0 && ["127.0.0.1", "[::127.0.0.1]"].includes(host),
            ...others,
          }))
        ),
      )
    }),
    { numRuns: models(200), ...replay },
  )
})
