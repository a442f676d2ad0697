import { named, register } from "touchstone"
import { majority, multiPaxosServer } from "touchstone/consensus"
import { proof } from "touchstone/proof"

const unpaced = proof({ name: "unpaced", module: import.meta.url }, (any) => {
  const servers = any.names("s")
  const [quorums, object] = [majority(servers), register(0)]
  const { always } = any.system({
    processes: servers.map((self) => named(self, multiPaxosServer({ self, quorums, object }))),
  })
  return {
    unmarked: always("No heartbeat has a mark.", (s) => s.sent("Heartbeat").every(({ mark }) => mark === undefined)),
  }
})

export const small = unpaced.model(2)
