// What operators can do, with the token in the input field, or else that of the administrator who has signed in.

import { askFirst } from './confirm.js'
import { set } from './draw.js'
import { AWAY, TIMEOUT, administratorToken, lacksRole, textOf } from './session.js'

const $ = id => document.getElementById(id)

/** The number of the job on the page; undefined on a server without a queue. */
let shownJob

const shownName = () => (shownJob ? `job ${shownJob}` : 'the run')

async function post(operation, job = shownJob) {
  const token = $('token').value.trim() || administratorToken()
  if (!token) {
    say('Give the admin token first.')
    $('operate').open = true
    $('token').focus()
    return
  }
  try {
    const route = `operate/${operation}${job ? `?job=${job}` : ''}`
    const headers = { Authorization: `Bearer ${token}` }
    say(await textOf(await fetch(route, { method: 'POST', headers, credentials: 'omit', signal: AbortSignal.timeout(TIMEOUT) })))
  } catch {
    say(AWAY)
  }
}

const say = text => set($('answer'), { text })

function sure(question, operation) {
  // Another job may get its turn while the question is open.
  const job = shownJob
  askFirst(question, () => post(operation, job))
}

export function listen() {
  $('sign-out').addEventListener('click', () => { $('token').value = '' })
  $('hold').addEventListener('click', () => post('hold'))
  $('go-on').addEventListener('click', () => post('go-on'))
  $('end').addEventListener('click', () =>
    sure(`End ${shownName()}? The open round is aborted. Committed rounds are kept, and the run can be resumed.`, 'end'))
}

export const remove = node => sure(
  `Remove ${node.name}? It is disconnected${shownJob ? ` from ${shownName()}` : ''}, and rejected for as long as this server runs.`,
  `remove/${node.id}`)

export function drawOperations({ run }) {
  const operable = run.operable && !run.outcome && !lacksRole('administrator')
  set($('operate'), { hidden: !operable })
  for (const cell of document.querySelectorAll('th.operate')) set(cell, { hidden: !operable })
  shownJob = run.job
  const job = shownJob ? ` ${shownName()}` : ''
  set($('hold'), { disabled: run.holding, text: `Pause${job} after this round` })
  set($('go-on'), { disabled: !run.holding, text: `Resume${job}` })
  set($('end'), { text: `End ${shownName()}` })
  return operable
}
