/**
 * The guide's recipes for servers that start as daemons, or cannot announce another port.
 *
 * @module
 */
import { readFileSync, rmSync } from "node:fs"
import { dirname } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { checkRealStore, type ClusterNode, type RealStore } from "../../../model-check/experiment/index.ts"
import { program } from "../servers/debian.ts"
import { debianCommand } from "./debian-command.ts"
import { etcd } from "./etcd.ts"
import { redisCommand } from "./redis-command.ts"

const guide = readFileSync(new URL("../../../docs/real-clusters.md", import.meta.url), "utf8")

const check: typeof checkRealStore = async (store, options) => {
  const result = await checkRealStore({ ...store, timeout: 180_000 }, options)
  const { logs } = result
  if (logs !== undefined) onTestFinished(() => rmSync(logs, { recursive: true }))
  return result
}

it("an outage reaches a daemon under tini", async () => {
  const tini = await debianCommand("usr/bin/tini")
  const { path } = await program("usr/bin/redis-server")
  const script = `"$0" --port $1 --bind 127.0.0.1 --daemonize yes --pidfile pid --save '' && exec sleep 600`
  const atPrimary = ({ id, port }: ClusterNode, ...command: Array<string>) =>
    id === 0 ? redisCommand(port, ...command) : Promise.reject(new Error("a spare"))
  const { report } = await check(
    {
      nodes: 2,
      command: ({ port }) => [...tini, "-s", "--", "sh", "-c", script, path, `${port}`],
      isLeader: async ({ id }) => id === 0,
      write: (node, key, value) => atPrimary(node, "SET", key, value),
      read: (node, key) => atPrimary(node, "GET", key),
    },
    { without: ["partition", "pause", "crash"] },
  )
  expect(report).toMatch(/^violated[^]*n0, n1 are killed[^]*→ null/)
})

/** etcd with one number for the port that it binds and the port that it announces. */
const relayedEtcd = async (announced: string): Promise<RealStore> => {
  const source = /^const relayed = .*=> (\[[^]*?^\])/m.exec(guide)![1]
  const relayed = new Function("{ listen, advertise }", "command", `return ${source}`)
  const { env, path } = await program("usr/bin/socat")
  const variables = Object.entries({ ...env, PATH: `${dirname(path)}:${env["PATH"]}` }).map((pair) => pair.join("="))
  const store = await etcd()
  return {
    ...store,
    command: (node, nodes) => {
      const flags = store.command(node, nodes).map((flag) =>
        flag.startsWith("--listen-peer-urls")
          ? `--listen-peer-urls=http://127.0.0.2:${node.advertise.peer}`
          : flag.startsWith("--initial-")
          ? flag.replaceAll("127.0.0.1", announced)
          : flag
      )
      return ["env", ...variables, ...relayed(node, flags)]
    },
  }
}

it("partitions reach a server behind the guide's relay, without a warning", async () => {
  const { faults, report, warnings } = await check(await relayedEtcd("127.0.0.1"), { without: ["pause", "crash"] })
  expect(report).toMatch(/^passed/)
  expect(warnings).toEqual([])
  expect(faults[0].leader!.after).not.toBe(faults[0].leader!.before)
})

it("a server that announces the address behind its relay gets a warning, with a link to the recipe", async () => {
  const { isLeader: _, ...store } = await relayedEtcd("127.0.0.2")
  const { reason, report } = await check(store, { without: ["pause", "crash", "outage"] })
  expect(reason).toBe("leak")
  expect(report).toMatch(/n\d should announce 127\.0\.0\.1 \(see docs\/real-clusters\.md#servers-that-cannot-announce/)
})
