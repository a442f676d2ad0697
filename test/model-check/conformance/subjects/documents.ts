/**
 * A document store with conditional writes, in the style of etcd or DynamoDB.
 *
 * @module
 */

export class Documents<A> {
  readonly #documents = new Map<string, { value: A; revision: number; expires: number }>()
  #revision = 0

  /** A missing document has the revision 0. */
  async get(key: string): Promise<{ value?: A; revision: number }> {
    return this.#current(key)
  }

  /** Returns the new revision, or `false` if the document is not at the revision `at`. */
  async put(key: string, value: A, { at, ttl = Infinity }: { at?: number | undefined; ttl?: number } = {}) {
    if (at !== undefined && at !== this.#current(key).revision) return false
    this.#documents.set(key, { value, revision: ++this.#revision, expires: Date.now() + ttl })
    return this.#revision
  }

  /** Restarts the time to live of a document that has this value. */
  async touch(key: string, value: A, ttl: number): Promise<boolean> {
    return this.#current(key).value === value && await this.put(key, value, { ttl }) !== false
  }

  /** Deletes a document, if it has this value or none is given. */
  async delete(key: string, value?: A): Promise<void> {
    if (value === undefined || this.#current(key).value === value) this.#documents.delete(key)
  }

  #current(key: string): { value?: A; revision: number } {
    const found = this.#documents.get(key)
    return found && found.expires > Date.now() ? { value: found.value, revision: found.revision } : { revision: 0 }
  }
}
