/**
 * The script cache, as a simulation sees it. A script runs in virtual time only if its source is known, and whether the
 * real server has it must not matter, or the first execution would differ from later ones.
 *
 * @module
 */
import { createHash } from "node:crypto"
import { shortened } from "../../report/text/string.ts"
import { shown } from "../base/payload.ts"
import { nameOf } from "./commands.ts"
import type { Command } from "./driver.ts"

/** No script has this digest, so the server answers as it does for any script that it lacks. */
const MISSING = "0".repeat(40)

/** The scripts of SCRIPT LOAD, by digest. A library may keep the digest in a module, for all later executions. */
const loaded = new Map<string, string>()

/** The SHA-1 digest, by which Redis names a script. */
const digestOf = (source: string): string => createHash("sha1").update(source).digest("hex")

const WIDTH = 160

const word = (arg: string | Buffer): string => typeof arg === "string" && /^[^\s'"]{1,60}$/.test(arg) ? arg : shown(arg)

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

  /** The arguments of a command, with a short digest in place of a script. */
  argumentsOf(command: Command): Array<string | Buffer> {
    const args = command.args.slice(1)
    if (isEval(command)) args[0] = this.add(String(args[0])).slice(0, 8)
    return args
  }

  /** A command as a report shows it. */
  describe(command: Command, args = this.argumentsOf(command)): string {
    return shortened([nameOf(command), ...args.map(word)].join(" "), WIDTH)
  }

  /**
   * Replaces EVALSHA by EVAL, or by a command that fails with NOSCRIPT.
   *
   * @param defined - gives the scripts that were defined on the client, which loads them again after a reconnection.
   * @param cached - after a failover, the only digests that the server knows. It gets those that the command loads.
   */
  resolve(command: Command, defined: () => ReadonlyArray<string>, cached?: Set<string>): Command {
    const [name, first, ...rest] = command.args
    const isForgotten = (digest: string | Buffer): boolean => cached?.has(String(digest).toLowerCase()) === false
    const sourceOf = (digest: string | Buffer): string | undefined =>
      isForgotten(digest)
        ? defined().find((source) => digestOf(source) === String(digest).toLowerCase())
        : this.#sourceOf(String(digest), defined)
    const load = (source: string | Buffer): string => {
      const digest = this.add(String(source))
      cached?.add(digest)
      return digest
    }
    if (isEval(command)) load(first)
    else if (isScriptCommand(command, "FLUSH")) {
      this.#sources.clear()
      this.#isFlushed = true
    } else if (isScriptCommand(command, "LOAD") && rest.length === 1) {
      loaded.set(load(rest[0]), String(rest[0]))
    } else if (isScriptCommand(command, "EXISTS")) {
      const flags = rest.map((digest) => Number(sourceOf(digest) !== undefined))
      return { ...command, args: ["EVAL_RO", `return { ${flags.join(", ")} }`, "0"] }
    } else if (isEvalSha(command) && first !== undefined) {
      const source = sourceOf(first)
      if (source === undefined && !isForgotten(first)) this.missing.add(String(first).toLowerCase())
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
