/**
 * Load balancers in several styles.
 *
 * @module
 */
import { Effect, Random } from "effect"
import { randomInt } from "node:crypto"
import { setImmediate as nextTurn } from "node:timers/promises"
import { checkBalancer } from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

export const ring = family("a ring with a cursor", {
  "skips only one failed backend": "onlyHealthy",
  "gives a failed backend's turn to its neighbour": "fairShare",
  "awaits between reading and moving the cursor": "fairShare",
  "throws on a recovery": "progress",
}, (bug, options) =>
  checkBalancer({
    policy: "roundRobin",
    create: (backends) => {
      const failed = new Set<string>()
      const at = (index: number): string => backends[index % backends.length].name
      let cursor = 0
      setInterval(() => {}, 5_000)
      return {
        setHealth(name, healthy) {
          if (healthy && bug === "throws on a recovery") throw new Error("unknown backend")
          return healthy ? failed.delete(name) : failed.add(name)
        },
        async pick() {
          let index = cursor
          const last = cursor + (bug === "skips only one failed backend" ? 1 : backends.length)
          while (index < last && failed.has(at(index))) index++
          if (bug === "awaits between reading and moving the cursor") await nextTurn()
          cursor = (bug === "gives a failed backend's turn to its neighbour" ? cursor : index) + 1
          return at(index)
        },
      }
    },
  }, options))

export const balancers = [
  ring,
  family("a queue of healthy backends", {
    "adds a healthy backend again": "fairShare",
    "removes another backend if a failure is repeated": "progress",
  }, (bug, options) =>
    checkBalancer({
      policy: "roundRobin",
      create: (backends) => {
        let queue = backends.map(({ name }) => name)
        return {
          setHealth(name, healthy) {
            if (healthy) {
              if (!queue.includes(name) || bug === "adds a healthy backend again") queue.push(name)
            } else if (bug === "removes another backend if a failure is repeated") queue.splice(queue.indexOf(name), 1)
            else queue = queue.filter((other) => other !== name)
          },
          pick() {
            queue.push(...queue.splice(0, 1))
            return queue[0]
          },
        }
      },
    }, options)),
  family("a cycle that restarts at a random position", {
    "restarts at the first backend": "fairShare",
    "keeps its counter while its list shifts": "fairShare",
  }, (bug, options) =>
    checkBalancer({
      policy: "weightedRoundRobin",
      dynamicWeights: true,
      create: (backends) => {
        const slotsOf = () => backends.flatMap(({ name, weight }) => Array<string>(weight).fill(name))
        let [slots, next] = [slotsOf(), 0]
        return {
          setWeight(name, weight) {
            backends.find((other) => other.name === name)!.weight = weight
            slots = slotsOf()
            if (bug !== "keeps its counter while its list shifts") next = bug ? 0 : randomInt(slots.length || 1)
          },
          pick: () => slots[next++ % slots.length],
        }
      },
    }, options)),
  family(
    "interleaved rounds, as in LVS",
    { "restarts its weights at each change": "fairShare" },
    (bug, options) =>
      checkBalancer({
        policy: "weightedRoundRobin",
        create: (backends) => {
          const down = new Set<string>()
          const highest = Math.max(...backends.map(({ weight }) => weight))
          let [index, level] = [-1, 0]
          return {
            setHealth(name, healthy) {
              if (bug !== undefined && healthy === down.has(name)) level = 0
              return healthy ? down.delete(name) : down.add(name)
            },
            pick() {
              while (down.size < backends.length) {
                index = (index + 1) % backends.length
                if (index === 0) level--
                if (level <= 0) level = highest
                if (backends[index].weight >= level && !down.has(backends[index].name)) return backends[index].name
              }
              return null
            },
          }
        },
      }, options),
  ),
  family("earliest deadline first", {
    "floods a backend that has recovered": "fairShare",
    "inverts the weights": "fairShare",
    "postpones a backend on each health check": "fairShare",
  }, (bug, options) =>
    checkBalancer({
      policy: "weightedRoundRobin",
      create: (backends) => {
        const entries = backends.map(({ name, weight }) => {
          const stride = bug === "inverts the weights" ? weight : 60 / weight
          return { name, stride, deadline: stride, healthy: true }
        })
        let now = 0
        return {
          setHealth(name, healthy) {
            const entry = entries.find((other) => other.name === name)!
            if (entry.healthy === healthy && bug === undefined) return
            entry.healthy = healthy
            if (bug !== "floods a backend that has recovered") entry.deadline = now + entry.stride
          },
          async pick() {
            await nextTurn()
            const [first] = entries.filter(({ healthy }) => healthy).toSorted((a, b) => a.deadline - b.deadline)
            if (first === undefined) return null
            now = first.deadline
            first.deadline += first.stride
            return first.name
          },
        }
      },
    }, options)),
  family("rejection sampling", {
    "reduces three random bits modulo the size": "fairShare",
    "gives up after ten draws": "progress",
  }, (bug, options) =>
    checkBalancer({
      policy: "random",
      create: (backends) => {
        const healthy = new Set(backends.map(({ name }) => name))
        return {
          setHealth: (name, isUp) => isUp ? healthy.add(name) : healthy.delete(name),
          pick() {
            const range = bug === "reduces three random bits modulo the size" ? 8 : backends.length
            for (let left = bug === "gives up after ten draws" ? 10 : Infinity; left > 0 && healthy.size > 0; left--) {
              const { name } = backends[randomInt(range) % backends.length]
              if (healthy.has(name)) return name
            }
            throw new Error("no backend")
          },
        }
      },
    }, options)),
  family(
    "the highest random key, in Effect",
    { "multiplies the key by the weight": "fairShare" },
    (bug, options) =>
      checkBalancer({
        policy: "weightedRandom",
        create: (backends) => ({
          pick: () =>
            Effect.forEach(
              backends,
              ({ weight }) => Effect.map(Random.next, (x) => bug ? x * weight : x ** (1 / weight)),
            )
              .pipe(Effect.map((keys) => backends[keys.indexOf(Math.max(...keys))].name)),
        }),
      }, options),
  ),
  family("tickets from random bytes", {
    "reduces one byte modulo the number of tickets": "fairShare",
    "keeps the tickets of a degraded backend": "fairShare",
  }, (bug, options) =>
    checkBalancer({
      policy: "weightedRandom",
      dynamicWeights: true,
      create: (backends) => {
        const ticketsOf = () => backends.flatMap(({ name, weight }) => Array<string>(weight).fill(name))
        let tickets = ticketsOf()
        return {
          setWeight(name, weight) {
            const backend = backends.find((other) => other.name === name)!
            if (bug?.startsWith("keeps the tickets") && weight > 0 && backend.weight > 0) return
            backend.weight = weight
            tickets = ticketsOf()
          },
          pick: () => tickets[randomInt(bug?.startsWith("reduces") ? 256 : 2 ** 32) % tickets.length],
        }
      },
    }, options)),
  family("counters of connections", {
    "awaits between choosing and counting": "leastLoaded",
    "resets the count of a recovered backend": "leastLoaded",
    "keeps the old weight of a degraded backend": "leastLoaded",
  }, (bug, options) =>
    checkBalancer({
      policy: "weightedLeastConnections",
      dynamicWeights: true,
      create: (backends) => {
        const hosts = backends.map((backend) => ({ ...backend, active: 0, isUp: true }))
        const host = (name: string) => hosts.find((other) => other.name === name)!
        return {
          setHealth(name, isUp) {
            if (isUp && !host(name).isUp && bug === "resets the count of a recovered backend") host(name).active = 0
            host(name).isUp = isUp
          },
          setWeight(name, weight) {
            const isStale = bug === "keeps the old weight of a degraded backend" && weight > 0 && host(name).weight > 0
            if (!isStale) host(name).weight = weight
          },
          release: (name) => host(name).active--,
          async pick() {
            const [best] = hosts.filter(({ isUp, weight }) => isUp && weight > 0)
              .toSorted((a, b) => (a.active + 1) / a.weight - (b.active + 1) / b.weight)
            if (bug === "awaits between choosing and counting") await nextTurn()
            if (best !== undefined) best.active++
            return best?.name
          },
        }
      },
    }, options)),
]
