// The scenarios of aof-wait-tokens.jsonl. That release sent WAITAOF to the real server, which had no replica.
import assert from "node:assert"

// Redis 7.0 lacks the command.
const isReplicated = (redis) => redis.call("WAITAOF", 0, 1, 1).then(([, replicas]) => replicas === 1, () => false)

export const repeatsAfterTimeout = (connect) => (world) =>
  world.process("a", async () => {
    const redis = connect()
    await redis.incr("n")
    if (!await isReplicated(redis)) await redis.incr("n")
    assert.equal(await redis.get("n"), "1")
  })

export const losesLaterWrite = (connect) => (world) =>
  world.process("a", async () => {
    const redis = connect()
    await isReplicated(redis)
    await redis.set("key", "value")
    assert.equal(await redis.get("key"), "value")
  })
