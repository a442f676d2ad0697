/**
 * Finds the test files that do more in the slow tier than in the quick one, so that CI runs the others only once.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs"
import { dirname, resolve, sep } from "node:path"

const TESTS = resolve(import.meta.dirname, "..") + sep

/** The tiers differ in their environment variables, which `replay.ts` reads, and in the global seed of fast-check. */
const READS_TIER = /TOUCHSTONE_|fast-check/

/** Whether a test file, or a test module that it imports directly or indirectly, can tell the tiers apart. */
export const dependsOnTier = (file: string): boolean => {
  const modules = new Set([file])
  // Iteration includes the elements that it adds.
  for (const module of modules) {
    const text = readFileSync(module, "utf8")
    if (READS_TIER.test(text)) return true
    for (const [, specifier] of text.matchAll(/"(\.\.?\/[^"]+\.ts)"/g)) {
      const imported = resolve(dirname(module), specifier)
      if (imported.startsWith(TESTS) && existsSync(imported)) modules.add(imported)
    }
  }
  return false
}
