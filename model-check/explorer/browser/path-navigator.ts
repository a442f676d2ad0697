/**
 * The user's position: the current path, and the undone steps that can be redone. The path is also the URL's fragment,
 * and the undone steps are the state of its history entry. So both survive a reload, and the browser's history retraces
 * them, while a link has only the path.
 *
 * @module
 */
import type { ExplorerPath } from "../../report/trace/explorer-path.ts"
import type { Scene, SearchGoal, StartingPoint } from "../explorer.ts"
import type { SendRequest } from "../request.ts"
import { history, location } from "./dom.ts"
import { type Notice, noticesOf, revealNotices, showNotices } from "./notices.ts"

/** Milliseconds without a response before a notice is shown. */
const SLOW_RESPONSE_MILLISECONDS = 5_000
const SLOW_RESPONSE = "The model has not responded yet. It may be large, or one of its functions may not terminate."

/** The URL fragment of a path. */
export const fragmentOf = (path: ExplorerPath): string => `#/${path.join("/")}`

/** A parameter that another program has appended to a link. Step names escape these characters. */
const APPENDED = /[?&]\w+=[^/]*$/

const pathInUrl = (): ExplorerPath =>
  location.hash.slice(1).replace(APPENDED, "").split("/").filter((name: string) => name !== "")

const undoneInHistory = (): ExplorerPath => history.state?.undone ?? []

/** The events of a {@link PathNavigator}. */
interface Listeners {
  /** The scene of a new position has arrived. */
  readonly onScene: (scene: Scene) => void
  /** The position has changed, although its scene may not have arrived. */
  readonly onMove: () => void
  /** The user moves or searches, as opposed to autoplay. */
  readonly onUserAction: () => void
}

/** Moves along paths. The position changes immediately, so that quick clicks add up while the scenes follow. */
export class PathNavigator {
  path: ExplorerPath = []
  undone: ExplorerPath = []
  readonly #send: SendRequest
  readonly #listeners: Listeners
  #latestRequest = 0
  /** The notices of the scene that is shown. They stay while messages come and go. */
  #notices: ReadonlyArray<Notice> = []
  /** The actions that wait for the scene of the position. Absent while that scene is shown. */
  #waiting: Array<() => void> | undefined

  constructor(send: SendRequest, listeners: Listeners) {
    this.#send = send
    this.#listeners = listeners
  }

  /** Shows the path in the URL, or else the starting point. */
  open({ ahead = [], remark, way }: StartingPoint): void {
    const hasPath = location.hash !== ""
    if (!hasPath) history.replaceState({ undone: ahead }, "", fragmentOf(way))
    void this.#load(pathInUrl(), undoneInHistory(), hasPath ? undefined : remark)
  }

  /** Shows the path in the URL again, after the URL or the model has changed. */
  reload(): void {
    this.#listeners.onUserAction()
    void this.#load(pathInUrl(), undoneInHistory())
  }

  /** Whether the scene of the position has yet to arrive. */
  get isLoading(): boolean {
    return this.#waiting !== undefined
  }

  /** Runs an action that depends on the scene of the position, once that is shown. Actions keep their order. */
  whenShown(act: () => void): void {
    if (this.#waiting === undefined) act()
    else this.#waiting.push(act)
  }

  /** Takes steps from the end of a path. */
  take(steps: ExplorerPath, from: ExplorerPath): void {
    // A name that starts with `@` selects another initial state.
    void this.#go(steps[0]?.startsWith("@") ? steps : [...from, ...steps], [])
  }

  /** Undoes or redoes steps until the path has this length. */
  seek(length: number): void {
    const whole = [...this.path, ...this.undone]
    if (length >= 0 && length <= whole.length) void this.#go(whole.slice(0, length), whole.slice(length))
  }

  /** Undoes or redoes one step, after any steps that the user has already chosen. */
  move(by: -1 | 1): void {
    if (this.#waiting?.length) this.#waiting.push(() => this.move(by))
    else this.seek(this.path.length + by)
  }

  /** Takes a step of autoplay. These steps replace each other in the browser's history. */
  play(step: string): void {
    const path = [...this.path, step]
    const undone = this.undone.slice(1)
    history.replaceState({ undone }, "", fragmentOf(path))
    void this.#load(path, undone)
  }

  /** Moves to the nearest state that meets a goal. */
  find(goal: SearchGoal): void {
    this.#listeners.onUserAction()
    if (this.isLoading) return this.whenShown(() => this.find(goal))
    this.#tell(["Searching for up to 20 seconds. Any other action cancels the search."])
    void this.#handleLatest(this.#send({ way: this.path, wanted: goal }), (found) => {
      if ("none" in found) this.#tell([found.none])
      else if (fragmentOf(found.way) !== fragmentOf(this.path)) {
        void this.#go(found.way, [], found.remark).then(revealNotices)
      } else this.#tell([found.remark ?? "The current state already matches."])
    })
  }

  /** Shows a message below the notices of the scene. The button that caused it may be far away, so the page scrolls. */
  #tell(message: Notice): void {
    showNotices(...this.#notices, message)
    revealNotices()
  }

  #go(path: ExplorerPath, undone: ExplorerPath, remark?: string): Promise<void> {
    this.#listeners.onUserAction()
    history.pushState({ undone }, "", fragmentOf(path))
    return this.#load(path, undone, remark)
  }

  async #load(path: ExplorerPath, undone: ExplorerPath, remark?: string): Promise<void> {
    this.path = path
    this.undone = undone
    // An action that still waits was meant for the position that the user has just left.
    const waiting: Array<() => void> = this.#waiting = []
    this.#listeners.onMove()
    const handled = this.#handleLatest(this.#send({ way: path }), (scene) => {
      this.path = scene.reached
      // Steps that could not be replayed stay redoable, since the model may change again.
      this.undone = [...scene.lost?.steps ?? [], ...undone]
      this.#notices = [...noticesOf(scene), ...remark === undefined ? [] : [[remark, "bad"] as const]]
      showNotices(...this.#notices)
      this.#listeners.onMove()
      this.#listeners.onScene(scene)
    })
    const request = this.#latestRequest
    const slowTimer = setTimeout(() => {
      if (request === this.#latestRequest) this.#tell([SLOW_RESPONSE, "bad"])
    }, SLOW_RESPONSE_MILLISECONDS)
    await handled
    clearTimeout(slowTimer)
    if (this.#waiting !== waiting) return
    this.#waiting = undefined
    for (const act of waiting) this.whenShown(act)
  }

  /** Handles a response, unless a newer request has superseded it. */
  async #handleLatest<A>(pending: Promise<A>, use: (response: A) => void): Promise<void> {
    const request = ++this.#latestRequest
    try {
      const response = await pending
      if (request === this.#latestRequest) use(response)
    } catch (error) {
      if (request === this.#latestRequest) this.#tell([error instanceof Error ? error.message : String(error), "bad"])
    }
  }
}
