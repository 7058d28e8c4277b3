// Signing in, and the requests that may need a token. The token stays in this tab and is sent only in a header.

import { set } from './draw.js'

const POLL = 2000
export const TIMEOUT = 30_000
export const AWAY = 'The server does not answer.'
const KEY = 'demofl-token'

const $ = id => document.getElementById(id)

/** `results` is the latest results.json, or null while the server withholds it. `heard` is its time. */
export const session = { results: null, heard: 0, isStale: false }

let token = sessionStorage.getItem(KEY)
let prompt = ''
let isDismissed = false
let polled = 0
let polling = false
let changed = () => {}

export const isSignedIn = () => Boolean(token)

/** Whether the user has signed in with a role that is none of these. Without a token, an action asks for one. */
export const lacksRole = (...roles) => isSignedIn() && Boolean(session.results) && !roles.includes(session.results.role)

/** The token of an administrator who has signed in; otherwise null. */
export const administratorToken = () => (session.results?.role === 'administrator' ? token : null)

/** The server's line for the user. A proxy's error page is not shown. */
export async function textOf(response) {
  const isFromProxy = response.headers.get('Content-Type')?.includes('html')
  return isFromProxy ? `${AWAY} (HTTP ${response.status})` : (await response.text()).trim()
}

/** Fetches a route with the token. Throws an error whose message is for the user. */
export async function request(path, method = 'GET', signal = null) {
  const sent = token
  const response = await fetch(path, { method, signal, headers: sent ? { Authorization: `Bearer ${sent}` } : {} }).catch(() => {
    throw new Error(AWAY)
  })
  if (response.ok) return response
  const reason = await textOf(response)
  if (response.status === 401 && sent && sent === token) useToken(null, reason)
  throw new Error(reason)
}

/** Reads a route's JSON. A request that hangs fails, so that the next one is made. */
export const read = async path => (await request(path, 'GET', AbortSignal.timeout(TIMEOUT))).json()

export function askForToken(reason) {
  prompt = reason
  set($('sign-in'), { hidden: false })
  $('access-token').focus()
  changed()
}

/** Reads the results again at once, after a change. */
export function refresh() {
  polled = 0
  changed()
}

function useToken(next, reason = '') {
  if (next) sessionStorage.setItem(KEY, next)
  else sessionStorage.removeItem(KEY)
  token = next
  prompt = reason
  polled = 0
  session.results = null
  changed()
}

async function poll() {
  const sent = token
  polling = true
  polled = Date.now()
  try {
    const results = await read('results.json')
    if (sent === token) {
      if (token && !session.results) prompt = ''
      Object.assign(session, { results, heard: Date.now(), isStale: false })
    }
  } catch (error) {
    session.isStale = true
    if (token && !session.results) prompt = error.message
  }
  polling = false
  changed()
}

export function listenToSession(redraw) {
  changed = redraw
  $('sign-out').addEventListener('click', () => useToken(null))
  $('close-sign-in').addEventListener('click', () => {
    prompt = ''
    isDismissed = true
    changed()
  })
  $('sign-in').addEventListener('submit', event => {
    event.preventDefault()
    const typed = $('access-token').value.trim()
    $('access-token').value = ''
    if (/^[ -~]+$/.test(typed)) useToken(typed)
    else askForToken('Paste the content of your token file.')
  })
}

/** Also refreshes the results when they are due. A hidden page is not drawn, so it does not poll. */
export function drawSession({ locked, hidesJobs, listed, hasMembers, link }) {
  if ((locked ? token : listed || hasMembers) && link !== 'lost' && !polling && Date.now() - polled >= POLL) poll()
  const { user, role } = session.results ?? {}
  set($('sign-in'), { hidden: !(prompt || ((locked || (hidesJobs && !isDismissed)) && !token)) })
  set($('close-sign-in'), { hidden: Boolean(locked) && !token })
  set($('sign-in-reason'), { text: prompt })
  set($('unencrypted'), { hidden: isSecureContext })
  set($('account'), { hidden: !user })
  set($('user'), { text: user ? `${user} (${role})` : '' })
}
