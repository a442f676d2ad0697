/**
 * What a process of a system is told when it starts.
 *
 * @module
 */
import { lock, type LockSabotage } from "./lock.ts"
import { bookshop, type ShopSabotage } from "./shop.ts"
import { store, type StoreSabotage } from "./store.ts"
import type { Whole } from "./whole.ts"

/** Which system runs. */
export type Chosen =
  | {
    readonly system: "store"
    readonly servers: number
    readonly clients: number
    readonly sabotage?: StoreSabotage | undefined
  }
  | { readonly system: "lock"; readonly clients: number; readonly sabotage?: LockSabotage | undefined }
  | { readonly system: "shop"; readonly clients: number; readonly sabotage?: ShopSabotage | undefined }

/** What a process of it is told. */
export interface Settings {
  readonly chosen: Chosen
  readonly name: string
  /** How often it has started. */
  readonly life: number
  /** Whether it has lost its disk, and is to run all the same. */
  readonly acceptDataLoss?: boolean
  readonly peers: { readonly [process: string]: string }
  readonly directory: string
  /** The file of the history. */
  readonly history: string
  readonly seed: number
}

/** The system that was chosen. */
export const wholeOf = (chosen: Chosen): Whole =>
  chosen.system === "store" ? store(chosen) : chosen.system === "lock" ? lock(chosen) : bookshop(chosen)
