// Lists of requests, one request in full, and deciding. A request's address has its digest, so its text never changes under the reader.

import { card } from '../console/cards.js'
import { html, keyed } from '../console/draw.js'
import { call } from '../pages/api.js'
import { drawFacts } from '../pages/parts.js'
import { codeOf } from './code.js'
import { ask } from './confirm.js'
import { timeText } from './panels.js'

export const CHIPS = {
  Low: ['good', 'Low risk'],
  Medium: ['go', 'Medium risk'],
  High: ['bad', 'High risk'],
  pending: ['ask', 'Waits for you'],
  approved: ['good', 'Approved'],
  denied: ['bad', 'Denied'],
  withdrawn: ['ended', 'Withdrawn'],
}

/** By the request's state: the words of its link, and its buttons. */
const CHOICES = {
  pending: { next: 'Read and decide →', actions: ['approve', 'deny'] },
  approved: { next: 'Read or revoke →', actions: ['revoke'] },
  denied: { next: 'Read or revoke →', actions: ['revoke'] },
  withdrawn: { next: 'Read →', actions: [] },
}

const WITHDRAWN = 'Its job has ended, so it needs no decision. You are asked again if the analyst submits or resumes the job.'

const KINDS = {
  plan: 'a study plan', sites: 'a changed set of sites', reading: 'a reading of your columns', roster: 'new members', code: 'a job’s code',
}

const ACTIONS = {
  approve: { label: 'Approve', consequence: 'Your node may act on it at once. An answer that has left your site cannot be taken back.' },
  deny: { label: 'Deny', consequence: 'Your node refuses this request. You can change your decision later.' },
  revoke: { label: 'Revoke', consequence: 'The request then waits for a decision again. Answers that were sent stay with the analyst.' },
}

const $ = id => document.getElementById(id)

/** The request that was last shown in full. */
let read = null

export const nameOf = ({ number, kind }) => `Request${number ? ` ${number}` : ''}: ${KINDS[kind] ?? `a ${kind}`}`

const addressOf = request => `#/request/${request.digest}`

const keyOf = request => request.digest + request.state + request.narrowing

export const originOf = ({ place, time }) =>
  `For ${place.split(/[\\/]/).at(-1)}${new Date(time) > 0 ? `, asked on ${timeText(time)}` : ''}`

function chipsOf({ text, state }) {
  const chips = [CHIPS[text.risk], CHIPS[state]].filter(Boolean)
  return html('span', { class: 'chips' }, ...chips.map(([kind, label]) => html('span', { class: 'chip', 'data-kind': kind, text: label })))
}

function linkTo(request) {
  return html('li', {}, html('a', { class: 'card choice', href: addressOf(request), 'data-risk': request.text.risk },
    html('div', { class: 'head' }, html('h2', { text: nameOf(request) }), chipsOf(request)),
    html('div', { class: 'what', text: request.title }),
    html('p', { class: 'about', text: originOf(request) + (request.author ? `, from ${request.author}` : '') }),
    html('p', { class: 'next', text: CHOICES[request.state].next })))
}

export const drawList = requests => keyed($('list'), requests, keyOf, linkTo, () => {})

function buttonFor(request, action) {
  const { label, consequence } = ACTIONS[action]
  const button = html('button', { type: 'button', text: label })
  const dialog = {
    question: action === 'revoke' ? 'Revoke this decision?' : `${label} this request?`,
    consequence: (action === 'approve' && request.text.risk === 'High' ? 'Its risk is high. ' : '') + consequence,
    verb: action,
    takesNote: action === 'deny' && request.takesNote,
  }
  const { digest, state, narrowing } = request
  const decide = note => call('POST', 'api/decisions', { digest, state, narrowing, action, note })
  button.addEventListener('click', () => ask(dialog, decide))
  return button
}

function questionsOf({ questions }) {
  if (questions.length === 0) return []
  return [html('h2', { text: 'What is asked' }), html('ol', { id: 'questions' }, ...questions.map(text => html('li', { text })))]
}

function projectLinks({ kind, state, digest }) {
  if (kind !== 'project') return []
  const [href, text] = state === 'pending' ? [`#/narrow/${digest}`, 'Narrow it first'] : ['#/projects', 'See its terms and use']
  return [html('a', { class: 'button', href, text })]
}

function inFull(request) {
  const { risk, summary, details } = request.text
  const facts = html('dl', { class: 'terms' })
  drawFacts(facts, [...summary.map(line => [line.label, line.text]), ['Your note', request.note]])
  const buttons = [...CHOICES[request.state].actions.map(action => buttonFor(request, action)), ...projectLinks(request)]
  return html('article', {},
    html('section', { class: 'card', 'data-risk': risk },
      html('div', { class: 'head' }, chipsOf(request), html('span', { class: 'about', text: originOf(request) })),
      request.state === 'withdrawn' ? html('p', { class: 'what', text: WITHDRAWN }) : '',
      facts,
      ...questionsOf(request),
      ...codeOf(request),
      buttons.length > 0 ? html('p', { class: 'buttons' }, ...buttons) : ''),
    card('Details', ...details.map(({ heading, lines }) => html('details', { class: 'entry' },
      html('summary', { text: heading }),
      html('ul', {}, ...lines.map(text => html('li', { text })))))))
}

/** Draws the request with this digest, or else a link to its new version. Returns the page's title. */
export function drawRequest(digest, requests) {
  const request = requests.find(other => other.digest === digest)
  keyed($('request'), request ? [request] : [], keyOf, inFull, () => {})
  read = request ?? read
  const isSuccessor = other => !request && read?.digest === digest && other.id === read.id && other.place === read.place
  const successors = requests.filter(isSuccessor)
  drawList(successors)
  if (request) return nameOf(request)
  return successors.length > 0 ? 'This request has changed. Read it again.' : 'This request is no longer open'
}

export const closeRequest = () => keyed($('request'), [])
