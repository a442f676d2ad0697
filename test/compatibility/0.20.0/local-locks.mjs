// The subjects of local-lock-tokens.jsonl, whose tokens were printed with `remote: { callbacks: false }`.
const mutex = (wake) => ({ checkLock }, declared, options) =>
  checkLock({
    sharedClient: true,
    store() {
      let isLocked = false
      const waiters = []
      return {
        async lock() {
          if (isLocked) await new Promise((resolve) => waiters.push(resolve))
          isLocked = true
        },
        unlock() {
          isLocked = false
          wake(waiters.splice(0))
        },
      }
    },
    client: (store) => ({ acquire: () => store.lock(), release: () => store.unlock() }),
    ...declared,
  }, options)

export const forgetsWaiters = mutex(([first]) => first?.())

export const wakesAll = mutex((waiters) => waiters.forEach((resolve) => resolve()))
