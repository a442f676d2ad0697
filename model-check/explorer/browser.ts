/**
 * The explorer's user interface: shows a scene, and requests the next one when the user picks a step.
 *
 * The page embeds the text of this file, so it imports only types. Everything that comes from a model is inserted as
 * text, except the trace's markup, which the explorer has escaped.
 *
 * @module
 */
import type { PropertyStatus, Scene, SearchGoal, StartingPoint, StepDescription } from "./explorer.ts"
import type { Neighbourhood } from "./neighbourhood.ts"
import type { SendRequest } from "./request.ts"
import type { Cell, Field, StateTable } from "./state-tables.ts"

/** DOM globals are untyped here, since the project uses only Node's types. */
const { addEventListener, document, history, location } = globalThis as any
type Element = any

type Path = ReadonlyArray<string>

/** Sets the attributes, listeners and children of an element. */
const filled = (made: Element, attributes: object, inside: ReadonlyArray<Element | string>): Element => {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") made.addEventListener(name, value)
    else made.setAttribute(name, value)
  }
  made.append(...inside)
  return made
}

const element = (tag: string, attributes: object = {}, ...inside: ReadonlyArray<Element | string>): Element =>
  filled(document.createElement(tag), attributes, inside)

/** Creates an SVG element. */
const svgElement = (tag: string, attributes: object = {}, ...inside: ReadonlyArray<Element | string>): Element =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, inside)

const pathInUrl = (): Path => location.hash.slice(1).split("/").filter((name: string) => name !== "")

/** Assigns keyboard shortcuts: a digit to each step, and to each fault the first unused letter of its name. */
const keysOf = (next: ReadonlyArray<StepDescription>): ReadonlyArray<string> => {
  const free = new Set("abcdefghijklmnopqrstuvwxyz")
  let digit = 0
  return next.map(({ isFault, name }) => {
    if (!isFault) return digit < 9 ? String(++digit) : ""
    const key = [...name.toLowerCase(), ...free].find((letter) => free.has(letter)) ?? ""
    free.delete(key)
    return key
  })
}

const lines = (texts: ReadonlyArray<string>): ReadonlyArray<Element> => texts.map((text) => element("div", {}, text))

/** Milliseconds without a response before a notice is shown. */
const SLOW_RESPONSE_MILLISECONDS = 5_000

/** The time for which autoplay shows each state. */
const PLAY_MILLISECONDS = 900

/** The details of a step: its event or its changes, and the properties that it would newly violate. */
const stepDetails = ({ changes, says, sentence, violates }: StepDescription, violated: ReadonlySet<string>): Element =>
  element(
    "small",
    {},
    ...lines(sentence === undefined ? changes : sentence === `${says}.` ? [] : [says]),
    ...violates.filter((name) => !violated.has(name)).map((name) =>
      element("div", { class: "bad" }, `violates ${name}`)
    ),
  )

/** A notice above the panels, its CSS class, and a line of detail. */
type Notice = readonly [text: string, look?: string, detail?: string | undefined]

const noticesOf = (
  { again, claims, corrections = [], isOutside, lost, release }: Scene,
  forever?: string,
): ReadonlyArray<Notice> => {
  const notices: Array<Notice> = []
  if (lost !== undefined) {
    notices.push([`${lost.step === 0 ? "" : `Step ${lost.step}: `}${lost.reason}. The path ends here.`, "bad"])
  }
  for (const { after, description } of corrections) {
    notices.push([`A path from Touchstone ${after} or earlier may have a step that was corrected: ${description}.`])
  }
  if (release !== undefined) {
    notices.push([`This path needs the settings of Touchstone ${release}, so it is shown with them.`])
  }
  for (const { meaning, name, reason, verdict } of claims) {
    if (verdict === "false") notices.push([`Violated: ${name}${meaning ? ` (${meaning})` : ""}`, "bad", reason])
  }
  if (forever !== undefined) notices.push([`${forever[0]?.toUpperCase()}${forever.slice(1)}.`, "bad"])
  if (again !== undefined) {
    notices.push([`The path has returned to the ${again === 0 ? "initial state" : `state after step ${again}`}.`])
  }
  if (isOutside) {
    notices.push(["This state is outside the model's constraint, so a check does not explore its successors."])
  }
  return notices
}

const changed = ({ isChanged }: Pick<Cell, "isChanged">): object => isChanged ? { class: "changed" } : {}

/** A name that may wrap after its dots. */
const breakable = (name: string): ReadonlyArray<Element | string> =>
  name.split(/(?<=\.)/).flatMap((piece) => [piece, element("wbr")])

/** The entries of a log, as a row of cells. */
const entries = (items: ReadonlyArray<Cell>): Element =>
  element("ol", { class: "entries" }, ...items.map((item) => element("li", changed(item), item.text)))

/** A field is one row. A list has a row for its name, and its entries below at full width. */
const fieldRows = ({ items, name, text, ...cell }: Field): ReadonlyArray<Element> => {
  const head = element("th", { scope: "row", colspan: items === undefined ? 1 : 2 }, ...breakable(name))
  if (items === undefined) return [element("tr", changed(cell), head, element("td", {}, text))]
  return [element("tr", changed(cell), head), element("tr", {}, element("td", { colspan: 2 }, entries(items)))]
}

const stateTable = ({ fields, title }: StateTable): Element =>
  element("table", {}, element("caption", {}, title), ...fields.flatMap(fieldRows))

/** A row per process, and a column per field. */
const summaryTable = (summary: ReadonlyArray<StateTable>): Element => {
  const cell = (field: Field): Element =>
    field.items === undefined ? element("td", changed(field), field.text) : element("td", {}, entries(field.items))
  const head = (text: string, scope: string): Element => text === "" ? element("td") : element("th", { scope }, text)
  return element(
    "table",
    {},
    element("tr", {}, element("td"), ...(summary[0]?.fields ?? []).map(({ name }) => head(name, "col"))),
    ...summary.map(({ fields, title }) => element("tr", {}, head(title, "row"), ...fields.map(cell))),
  )
}

/** Matches a state line with a simple value: a variable, or the first field of a process's local state. */
const SIMPLE = /^(?:state\.(?=\w+ = ))?([\w.]+) = (?:\{(\w+): )?(\w+)(?:$|[,}])/

/** An example expression that is true in the current state, to demonstrate the syntax. */
const example = (state: ReadonlyArray<string>): string => {
  for (const line of state) {
    const [, variable, field, value] = SIMPLE.exec(line) ?? []
    const name = field === undefined ? variable : `${variable}.${field}`
    if (value !== undefined) return `${name} === ${/^(\d+|true|false|null)$/.test(value) ? value : `"${value}"`}`
  }
  return ""
}

/**
 * The layout of the neighbourhood graph: row height, width, column positions, and label size in pixels and characters.
 */
const [HEIGHT, WIDTH, COLUMNS, LABEL_WIDTH, LABEL_LENGTH] = [22, 460, [14, 90, 446], 225, 38] as const

/** Draws the neighbourhood of the current state, with one column per step of distance. */
const picture = (
  { links, more, states }: Neighbourhood,
  says: (name: string) => string,
  go: (way: Path) => void,
): Element => {
  const columns = COLUMNS.map((_, steps) => states.flatMap(({ way }, place) => way.length === steps ? [place] : []))
  const rowCount = Math.max(...columns.map(({ length }) => length))
  const at = new Map(
    columns.flatMap((places, column) =>
      places.map((place, row) =>
        [place, [COLUMNS[column] as number, HEIGHT * (0.5 + (row + 0.5) * rowCount / places.length)]] as const
      )
    ),
  )
  const place = (state: number): readonly [x: number, y: number] => at.get(state) ?? [0, 0]
  const line = ({ from, isFault, to }: Neighbourhood["links"][number]): Element => {
    const [[x, y], [toX, toY]] = [place(from), place(to)]
    // Leave room for the step's label between its state and the successors.
    const start = x === COLUMNS[1] && toX > x ? x + LABEL_WIDTH : x
    const middle = x === toX ? x - 40 : (start + toX) / 2
    return svgElement("path", {
      class: isFault ? "fault" : "",
      d: `M${start} ${y}C${middle} ${y} ${middle} ${toY} ${toX} ${toY}`,
    })
  }
  const state = ({ isEnd, isWrong, way }: Neighbourhood["states"][number], index: number): Element => {
    const [x, y] = place(index)
    const words = way.map(says)
    const classes = [...(index === 0 ? ["here"] : []), ...(isWrong ? ["wrong"] : []), ...(isEnd ? ["last"] : [])]
    const title = [
      ...words,
      ...(isWrong ? ["violates a property"] : []),
      ...(isEnd ? ["terminal state"] : []),
    ]
    return svgElement(
      "g",
      { click: () => go(way) },
      svgElement("title", {}, title.join("\n")),
      svgElement("circle", { class: classes.join(" "), cx: x, cy: y, r: 6 }),
      ...(way.length === 1
        ? [svgElement("text", { x: x + 11, y: y + 4 }, (words[0] ?? "").slice(0, LABEL_LENGTH))]
        : []),
    )
  }
  return svgElement(
    "svg",
    {
      viewBox: `0 0 ${WIDTH} ${HEIGHT * (rowCount + 1)}`,
      role: "img",
      "aria-label": `${states.length + more - 1} states are reachable in two steps`,
    },
    ...links.map(line),
    ...states.map(state),
  )
}

/**
 * Renders the explorer at the path in the URL, or else at the starting point.
 *
 * @param ask - sends a request to the model's host.
 * @param begins - the starting point if the URL has no path.
 * @returns a function that refreshes the page after the model has changed.
 */
export const explore = (ask: SendRequest, begins: StartingPoint): () => void => {
  const part = (name: string): Element => document.getElementById(name)
  /** The current path, and the undone steps that can be redone. */
  let [way, undone]: [Path, Path] = [[], []]
  let latestRequest = 0
  /** The properties that are violated in the current state. */
  let violated: ReadonlySet<string> = new Set()

  /** Autoplay replays the undone steps, or takes random ones. */
  let playing: "path" | "random" | undefined
  let playTimer: ReturnType<typeof setTimeout> | undefined

  const setPlaying = (mode: typeof playing): void => {
    clearTimeout(playTimer)
    playing = mode
    part("play").textContent = mode === undefined ? "Play" : "Pause"
  }
  /** Autoplay's steps replace each other in the browser's history. */
  const playTo = (to: Path, later: Path): void => {
    history.replaceState(null, "", `#/${to.join("/")}`)
    void look(to, later)
  }
  /** Schedules autoplay's next step. It stops at the end of the path, and a random run stops at a violation. */
  const playOn = ({ lost, next }: Scene): void => {
    const steps = violated.size > 0 ? [] : next.filter(({ changes, isFault }) => !isFault && changes.length > 0)
    const step = playing === "path" ? undone[0] : steps[Math.floor(Math.random() * steps.length)]?.name
    if (step === undefined || lost !== undefined) setPlaying(undefined)
    else playTimer = setTimeout(() => playTo([...way, step], undone.slice(1)), PLAY_MILLISECONDS)
  }
  const togglePlay = (): void => {
    if (playing !== undefined) return setPlaying(undefined)
    const isAtEnd = undone.length === 0
    go(isAtEnd ? [] : way, isAtEnd ? way : undone)
    setPlaying(isAtEnd && way.length === 0 ? "random" : "path")
  }

  const go = (to: Path, later: Path = [], forever?: string): void => {
    setPlaying(undefined)
    history.pushState(null, "", `#/${to.join("/")}`)
    void look(to, later, forever)
  }
  const back = (): void => {
    if (way.length > 0) go(way.slice(0, -1), [way.at(-1) as string, ...undone])
  }
  const forward = (): void => {
    const [next, ...later] = undone
    if (next !== undefined) go([...way, next], later)
  }
  const showNotices = (...notices: ReadonlyArray<Notice>): void =>
    part("news").replaceChildren(
      ...notices.map(([text, look = "", detail]) =>
        element("p", { class: look }, text, ...(detail === undefined ? [] : [element("small", {}, detail)]))
      ),
    )

  /** Handles a response, unless a newer request has superseded it. */
  const handleLatest = async <A>(pending: Promise<A>, use: (response: A) => void): Promise<void> => {
    const number = ++latestRequest
    try {
      const response = await pending
      if (number === latestRequest) use(response)
    } catch (error) {
      if (number === latestRequest) showNotices([error instanceof Error ? error.message : String(error), "bad"])
    }
  }
  const look = async (to: Path, later: Path = [], forever?: string): Promise<void> => {
    const slowTimer = setTimeout(
      () =>
        showNotices([
          "The model has not responded yet. It may be large, or one of its functions may not terminate.",
          "bad",
        ]),
      SLOW_RESPONSE_MILLISECONDS,
    )
    await handleLatest(ask({ way: to }), (scene) => show(scene, later, forever))
    clearTimeout(slowTimer)
  }
  const find = (wanted: SearchGoal): void => {
    setPlaying(undefined)
    showNotices(["Searching for up to 20 seconds. Any other action cancels the search."])
    void handleLatest(ask({ way, wanted }), (found) => {
      if ("none" in found) showNotices([found.none])
      else if (found.forever === undefined && found.way.join("/") === way.join("/")) {
        showNotices(["The current state already matches."])
      } else go(found.way, [], found.forever)
    })
  }

  const choice = (step: StepDescription, key = ""): Element =>
    element(
      "li",
      {},
      element(
        "button",
        {
          class: `choice${step.isFault ? " fault" : ""}`,
          "data-key": key,
          title: step.changes.join("\n"),
          click: () => go(step.name.startsWith("@") ? [step.name] : [...way, step.name]),
        },
        ...(key === "" ? [] : [element("kbd", {}, key)]),
        step.sentence ?? step.says,
        stepDetails(step, violated),
      ),
    )

  const showNext = ({ beginnings, error, next }: Scene): void => {
    const changing = next.filter(({ changes }) => changes.length > 0)
    const idle = next.filter(({ changes }) => changes.length === 0)
    const keys = keysOf(changing)
    const choices = (isFault: boolean): ReadonlyArray<Element> =>
      changing.flatMap((step, index) => step.isFault === isFault ? [choice(step, keys[index])] : [])
    const group = (title: string, members: ReadonlyArray<Element>): ReadonlyArray<Element> =>
      members.length === 0 ? [] : [element("h3", {}, title), element("ul", {}, ...members)]
    const [expected, faults] = [choices(false), choices(true)]
    const nothing = faults.length > 0 ? "Only faults are enabled." : "No step is enabled: this is a terminal state."
    part("next").replaceChildren(
      ...(error !== undefined
        ? [element("p", { class: "bad" }, error)]
        : expected.length > 0
        ? [element("ul", {}, ...expected)]
        : [element("p", {}, nothing)]),
      ...group("Faults", faults),
      ...group("Steps that change nothing", idle.map((step) => choice(step))),
      ...group("Other initial states", beginnings.map((step) => choice(step))),
    )
  }

  const showPath = ({ steps, trace }: Scene): void => {
    part("way").innerHTML = trace
    // A path has an extra leading entry if it does not start in the first initial state.
    const first = way.length - steps
    const items = [...part("way").querySelectorAll("li")]
    for (const [at, item] of items.entries()) {
      const words = item.querySelector(".says")
      const button = element("button", {
        type: "button",
        click: () => go(way.slice(0, first + at), [...way.slice(first + at), ...undone]),
      })
      words.replaceWith(button)
      button.append(words)
      item.classList.toggle("now", at === steps)
    }
    part("way").scrollTop = part("way").scrollHeight
  }

  const showProperties = ({ claims }: Scene): void => {
    const row = ({ kind, meaning, name, verdict }: PropertyStatus): Element => {
      const isGoal = kind === "reachable"
      const word = verdict === "open" ? isGoal ? "not here" : "undecided" : verdict
      const look = { true: "good", false: "bad", open: "quiet" }[verdict]
      const sought = isGoal ? "find example" : "find violation"
      return element(
        "li",
        {},
        element("span", { class: look }, word),
        element("span", {}, name, ...(meaning === undefined ? [] : [element("small", {}, meaning)])),
        ...(verdict === "false" || (isGoal && verdict === "true") ? [] : [
          element("button", { click: () => find({ property: name }), "aria-label": `${name}: ${sought}` }, sought),
        ]),
      )
    }
    part("claims").replaceChildren(...claims.map(row))
  }

  const show = (scene: Scene, later: Path, forever?: string): void => {
    const { claims, lost, model, near, next, reached, state, steps, story, summary, tables, test } = scene
    const hadFocus = part("next").contains(document.activeElement)
    way = reached
    undone = [...lost?.steps ?? [], ...later]
    document.title = `${model} · step ${steps}`
    violated = new Set(claims.flatMap(({ name, verdict }) => verdict === "false" ? [name] : []))
    part("model").textContent = story?.title ?? model
    part("story").textContent = story?.why.replaceAll(/`|\[|\]\([^)]*\)/g, "") ?? ""
    showNotices(...noticesOf(scene, forever))
    showNext(scene)
    showPath(scene)
    showProperties(scene)
    part("summary").replaceChildren(...summary.length === 0 ? [] : [summaryTable(summary)])
    part("variables").open ||= summary.length === 0
    part("state").replaceChildren(...tables.map(stateTable))
    part("wanted").placeholder = example(state)
    const says = new Map(next.map(({ name, says, sentence }) => [name, sentence ?? says]))
    part("near").replaceChildren(
      ...(near.states.length < 2 ? [] : [
        element("h2", {}, "States within two steps"),
        picture(near, (name) => says.get(name) ?? name, (on) => go([...way, ...on])),
      ]),
      ...(near.more === 0 ? [] : [element("p", { class: "quiet" }, `and ${near.more} more states`)]),
    )
    part("test").textContent = test
    // Do not share the URL: a local server's contains a secret that allows running code. Step names contain no `'`.
    part("share").textContent = `--path '#/${way.join("/")}'`
    part("back").disabled = way.length === 0
    part("forward").disabled = undone.length === 0
    if (hadFocus) document.querySelector(".choice")?.focus({ preventScroll: true })
    if (playing !== undefined) playOn(scene)
  }

  /** Moves the focus to the previous or next choice. */
  const move = (by: number): void => {
    const choices = [...document.querySelectorAll(".choice")]
    const at = choices.indexOf(document.activeElement)
    choices[at < 0 ? 0 : Math.min(Math.max(at + by, 0), choices.length - 1)]?.focus()
  }
  const KEYS: { readonly [key: string]: () => void } = {
    ArrowLeft: back,
    Backspace: back,
    ArrowRight: forward,
    ArrowDown: () => move(1),
    ArrowUp: () => move(-1),
    Home: () => go([], [...way, ...undone]),
    "/": () => part("wanted").focus(),
  }
  document.addEventListener("keydown", (event: any) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select")) return
    const chosen = [...document.querySelectorAll(".choice")].find((choice) => choice.dataset.key === event.key)
    const act = chosen === undefined ? KEYS[event.key] : () => chosen.click()
    if (act === undefined) return
    event.preventDefault()
    act()
  })
  part("back").addEventListener("click", back)
  part("forward").addEventListener("click", forward)
  part("play").addEventListener("click", togglePlay)
  part("find").addEventListener("submit", (event: any) => {
    event.preventDefault()
    const expression = part("wanted").value || part("wanted").placeholder
    if (expression !== "") find({ expression })
  })
  // Put the starting path in the URL, so that it survives a reload.
  const isBeginning = location.hash === ""
  if (isBeginning) history.replaceState(null, "", `#/${begins.way.join("/")}`)
  const again = (): void => {
    setPlaying(undefined)
    void look(pathInUrl())
  }
  addEventListener("popstate", again)
  void look(pathInUrl(), [], isBeginning ? begins.forever : undefined)
  return again
}
