/**
 * What readers are told first of the files that belong to no suite: the problems that several protocols solve, and the parts that they have in common.
 *
 * @module
 */

/** A sentence for each, by its name: its line in the index, and the beginning of its page. */
export const PROBLEMS: { readonly [name: string]: string } = {
  "balance/counting": "A balancer that counts requests must also count those that end with a crash.",
  "balance/distribution": "Whatever the dice show, each server has its share on average.",
  "balance/fairness": "Only healthy servers get requests, and none is forgotten.",
  "balance/hashing": "When a server leaves, the keys of the others stay where they are.",
  "commit/atomic-commitment": "All databases commit, or none does, and the client hears the truth.",
  "commit/fail-stop":
    "A process that fails stops, and the others know it. Some protocols need that, and no real network promises it.",
  "commit/timer-discipline": "A process that is owed an answer has an alarm, and no other process has one.",
  "consensus/nack": "A server that refuses says why, so that the proposer need not guess.",
  "consensus/replicated-log": "Logs never contradict each other, and clients see one server.",
  "consensus/timer-discipline": "A server that waits for votes has an alarm, and no other server has one.",
  "lock/mutual-exclusion":
    "Only one client believes that it holds the lock. Whether only one writes is another question.",
  "lock/shared-lock": "Several hold the lock at once, but never too many, and never a reader beside a writer.",
  "lock/timer-discipline": "A lock ends by itself, and a client that relies on it knows when.",
  "replication/replicated-service": "However many servers there are, clients see one, and it answers.",
  "stateright/register": "Clients write once and then read, each time from another server.",
  "balance/balancer": "A balancer never throws dice: its caller says what they show, so it can be checked.",
  "balance/hash": "All balancers send a key to the same server, because they all count alike.",
  "balance/outlier-ejection": "A server that fails several times in a row gets a rest, but never all of them at once.",
  "balance/panic": "If hardly any server looks healthy, the balancer ignores that, and uses them all.",
  "balance/slow-start": "A new server is cold, so it gets only few requests at first.",
  "consensus/quorum-system": "How many servers must agree, and how many may be down.",
  "replication/view-service":
    "One place says which server serves. A server that was replaced can be recognised by its number.",
}
