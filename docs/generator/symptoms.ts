/**
 * The symptoms by which the index lists failure scenarios.
 *
 * @module
 */

/** The symptoms that a story may have in `troubles`, most common first, with the terms that people search for. */
export const SYMPTOMS: { readonly [symptom: string]: ReadonlyArray<string> } = {
  "Split brain: two leaders": ["split brain", "two primaries", "dual master"],
  "Acknowledged writes are lost": ["data loss", "lost write", "durability"],
  "Stale reads": ["replication lag", "eventual consistency"],
  "Deadlock or blocking": ["hang", "stuck", "blocking"],
  "Two clients hold the lock": ["expired lease", "mutex violation"],
  "Partially committed transaction": ["atomicity violation", "partial commit"],
  "Lost updates": ["overwritten", "write conflict"],
  "Duplicate side effects": ["double charge", "charged twice", "duplicate"],
  "A paused process acts on stale state": ["GC pause", "zombie"],
  "A live server is suspected": ["false positive", "false suspicion"],
  Starvation: ["unfair"],
  "Hot spot: one backend is overloaded": ["hot spot", "hotspot", "imbalance"],
  "A backend gets no traffic": ["idle backend"],
  "Requests reach failed backends": ["502", "bad gateway"],
  "Requests are rejected despite healthy backends": ["503", "unavailable"],
  "Cache misses after a membership change": ["rehashing", "resharding"],
  "Thundering herd or retry storm": ["stampede"],
}
