/**
 * The symptoms by which the index lists failure scenarios.
 *
 * @module
 */

/** By the key that a story has in `troubles`: the heading, and the terms that people search for. Most common first. */
export const SYMPTOMS: { readonly [trouble: string]: readonly [heading: string, ...keywords: ReadonlyArray<string>] } =
  {
    "There are two leaders: split brain": ["Split brain: two leaders", "split brain", "two primaries", "dual master"],
    "Acknowledged writes are lost": ["Acknowledged writes are lost", "data loss", "lost write", "durability"],
    "A read shows old data": ["Stale reads", "replication lag", "eventual consistency"],
    "Everybody waits: deadlock, blocking": ["Deadlock or blocking", "hang", "stuck", "blocking"],
    "Two clients hold the lock": ["Two clients hold the lock", "expired lease", "mutex violation"],
    "Half of a transaction has happened": ["Partially committed transaction", "atomicity violation", "partial commit"],
    "Updates are lost": ["Lost updates", "overwritten", "write conflict"],
    "Something happens twice, such as a payment": [
      "Duplicate side effects",
      "double charge",
      "charged twice",
      "duplicate",
    ],
    "A process was paused, and does harm when it wakes up": [
      "A paused process acts on stale state",
      "GC pause",
      "zombie",
    ],
    "A server is taken for dead, and is not": ["A live server is suspected", "false positive", "false suspicion"],
    "Somebody is never served: starvation": ["Starvation", "unfair"],
    "One server gets all the requests": ["Hot spot: one backend is overloaded", "hot spot", "hotspot", "imbalance"],
    "A server gets no requests any more": ["A backend gets no traffic", "idle backend"],
    "Requests go to servers that are down": ["Requests reach failed backends", "502", "bad gateway"],
    "Requests are refused although servers are up": [
      "Requests are rejected despite healthy backends",
      "503",
      "unavailable",
    ],
    "A server leaves, and caches are empty": ["Cache misses after a membership change", "rehashing", "resharding"],
    "Everybody comes at the same moment": ["Thundering herd or retry storm", "stampede"],
  }
