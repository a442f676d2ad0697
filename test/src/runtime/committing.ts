/**
 * A two-phase commit node in a child process of `processes.slow.test.ts`. It starts the transactions that its parent
 * sends, and reports their progress.
 *
 * @module
 */
import { run } from "../../../src/runtime/index.ts"
import { transfer } from "./transfer.ts"

const [name, directory, peers] = JSON.parse(process.argv[2])
const notifyParent = (message: unknown): void => void process.send?.(message)

const node = await run(transfer, {
  name,
  directory,
  peers,
  trace: true,
  milliseconds: 1_000,
  inputs: name === "coordinator" ? {} : { vote: (transaction: string) => ({ yes: transaction !== "t3" }) },
  changed: () => notifyParent("changed"),
  reply: (transaction, outcome) => notifyParent({ transaction, outcome }),
})
process.on("message", (transaction) => void node.begin(String(transaction)))
// Exit with the parent, so that no orphan is left.
process.on("disconnect", () => process.exit())
notifyParent("ready")
