/** Declarations for packages without types. */

declare module "ioredis4" {
  export { Redis as default } from "ioredis"
}

declare module "redlock" {
  import type { Redis } from "ioredis"

  export interface Lock {
    readonly expiration: number
    readonly unlock: () => Promise<void>
    readonly extend: (ttl: number) => Promise<Lock>
  }
  export default class Redlock {
    constructor(
      clients: ReadonlyArray<Redis>,
      options?: { readonly retryCount?: number; readonly retryDelay?: number; readonly retryJitter?: number },
    )
    readonly lock: (resource: string, ttl: number) => Promise<Lock>
  }
}

declare module "ioredis-lock" {
  import type { Redis } from "ioredis"

  interface Lock {
    readonly acquire: (key: string) => Promise<void>
    readonly release: () => Promise<void>
  }
  const module: {
    readonly createLock: (
      client: Redis,
      options?: { readonly timeout?: number; readonly retries?: number; readonly delay?: number },
    ) => Lock
  }
  export default module
}

declare module "bluebird" {
  type Scheduler = (drain: () => void) => void
  const Bluebird: { readonly setScheduler: (scheduler: Scheduler) => any }
  export default Bluebird
}

declare module "@markwylde/liferaft"
declare module "@markwylde/liferaft/log.js"
declare module "loadbalance"
declare module "memdown"
declare module "opossum"
declare module "opossum4.1"
declare module "opossum4.2"
declare module "weighted"
declare module "weighted-round-robin"
declare module "wrr-pool"
