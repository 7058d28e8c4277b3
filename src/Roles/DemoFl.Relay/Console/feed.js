// What the server says, kept up to date: by events, or by asking now and then where there is no room for another watcher.
// An event stream cannot send a token, so a user who has signed in from another machine asks too.

import { isSignedIn, read } from './session.js'

const ASK_AGAIN = 5000
const ASK_SIGNED_IN = 1000

/** The server sends a frame every second. A frozen server or a dead connection only falls silent. */
const SILENT_SECONDS = 12
const MOST = { rounds: 240, log: 200 }

/** Calls `changed(state)` whenever there is news. `state.link` is live, asking, waiting or lost. */
export function follow(changed) {
  const state = { link: 'waiting', run: null, load: null, nodes: new Map(), rounds: new Map(), log: new Map(), jobs: new Map(), takesJobs: false, servers: [], advice: null, offset: 0, heard: 0 }
  let events = null
  let timer = 0
  let turn = 0
  let silence = 0

  function take(frame, link, hasToken = false) {
    silence = 0
    if (link === 'live' && !hasToken && (frame.locked || frame.hidesJobs) && isSignedIn()) {
      close()
      askWithToken()
      return
    }
    if (frame.whole) {
      for (const part of [state.nodes, state.rounds, state.log, state.jobs]) part.clear()
    }
    merge(state.nodes, frame.nodes, row => row.id)
    merge(state.rounds, frame.rounds.sort(byNumber), row => row.number, MOST.rounds)
    merge(state.log, frame.log.sort(byNumber), row => row.number, MOST.log)
    merge(state.jobs, frame.jobs ?? [], row => row.number)
    for (const number of state.jobs.keys()) {
      if (frame.listed?.includes(number) === false) state.jobs.delete(number)
    }
    Object.assign(state, { hidesJobs: frame.hidesJobs, busy: frame.busy })
    Object.assign(state, { listed: frame.listed, hasMembers: frame.hasMembers, locked: frame.locked || hasToken })
    Object.assign(state, { link, run: frame.run ?? null, load: frame.load ?? null, takesJobs: frame.jobs !== undefined, servers: frame.servers ?? [], advice: frame.advice ?? null, offset: frame.now - Date.now(), heard: Date.now() })
    changed(state)
  }

  function lose() {
    state.link = 'lost'
    changed(state)
  }

  async function ask() {
    try {
      take(await read('console.json'), 'asking', state.locked && isSignedIn())
    } catch {
      lose()
    }
    timer = setTimeout(open, ASK_AGAIN)
  }

  async function askWithToken() {
    const mine = turn
    try {
      const frame = await read('console.json')
      if (mine === turn) take(frame, 'live', true)
    } catch {
      lose()
    }
    if (mine === turn) timer = setTimeout(() => (isSignedIn() ? askWithToken() : open()), ASK_SIGNED_IN)
  }

  function open() {
    close()
    events = new EventSource('console/events')
    events.onmessage = event => take(JSON.parse(event.data), 'live')
    events.onerror = () => {
      // A browser tries again by itself, unless it was turned away.
      if (events.readyState === EventSource.CLOSED) ask()
      else lose()
    }
  }

  function close() {
    turn++
    clearTimeout(timer)
    events?.close()
  }

  setInterval(() => {
    if (document.hidden) return
    silence++
    if (silence < SILENT_SECONDS) return
    silence = 0
    lose()
    if (events.readyState !== EventSource.CLOSED) {
      close()
      ask()
    }
  }, 1000)

  // A page that nobody looks at takes no connection: browsers have few of them for one server.
  document.addEventListener('visibilitychange', () => (document.hidden ? close() : open()))
  open()
}

/** Rows come as they have changed: a round is judged when the next one is open. */
const byNumber = (a, b) => a.number - b.number

function merge(known, rows, keyOf, most = Infinity) {
  for (const row of rows) known.set(keyOf(row), row)
  while (known.size > most) known.delete(known.keys().next().value)
}
