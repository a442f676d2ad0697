/**
 * A version column with retries, with model-written bugs.
 *
 * @module
 */
import { checkOptimisticLock } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const ATTEMPTS = 3

export const versionColumn = family("version column", {
  // Another client writes between the comparison and the unconditional UPDATE.
  comparesInClient: "noLostUpdate",
  // The UPDATE leaves the version unchanged, so a stale write matches too.
  versionNotIncremented: "noLostUpdate",
  // Two writes in one millisecond have the same `updated_at`, so a write based on the first matches the second.
  timestampAsVersion: "noLostUpdate",
  // A write between the two SELECTs pairs the old value with the new version.
  readsVersionSeparately: "noLostUpdate",
  // An UPDATE that matched no row is reported as a success.
  ignoresRowCount: "noLostUpdate",
  // A retry takes the new version, but writes the value that it computed from the old row.
  retriesStaleValue: "noLostUpdate",
  // An UPDATE whose reply was lost is applied again.
  retriesOnError: "atMostOnce",
  // An UPDATE whose reply was lost is reported as a conflict.
  errorIsConflict: "noEffectOnConflict",
}, (bug, options) =>
  checkOptimisticLock({
    store() {
      let row = { value: 0, version: 0 }
      return {
        select: async () => row,
        /** Returns the number of rows that matched. */
        async update(value: number, ifVersion = row.version) {
          if (row.version !== ifVersion) return 0
          const next = bug === "timestampAsVersion" ? Date.now() : row.version + 1
          row = { value, version: bug === "versionNotIncremented" ? row.version : next }
          return 1
        },
      }
    },
    client(db) {
      const save = async (value: number, version: number) => {
        if (bug === "comparesInClient") return (await db.select()).version === version && await db.update(value) === 1
        return await db.update(value, version) === 1 || bug === "ignoresRowCount"
      }
      return {
        read: async () => (await db.select()).value,
        async update(change) {
          let value: number | undefined
          for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
            const row = await db.select()
            const { version } = bug === "readsVersionSeparately" ? await db.select() : row
            if (value === undefined || bug !== "retriesStaleValue") value = change(row.value)
            try {
              if (await save(value, version)) return true
            } catch (error) {
              if (bug === "errorIsConflict") return false
              if (bug !== "retriesOnError") throw error
            }
          }
          return false
        },
      }
    },
  }, options))
