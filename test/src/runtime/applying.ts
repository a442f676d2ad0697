/**
 * A served two-phase commit node in a child process of `serve.slow.test.ts`. A participant's database is a folder, with a
 * file for each transaction. It hangs in the callback that its parent names, so that the parent can kill it there.
 *
 * @module
 */
import { Effect } from "effect"
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { serve, sqliteStore, tcpTransport } from "../../../src/runtime/index.ts"
import { transfer } from "./transfer.ts"

const [name, directory, peers, hangsIn] = JSON.parse(process.argv[2])
const tell = (message: string) => Effect.sync(() => void process.send?.(message))
const reach = (callback: string) => callback === hangsIn ? Effect.andThen(tell("hangs"), Effect.never) : Effect.void
const fileOf = (id: string): string => join(directory, name, id)
const node = { milliseconds: 60_000, store: sqliteStore(join(directory, `${name}.sqlite`)) }

const participant = Effect.gen(function*() {
  mkdirSync(join(directory, name), { recursive: true })
  yield* serve(transfer, {
    ...node,
    name: name as "p1" | "p2",
    inputs: {
      vote: Effect.fnUntraced(function*(id) {
        writeFileSync(fileOf(id), "prepared")
        yield* reach("vote")
        return { yes: true }
      }),
    },
    changed: Effect.fnUntraced(function*(id, { decision }) {
      if (decision === "none") return
      yield* reach("changed")
      if (existsSync(fileOf(id))) writeFileSync(fileOf(id), decision)
      yield* tell("applied")
    }),
  })
  yield* tell("ready")
})

const coordinator = Effect.gen(function*() {
  const { begin, until } = yield* serve(transfer, { ...node, name: "coordinator" })
  yield* begin("t1")
  yield* tell(yield* until(({ aborted, committed }) => committed ? "committed" : aborted && "aborted", "t1"))
})

// Exit with the parent, so that no orphan is left.
process.on("disconnect", () => process.exit())
await Effect.andThen(name === "coordinator" ? coordinator : participant, Effect.never).pipe(
  Effect.scoped,
  Effect.provide(tcpTransport({ system: transfer.definition.name, peers })),
  Effect.runPromise,
)
