// Nodes that send before they write, where later releases have a further crash point. The caller supplies the release.
const voter = ({ disk, id, peers }) => {
  let choice
  return {
    vote(candidate) {
      peers[id].ping().catch(() => {})
      disk.set("choice", choice ??= candidate)
      return choice === candidate
    },
    ping() {},
    async campaign() {
      const votes = await Promise.all(peers.map((peer) => peer.vote(id).catch(() => false)))
      return votes.filter(Boolean).length > peers.length / 2
    },
  }
}

const election = (world) => {
  let winners = 0
  for (const node of world.cluster("n", 3, voter).slice(0, 2)) {
    world.process(`client of ${node.name}`, async () => {
      if (await node.local.campaign().catch(() => false)) winners++
    }, { reliable: true })
  }
  world.invariant("oneWinner", () => winners <= 1)
}

const single = ({ disk, id, peers }) => {
  const data = new Map()
  return {
    ping() {},
    put(key, value, overwrites) {
      peers[id].ping().catch(() => {})
      disk.set("used", true)
      if (overwrites || !data.has(key)) data.set(key, value)
      return data.get(key)
    },
    propose: (value) => peers[0].put("decision", value, false),
    read: (key) => peers[0].put(key, undefined, false),
    write: (key, value) => peers[0].put(key, value, true),
  }
}

const commit = {
  recovers: true,
  state: (participant) => participant.state(),
  participant: ({ disk, vote }) => ({
    state: () => disk.get("state") ?? "working",
    prepare: () => (disk.set("state", vote ? "prepared" : "aborted"), vote),
    end: (commits) => disk.set("state", commits ? "committed" : "aborted"),
  }),
  coordinator: ({ disk, participants }) => ({
    async run() {
      const commits = (await Promise.all(participants.map((one) => one.prepare()))).every(Boolean)
      for (const one of participants) one.end(commits).catch(() => {})
      disk.set("decision", commits)
      return commits
    },
  }),
}

export const checksOf = ({ checkAtomicCommit, checkConsensus, checkReplicatedStore, simulate }) => ({
  exhaustive: (options) => simulate(election, { faults: { crash: 1 }, ...options }),
  swarm: (options) => simulate(election, { search: "swarm", ...options }),
  commit: (options) => checkAtomicCommit(commit, options),
  consensus: (options) => checkConsensus({ node: single }, options),
  store: (options) => checkReplicatedStore({ node: single }, options),
})
