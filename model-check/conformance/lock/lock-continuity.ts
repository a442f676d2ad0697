/**
 * A client whose lock is confirmed as still held must have had it throughout its critical section. An extension after
 * the end of a lease is therefore right only if other clients have not taken its place meanwhile.
 *
 * @module
 */

/** The clients that are known to have held the lock at the time of a grant. */
interface Occupancy {
  readonly time: number
  readonly owners: Set<string>
}

/** Remembers the conflicting grants during each running critical section. */
export class LockContinuity {
  readonly #permits: number
  readonly #sections = new Map<string, { readonly isShared: boolean; readonly grants: Array<Occupancy> }>()

  constructor(permits: number) {
    this.#permits = permits
  }

  /** Records a grant or an extension, at which `rivals` hold other permits. */
  granted(owner: string, isShared: boolean, time: number, rivals: ReadonlyArray<string>): void {
    const occupancy = { time, owners: new Set([...rivals, owner]) }
    for (const section of this.#sections.values()) if (!(isShared && section.isShared)) section.grants.push(occupancy)
    if (!this.#sections.has(owner)) this.#sections.set(owner, { isShared, grants: [] })
  }

  /**
   * Records that a call has confirmed a client's lock, and returns a grant that has left no permit for it, if any.
   *
   * @param called - the start of that call. A later grant does not count, since the reply may have been late.
   */
  confirmed(owner: string, called: number): Occupancy | undefined {
    for (const grant of this.#sections.get(owner)?.grants ?? []) {
      if (grant.time >= called || grant.owners.has(owner)) continue
      if (grant.owners.size >= this.#permits) return grant
      // Two expired holders of a semaphore cannot both have had its one spare permit.
      grant.owners.add(owner)
    }
    return undefined
  }

  released(owner: string): void {
    this.#sections.delete(owner)
  }
}
