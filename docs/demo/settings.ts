/**
 * The settings of a demo process.
 *
 * @module
 */
import type { Deployment } from "./deployment.ts"
import { lock, type LockSabotage } from "./lock.ts"
import { bookshop, type ShopSabotage } from "./shop.ts"
import { store, type StoreSabotage } from "./store.ts"

/** The choice of system, its size and its seeded bug. */
export type SystemChoice =
  | {
    readonly system: "store"
    readonly servers: number
    readonly clients: number
    readonly sabotage?: StoreSabotage | undefined
  }
  | { readonly system: "lock"; readonly clients: number; readonly sabotage?: LockSabotage | undefined }
  | { readonly system: "shop"; readonly clients: number; readonly sabotage?: ShopSabotage | undefined }

/** The settings that a process starts with. */
export interface Settings {
  readonly chosen: SystemChoice
  readonly name: string
  /** Its incarnation number, starting at 1. */
  readonly life: number
  /** Whether it may start although it has lost its disk. */
  readonly acceptDataLoss?: boolean
  readonly peers: { readonly [process: string]: string }
  readonly directory: string
  /** The file of the history. */
  readonly history: string
  readonly seed: number
}

/** Builds the chosen system. */
export const deploymentOf = (chosen: SystemChoice): Deployment =>
  chosen.system === "store" ? store(chosen) : chosen.system === "lock" ? lock(chosen) : bookshop(chosen)
