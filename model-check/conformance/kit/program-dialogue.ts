/**
 * The exchanges of a program's nodes. A node's responses must depend only on its events since its start, so repeating
 * those events tests that the program is deterministic, and that an exit is the fault of the node.
 *
 * @module
 */
import type { SimulationError } from "../../simulation/base/simulation-error.ts"

/** The version of the line protocol. */
export const VERSION = 1

/** The end of a program, such as a failed assertion or a panic. The next exchange starts the program again. */
export class ProgramExit extends Error {
  override readonly name = "ProgramExit"
}

/** A program, as its nodes use it. */
export interface Program {
  /** @param ifSilent - the advice in the error, if the program does not respond. */
  readonly exchange: (line: string, ifSilent?: string) => string | ProgramExit
  /** Ends the simulation with an error. `what` continues "the program". */
  readonly fail: (reason: SimulationError["reason"], what: string) => never
}

/** Sends an event to one incarnation of a node, and returns the response; or nothing if the program has ended since. */
export type Dialogue = (line: string) => string | ProgramExit | undefined

type Transcript = Array<readonly [line: string, response: string]>

/** This many first incarnations of nodes are run twice, and then one in this many. */
const REPEATED = 50

const ADVICE = "use only the seed and the time of the events, and reset a node at each start"

/** Returns the function that opens the dialogue of a node's next incarnation. */
export const dialoguesOf = ({ exchange, fail }: Program): (node: number) => Dialogue => {
  /** By node: the exchanges since its last start. */
  const transcripts = new Map<number, Transcript>()
  let [starts, exits] = [0, 0]

  const repeat = (transcript: Transcript): void => {
    for (const [line, first] of transcript) {
      const second = exchange(line)
      if (second === first) continue
      const what = `is not deterministic: it responds to ${line} with ${first}, and then`
      if (second instanceof ProgramExit) fail("unrepeatable", `${what} exits; ${ADVICE}\n${second.message}`)
      fail("unrepeatable", `${what} with ${second}; ${ADVICE}`)
    }
  }

  /** A program that was killed, or has run out of memory, has no bug that a schedule could show. */
  const confirm = (exit: ProgramExit, transcript: Transcript, line: string): void => {
    repeat(transcript)
    if (exchange(line) instanceof ProgramExit) return
    const what = "is not deterministic: it exits, but not when the events of that node are repeated"
    fail("unrepeatable", `${what}; ${ADVICE}\n${exit.message}`)
  }

  return (node) => {
    // The program may forget the last incarnation now, so repeating it disturbs nothing.
    if (++starts < REPEATED || starts % REPEATED === 0) repeat(transcripts.get(node) ?? [])
    const transcript: Transcript = []
    const exitsBefore = exits
    transcripts.set(node, transcript)
    return (line) => {
      // The memory of all nodes has gone with the program, and their execution ends with this step.
      if (exits > exitsBefore) return undefined
      if (transcripts.get(node) !== transcript) {
        fail("invalid", "serves two kits concurrently; call withProgram for each")
      }
      const response = exchange(line)
      if (typeof response === "string") transcript.push([line, response])
      // Shrinking causes many more exits, and each start of a program is slow.
      else if (++exits === 1) confirm(response, transcript, line)
      return response
    }
  }
}
