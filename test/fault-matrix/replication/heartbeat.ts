import { accurate, detects } from "../../../spec/replication/index.ts"
import { heartbeats, minTimeout } from "../../../src/replication/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const servers = ["s1"]
const delay = { min: 0, max: 1 }
const timeout = minTimeout(2, {}, delay)

export const matrices = [faultMatrix({
  title: "One server, with the shortest safe timeout",
  roles: { server: servers, watcher: ["watcher"] },
  networks: ["unordered", "fifo"],
  delay,
  system: ({ faults, network }) => heartbeats({ servers, period: 2, timeout, clock: {}, network, faults }),
  safety: (system) => accurate(system, servers),
  progress: (system) => detects(system, servers),
  // The watcher starts to suspect the server, or a heartbeat resets its timer.
  completes: (before, after) => {
    const [earlier, later] = [before, after].map(({ timers }) =>
      timers.where({ _tag: "Timer", process: "watcher" })[0]?.at
    )
    return later > earlier || after.suspected.watcher.length > before.suspected.watcher.length
  },
  assumptions: [
    {
      text: "Every heartbeat arrives within the delay bound, and no process pauses.",
      brokenBy: ["loss", "partitions", "links", "pause"],
      forfeits: ["accurate"],
    },
    {
      text: "A server does not restart; one that does stays suspected until its next heartbeat arrives.",
      brokenBy: ["crashRecovery of server", "replacement of server"],
      forfeits: ["accurate"],
    },
    {
      text: "The watcher keeps running.",
      brokenBy: ["crashStop of watcher"],
      forfeits: ["complete", "trustsAgain", WITNESS],
    },
  ],
  limits: { safety: { maxStates: 1_000, walks: 20, depth: 60 } },
})]
