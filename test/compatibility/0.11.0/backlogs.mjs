// A store whose nodes send several messages of one type to each peer in a step, which later releases may truncate.
export const node = ({ disk, id, peers }) => {
  const quorum = (key, offer) =>
    new Promise((resolve, reject) => {
      const replies = []
      setTimeout(reject, 100, new Error("no quorum"))
      for (const peer of peers) {
        peer.merge(key, offer).catch(() => {})
        peer.merge(key, offer).then((reply) => replies.push(reply) > peers.length / 2 && resolve(replies), () => {})
      }
    })
  const latest = async (key) => (await quorum(key)).reduce((a, b) => b.version > a.version ? b : a)
  const write = async (key, value) => {
    const { version } = await latest(key)
    await quorum(key, { version: (Math.floor(version / 10) + 1) * 10 + id, value })
  }
  return {
    merge(key, offer) {
      const held = disk.get(key) ?? { version: 0 }
      if (offer?.version > held.version) disk.set(key, offer)
      return held
    },
    // The bug: a read does not write back.
    read: async (key) => (await latest(key)).value,
    write,
  }
}
