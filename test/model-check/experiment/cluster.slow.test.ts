import { spawn } from "node:child_process"
import { subscribe, unsubscribe } from "node:diagnostics_channel"
import { once } from "node:events"
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { connect, createServer, type Socket } from "node:net"
import { dirname, join } from "node:path"
import { text } from "node:stream/consumers"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import {
  type Cluster,
  type ClusterNode,
  experiment,
  type InjectedFault,
  isolate,
  kill,
  pause,
  type RealClusterOptions,
  startCluster,
} from "../../../model-check/experiment/index.ts"
import { treeOf } from "../../../model-check/experiment/process-tree.ts"
import { listeningPorts, ownersOf, socketsOf } from "../../../model-check/experiment/sockets.ts"
import { assertConsistent } from "../../../model-check/oracle/index.ts"
import { register } from "../../../src/index.ts"
import { withDaemon } from "./daemon.ts"
import { quorumClient, quorumCluster } from "./quorum-store.ts"

const runOn = (cluster: Cluster, ...faults: ReadonlyArray<InjectedFault>) =>
  experiment({
    object: register(null),
    clients: { file: "./quorum-store.ts", count: 1, turns: 3 },
    servers: cluster.servers,
    faults,
    operationTimeout: 60_000,
  })

describe("an experiment on a cluster", () => {
  it("isolates a node from its peers but not from clients, and shows that in a violation", async () => {
    await using cluster = await startCluster(quorumCluster("stale reads"))
    const run = await runOn(cluster, isolate(cluster.nodes[0], { turn: 1 }))
    const message = await (async () => assertConsistent(run.object, run))().then(String, String)
    expect(message).toMatch(/conflicting calls:\n[^]*n0 is isolated\n[^]*client 0: Read → /)
    const logs = /logs: (.*)/.exec(message)![1]
    expect(readFileSync(join(logs, "n2.log"), "utf8")).toContain("started")
    rmSync(logs, { recursive: true })
  })

  it("pauses a node, and restarts a killed one with its files", async () => {
    await using cluster = await startCluster(quorumCluster())
    const [node] = cluster.nodes
    const { pid } = node
    const run = await runOn(
      cluster,
      pause(node, { turn: 0, before: "Read", milliseconds: 50 }),
      kill(node, { turn: 2, after: "Read", milliseconds: 60_000 }),
    )
    expect(run.annotations.map((one) => one.text)).toEqual(["n0 is paused", "n0 resumes", "n0 is killed"])
    expect(run.warnings).toEqual([])
    assertConsistent(run.object, run)
    // The end of the experiment ends its faults.
    await expect.poll(() => quorumClient.read(node, "x"), { timeout: 60_000 }).toBeTypeOf("string")
    expect(node.pid).not.toBe(pid)
    expect(existsSync(join(node.directory, "data"))).toBe(true)
  })

  it("does not pass if the nodes bypass the partition", async () => {
    await using cluster = await startCluster(quorumCluster("bypass"))
    const run = await runOn(cluster, isolate(cluster.nodes[0], { turn: 1 }))
    expect(() => assertConsistent(run.object, run)).toThrow(/isolate\(n0, { turn: 1 }\) may have had no effect: n\d /)
  })

  it("does not pass if the nodes share a file, even if the partition never heals", async () => {
    const server = `require("node:http").createServer(({ url }, response) => {
  const [key, value] = JSON.parse(decodeURIComponent(url.slice(1)))
  if (value !== undefined) fs.writeFileSync("../" + key, JSON.stringify(value))
  response.end(fs.readFileSync("../" + key))
}).listen(process.argv[1], "127.0.0.1")`
    await using cluster = await startCluster({
      ...quorumCluster(),
      command: ({ port }) => [process.execPath, "-e", server, `${port}`],
    })
    const run = await runOn(cluster, isolate(cluster.nodes[0], { turn: 1 }))
    expect(() => assertConsistent(run.object, run)).toThrow("n0 has no connection to a peer through the proxies")
  })

  it("does not take the election after a leader's crash for the effect of a partition", async () => {
    const isLeader = async ({ id }: ClusterNode): Promise<boolean> => id === (Number.isNaN(leader.pid) ? 1 : 0)
    await using cluster = await startCluster({ ...quorumCluster("udp"), isLeader })
    const [leader, , follower] = cluster.nodes
    const run = await runOn(cluster, isolate(follower, { turn: 1 }), kill(leader, { turn: 2, after: "Read" }))
    expect(run.annotations.map((one) => one.text)).toContain("n1 becomes leader")
    expect(() => assertConsistent(run.object, run)).toThrow("may have had no effect")
  })

  it("does not pass if a fault has missed a daemon", async () => {
    await using cluster = await startCluster(withDaemon)
    const [other, node] = cluster.nodes
    writeFileSync(join(node.directory, "start"), "")
    await expect.poll(() => listeningPorts().has(node.listen["data"]), { timeout: 60_000 }).toBe(true)
    const [missed, hit] = [
      await runOn(cluster, pause(node, { turn: 1, milliseconds: 50 })),
      await runOn(cluster, pause(other, { turn: 1, milliseconds: 50 })),
    ]
    expect(() => assertConsistent(missed.object, missed)).toThrow("a process outside n1 listens on its listen.data")
    expect(hit.missed).toEqual([])
  })

  it("rejects faults that do not fit", async () => {
    await using cluster = await startCluster({ ...quorumCluster(), nodes: 1 })
    const [node] = cluster.nodes
    await expect(runOn(cluster, isolate({ ...node }))).rejects.toThrow("it needs a node of startCluster")
    await expect(runOn(cluster, kill(node, { restart: async () => node }))).rejects.toThrow("omit restart")
    await expect(cluster.leader()).rejects.toThrow("give the cluster `isLeader`")
  })
})

describe("the start of a cluster fails", () => {
  it.each([
    [["no-such-program"], /exited with status 127[^]*no-such-program.* not found/],
    [["true"], /A node must stay in the foreground/],
  ])("with the command %j", async (command, message) => {
    await expect(startCluster({ command: () => command })).rejects.toThrow(message)
  })

  it("with the last error of its setup, and the output of its nodes", async () => {
    const setup = () => Promise.reject(new Error("no table"))
    await expect(startCluster({ command: () => ["sleep", "600"], setup, timeout: 200 })).rejects.toThrow(
      /`setup` did not succeed within 200 ms; the last error was Error: no table\nThe output of n0 ends:/,
    )
  })

  it("on Windows, with the advice to use WSL", async () => {
    const { platform } = process
    Object.defineProperty(process, "platform", { value: "win32" })
    onTestFinished(() => void Object.defineProperty(process, "platform", { value: platform }))
    await expect(startCluster(quorumCluster())).rejects.toThrow("run it on Linux, macOS or WSL")
  })

  it("on macOS without lsof, before it starts a node", async () => {
    const { platform } = process
    Object.defineProperty(process, "platform", { value: "darwin" })
    vi.stubEnv("PATH", import.meta.dirname)
    onTestFinished(() => {
      Object.defineProperty(process, "platform", { value: platform })
      vi.unstubAllEnvs()
    })
    const command = vi.fn<RealClusterOptions["command"]>(() => ["true"])
    await expect(startCluster({ command })).rejects.toThrow("a cluster needs lsof on the PATH")
    expect(command).not.toHaveBeenCalled()
  })

  it("if a node does not listen", async () => {
    await expect(startCluster({ command: () => ["sleep", "600"], timeout: 200 })).rejects.toThrow(
      "n0, n1, n2 did not listen on listen.client",
    )
  })
})

it("another user can reach a node's directory, but can read nothing until it is handed over", async () => {
  await using cluster = await startCluster({ ...quorumCluster(), nodes: 1 })
  const [{ directory }] = cluster.nodes
  const modes = [dirname(directory), directory, `${directory}.log`].map((path) => statSync(path).mode & 0o777)
  expect(modes).toEqual([0o711, 0o700, 0o600])
})

it("a log shows the command as a shell would take it", async () => {
  const command: RealClusterOptions["command"] = (...args) => ["env", "A=b c", ...quorumCluster().command(...args)]
  await using cluster = await startCluster({ ...quorumCluster(), command, nodes: 1 })
  expect(readFileSync(`${cluster.nodes[0].directory}.log`, "utf8")).toMatch(/^\$ env 'A=b c' /)
})

it.each([["exit 2", 60_000], ["sleep 600", 200]])("an error after `%s` omits the command", async (script, timeout) => {
  const command = () => ["sh", "-c", script, "--requirepass", "sec\nret"]
  await expect(startCluster({ command, nodes: 1, timeout })).rejects.toThrow(/ ends:\n {2}\(none\)$/)
})

it("stops every process of every node before it kills any", async () => {
  const { command, timeout } = quorumCluster()
  const twoProcesses: typeof command = (...args) => ["sh", "-c", `"$@"; exit`, "sh", ...command(...args)]
  const cluster = await startCluster({ command: twoProcesses, nodes: 2, timeout: timeout! })
  const pids = cluster.nodes.flatMap(({ pid }) => treeOf(pid))
  const signal = vi.spyOn(process, "kill")
  onTestFinished(() => signal.mockRestore())
  await cluster.close()
  expect(signal.mock.calls.map(([, name]) => name)).toEqual([...Array(4).fill("SIGSTOP"), ...Array(4).fill("SIGKILL")])
  expect(new Set(signal.mock.calls.map(([pid]) => pid))).toEqual(new Set(pids))
})

it("the operating system lists the sockets of a node", async () => {
  await using cluster = await startCluster({ ...quorumCluster("udp"), nodes: 1 })
  const [{ listen, pid, port }] = cluster.nodes
  const client = connect(port, "127.0.0.1").on("error", () => {})
  await expect.poll(() => socketsOf([pid]), { timeout: 60_000 }).toHaveLength(4)
  const onLoopback = { pid, isTcp: true, isLoopback: true, remotePort: 0, isToLocalhost: false }
  const expected = new Set([
    { ...onLoopback, port },
    { ...onLoopback, port: listen.peer },
    { ...onLoopback, port, remotePort: client.localPort, isToLocalhost: true },
    { ...onLoopback, isTcp: false, port: expect.any(Number) },
  ])
  expect(new Set(socketsOf([pid]))).toEqual(expected)
  const ends = [{ port: client.localPort!, remotePort: port }, { port, remotePort: client.localPort! }]
  expect(ownersOf([pid, process.pid], ends)).toEqual([process.pid, pid])
  client.destroy()
})

it("a proxy waits a moment for a port that its node is about to open", async () => {
  const options: RealClusterOptions<any> = { ...quorumCluster(), ports: ["client", "peer", "late"], nodes: 1 }
  await using cluster = await startCluster(options)
  const [{ advertise, listen }] = cluster.nodes
  const server = createServer((socket) => socket.end("welcome"))
  onTestFinished(() => void server.close())
  // The port opens once the proxy has been refused.
  const onSocket = (message: unknown) =>
    (message as { socket: Socket }).socket.once(
      "error",
      () => server.listening || server.listen(listen["late"], "127.0.0.1"),
    )
  const client = connect(advertise["late"], "127.0.0.1")
  subscribe("net.client.socket", onSocket)
  onTestFinished(() => void unsubscribe("net.client.socket", onSocket))
  expect(await text(client)).toBe("welcome")
  await once(server.close(), "close")
  unsubscribe("net.client.socket", onSocket)
  await expect(text(connect(advertise["late"], "127.0.0.1"))).rejects.toThrow("ECONNRESET")
})

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

it.each(["SIGINT", "SIGKILL"] as const)("%s leaves no process or file, even of a paused node", async (signal) => {
  const urlOf = (path: string) => JSON.stringify(new URL(path, import.meta.url).href)
  const script = `import { startCluster } from ${urlOf("../../../model-check/experiment/cluster.ts")}
import { pauseTree, treeOf } from ${urlOf("../../../model-check/experiment/process-tree.ts")}
import { quorumCluster } from ${urlOf("./quorum-store.ts")}
const { command, timeout } = quorumCluster()
// The supervisor starts the server in a process group of its own.
const supervisor = 'child_process.spawn(process.argv[1], process.argv.slice(2), { detached: true, stdio: "inherit" })'
const supervised = (...args) => ["sh", "-c", 'sleep 600 & exec "$@"', "sh", process.execPath, "-e", supervisor, ...command(...args)]
const { nodes } = await startCluster({ command: supervised, nodes: 2, timeout })
pauseTree(nodes[0].pid)
console.log(JSON.stringify({ pids: nodes.flatMap(({ pid }) => treeOf(pid)), directory: nodes[0].directory }))`
  const test = spawn(process.execPath, ["--input-type=module", "-e", script], { stdio: ["ignore", "pipe", "inherit"] })
  const { directory, pids } = JSON.parse(String(await once(test.stdout, "data")))
  expect(pids.filter(isRunning)).toHaveLength(6)
  test.kill(signal)
  await expect.poll(() => pids.filter(isRunning), { timeout: 60_000 }).toEqual([])
  await expect.poll(() => existsSync(dirname(directory)), { timeout: 60_000 }).toBe(false)
})
