/**
 * The replay token of a kit, format 1: `<kit>/<workload>/<token of the simulation>`.
 *
 * In format 2, the kit's name is followed by `+<fact>` for each open fact whose strict value the execution has assumed.
 * A token of format 1 assumes none, so one that 0.19.0 printed for an open fact needs that fact's declaration.
 *
 * @module
 */

interface KitToken {
  readonly kit: string
  readonly facts: ReadonlyArray<string>
  /** The id of the workload. */
  readonly id: string
  readonly replay: string
}

/** The text of a token. */
export const formatToken = ({ facts, id, kit, replay }: KitToken): string =>
  `${[kit, ...facts].join("+")}/${id}/${replay}`

/** The parts of a token. They are empty if it is malformed. */
export const parseToken = (token: string): KitToken => {
  const [, head = "", id = "", replay = ""] = /^([\w+]+)\/([\w-]*)\/(.+)$/.exec(token) ?? []
  const [kit, ...facts] = head.split("+")
  return { kit, facts, id, replay }
}
