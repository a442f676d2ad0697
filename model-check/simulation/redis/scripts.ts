/**
 * The script cache, as a simulation sees it. A script runs in virtual time only if its source is known, and whether the
 * real server has it must not matter, or the first execution would differ from later ones.
 *
 * @module
 */
import { createHash } from "node:crypto"
import { nameOf } from "./commands.ts"
import type { Command } from "./driver.ts"

/** No script has this digest, so the server answers as it does for any script that it lacks. */
const MISSING = "0".repeat(40)

/** The scripts of SCRIPT LOAD, by digest. A library may keep the digest in a module, for all later executions. */
const loaded = new Map<string, string>()

/** The SHA-1 digest, by which Redis names a script. */
const digestOf = (source: string): string => createHash("sha1").update(source).digest("hex")

const isScriptCommand = (command: Command, subcommand: string): boolean =>
  nameOf(command) === "SCRIPT" && String(command.args[1]).toUpperCase() === subcommand

/** Whether a command is EVAL or EVAL_RO. */
export const isEval = (command: Command): boolean => /^EVAL(_RO)?$/.test(nameOf(command)) && command.args.length > 2

/** Whether a command is EVALSHA or EVALSHA_RO. */
export const isEvalSha = (command: Command): boolean => nameOf(command).startsWith("EVALSHA")

/** The scripts that one execution knows. */
export class Scripts {
  /** The digests that were used without their source ever following. */
  readonly missing = new Set<string>()
  readonly #sources = new Map<string, string>()
  readonly #digests = new Map<string, string>()
  #isFlushed = false

  /** Learns a script, and returns its digest. */
  add(source: string): string {
    const digest = this.#digests.get(source) ?? digestOf(source)
    this.#digests.set(source, digest)
    this.#sources.set(digest, source)
    this.missing.delete(digest)
    return digest
  }

  /**
   * Replaces EVALSHA by EVAL, or by a command that fails with NOSCRIPT.
   *
   * @param defined - gives the scripts that were defined on the client.
   */
  resolve(command: Command, defined: () => ReadonlyArray<string>): Command {
    const [name, first, ...rest] = command.args
    if (isEval(command)) this.add(String(first))
    else if (isScriptCommand(command, "FLUSH")) {
      this.#sources.clear()
      this.#isFlushed = true
    } else if (isScriptCommand(command, "LOAD") && rest.length === 1) {
      loaded.set(this.add(String(rest[0])), String(rest[0]))
    } else if (isScriptCommand(command, "EXISTS")) {
      const flags = rest.map((digest) => Number(this.#sourceOf(String(digest), defined) !== undefined))
      return { ...command, args: ["EVAL_RO", `return { ${flags.join(", ")} }`, "0"] }
    } else if (isEvalSha(command) && first !== undefined) {
      const source = this.#sourceOf(String(first), defined)
      if (source === undefined) this.missing.add(String(first).toLowerCase())
      const args = source === undefined ? [name, MISSING] : [nameOf(command).replace("SHA", ""), source]
      return { ...command, args: [...args, ...rest] }
    }
    return command
  }

  #sourceOf(given: string, defined: () => ReadonlyArray<string>): string | undefined {
    const digest = given.toLowerCase()
    if (!this.#sources.has(digest)) { for (const source of defined()) this.add(source) }
    return this.#sources.get(digest) ?? (this.#isFlushed ? undefined : loaded.get(digest))
  }
}
