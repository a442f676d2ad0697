/**
 * The entry point of one OS process of a {@link Cluster}: a server, or a client that runs turns in a loop.
 *
 * @module
 */
import { setTimeout as pause } from "node:timers/promises"
import { draw } from "../../model-check/engine/walk/random.ts"
import { HistoryFile } from "../../model-check/experiment/history-file.ts"
import { run, type RunningNode } from "../../src/runtime/index.ts"
import { deploymentOf, type Settings } from "./settings.ts"

const { acceptDataLoss, chosen, directory, history: path, life, name, peers, seed } = JSON.parse(
  process.argv[2],
) as Settings
const deployment = deploymentOf(chosen)

const own: { node?: RunningNode } = {}
const node: RunningNode = await run(deployment.system, {
  name,
  peers,
  directory,
  trace: false,
  acceptDataLoss,
  ...deployment.options(name, () => own.node as RunningNode),
})
own.node = node
// The shop starts a new instance each day; the other systems start a single one here.
if (deployment.steady === undefined) await node.begin()
void node.stopped.then(({ message }) => {
  console.error(message)
  process.exit(1)
})
// Exit with the parent, to avoid leaving an orphan.
process.on("disconnect", () => process.exit())
process.send?.("ready")

if (deployment.clients.includes(name)) {
  const client = `${name}.${life}`
  const history = new HistoryFile<any, any>(path)
  let drawn = 0
  const random = () => draw(seed + life, drawn++, 2 ** 32) / 2 ** 32
  const call = (operation: { readonly _tag: string }, work: () => Promise<unknown>) =>
    history.run(client, operation, work)
  while (true) {
    try {
      await deployment.turn({ node, client, random, call })
    } catch {
      // The outcome is already in the history. Back off, because an immediate retry would fail too.
      await pause(50)
    }
  }
}
