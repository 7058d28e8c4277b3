// The buttons that stop, resume, retry and delete a job. The server says which of them a user gets.

import { askFirst } from './confirm.js'
import { html, set } from './draw.js'
import { askForToken, isSignedIn, refresh, request } from './session.js'

const ACTIONS = {
  stop: { label: 'Stop', effect: 'Its committed rounds are kept, and you can resume it later.' },
  resume: { label: 'Resume', effect: 'It continues from its last committed round. Its results are withdrawn until it ends.' },
  retry: { label: 'Retry', effect: 'A new job with the same settings and inputs starts from the beginning, under your name.' },
  delete: { label: 'Delete', effect: 'Its results, models and logs are removed from the server. This cannot be undone.' },
}

const $ = id => document.getElementById(id)

function say(text, isRefusal = false) {
  set($('job-notice'), { hidden: !text, 'data-refused': isRefusal })
  set($('job-answer'), { text })
}

/** The request has no time limit, because a retry copies the job's inputs to every server. */
async function send(action, number) {
  say(`Asking the server to ${action} job ${number}…`)
  try {
    const response = await request(`operate/${action}/${number}`, 'POST')

    // A deleted job has no page, and a retry's new job is in the list.
    if (location.hash && ['retry', 'delete'].includes(action)) location.hash = ''
    say((await response.text()).trim())
  } catch (error) {
    say(error.message, true)
  }
  refresh()
}

/** Every action asks first, because the list's rows can move under the pointer. */
export function actionButton({ number, name }, action) {
  const { label, effect } = ACTIONS[action]
  const button = html('button', { type: 'button', class: action === 'delete' && 'grave', 'aria-label': `${label} job ${number}` }, label)
  button.addEventListener('click', () => askFirst(`${label} job ${number} (${name})? ${effect}`, () => send(action, number)))
  return button
}

export function listenToJobActions() {
  for (const id of ['dismiss', 'sign-out']) $(id).addEventListener('click', () => say(''))
  $('manage').addEventListener('click', () => askForToken('Managing jobs needs an analyst’s or administrator’s token.'))
}

/** The server's own machine shows jobs without a token, so nothing else asks for one there. */
export const drawSignInOffer = ({ takesJobs }) => set($('manage'), { hidden: !takesJobs || isSignedIn() || !$('sign-in').hidden })
