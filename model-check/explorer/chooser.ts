/**
 * The serverless explorer: the reader chooses a configuration and its constants, and can check it.
 *
 * The choice is the URL's query, and the path is its fragment.
 *
 * @module
 */
import type { StartingPoint } from "./explorer.ts"
import type { SendRequest } from "./request.ts"
import type { Chosen, ModelChoice, WorkerResponse } from "./worker.ts"

const { Blob, document, location, URL, Worker } = globalThis as any

/**
 * Starts the worker and returns a function that sends it requests. Its source is embedded, so the page also works from
 * disk.
 */
const connectWorker = (text: string) => {
  const worker = new Worker(URL.createObjectURL(new Blob([text], { type: "text/javascript" })))
  const waiting = new Map<number, (response: WorkerResponse) => void>()
  let number = 0
  worker.addEventListener("message", ({ data }: { readonly data: WorkerResponse }) => waiting.get(data.number)?.(data))
  return (request: object, onProgress: (status: string) => void = () => {}): Promise<any> =>
    new Promise((resolve, reject) => {
      const mine = ++number
      waiting.set(mine, ({ answer, error, progress }) => {
        if (progress !== undefined) return onProgress(progress)
        waiting.delete(mine)
        if (error === undefined) resolve(answer)
        else reject(new Error(error))
      })
      worker.postMessage({ ...request, number: mine })
    })
}

/** Parses the URL's query, such as `?commit/two-phase-commit/blocked-2&participants=3`. */
const choiceInUrl = (): ModelChoice => {
  const [name = "", ...set] = location.search.slice(1).split("&").map((part: string) => decodeURIComponent(part)) as [
    string,
    ...Array<string>,
  ]
  return { name, set: Object.fromEntries(set.map((pair) => [pair.split("=")[0], pair.slice(pair.indexOf("=") + 1)])) }
}

/**
 * Starts the worker, and shows the configuration in the URL.
 *
 * @param explore - the `explore` function of `browser.ts`.
 * @param first - the default configuration.
 */
export const chooseAndExplore = async (
  explore: (ask: SendRequest, begins: StartingPoint) => () => void,
  first: string,
): Promise<void> => {
  const part = (name: string): any => document.getElementById(name)
  const ask = connectWorker(part("worker").textContent)
  const choice = choiceInUrl()
  const option = (chosen: string) => (name: string): any => {
    const made = document.createElement("option")
    made.textContent = name
    made.selected = name === chosen
    return made
  }
  /** Navigates to a configuration. If only constants change, the path is passed on and replayed as far as possible. */
  const go = (name: string, set: ReadonlyArray<string> = [], fragment = ""): void => {
    location.href = `${location.pathname}?${[name, ...set.map(encodeURIComponent)].join("&")}${fragment}`
  }
  /** Returns the first candidate that loads, and shows the error if the preferred one fails. */
  const choose = async ([wanted, ...others]: ReadonlyArray<ModelChoice>): Promise<Chosen> => {
    try {
      return await ask({ choice: wanted })
    } catch (error) {
      if (others.length === 0) throw error
      const chosen = await choose(others)
      part("verdict").textContent = (error as Error).message
      return chosen
    }
  }
  const name = choice.name === "" ? first : choice.name
  const hasPath = location.hash !== ""
  const chosen = await choose([{ ...choice, name, hasPath }, { name, set: {}, hasPath }, { name: first, set: {} }])
  const { begins, configuration, configurations, constants, suite, suites } = chosen
  part("specification").href = `specifications/${suite.replaceAll("/", "-")}.html`
  part("suite").replaceChildren(...suites.map(option(suite)))
  part("configuration").replaceChildren(...configurations.map(option(configuration)))
  part("constants").replaceChildren(...constants.map(({ description, name, value }) => {
    const [label, input] = [document.createElement("label"), document.createElement("input")]
    label.title = description
    Object.assign(input, { name, value, size: Math.max(3, value.length) })
    label.append(`${name} `, input)
    return label
  }))
  part("suite").addEventListener("change", () => go(part("suite").value))
  part("configuration").addEventListener("change", () => go(`${suite}/${part("configuration").value}`))
  part("chosen").addEventListener("submit", (event: any) => {
    event.preventDefault()
    const isSet = ({ name, value }: any): boolean =>
      name in choice.set || value !== constants.find((constant) => constant.name === name)?.value
    const set = [...part("constants").querySelectorAll("input")].filter(isSet)
    go(`${suite}/${configuration}`, set.map(({ name, value }) => `${name}=${value}`), location.hash)
  })
  part("check").addEventListener("click", () => {
    const showStatus = (status: string): void => {
      part("verdict").textContent = status
    }
    showStatus("Checking …")
    void ask({ check: true }, (progress) => showStatus(`Checking: ${progress} …`)).then(
      showStatus,
      ({ message }: Error) => showStatus(message),
    )
  })
  explore((request: object) => ask({ request }), begins)
}
