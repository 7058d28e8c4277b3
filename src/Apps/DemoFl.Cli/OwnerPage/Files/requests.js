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
  replaced: ['ended', 'Replaced'],
  ended: ['ended', 'Ended'],
}

/** By the request's state: the words of its link, and its buttons. */
const CHOICES = {
  pending: { next: 'Read and decide →', actions: ['approve', 'deny'] },
  approved: { next: 'Read or revoke →', actions: ['revoke'] },
  denied: { next: 'Read or revoke →', actions: ['revoke'] },
  replaced: { next: 'Read →', actions: [] },
  ended: { next: 'Read →', actions: [] },
  withdrawn: { next: 'Read →', actions: [] },
}

const WITHDRAWN = 'Its job has ended, so it needs no decision. You are asked again if the analyst submits or resumes the job.'

const KINDS = {
  plan: 'a study plan', sites: 'a changed set of sites', reading: 'a reading of your columns', roster: 'new members', code: 'a job’s code',
  figures: 'your site’s own figures', person: 'the column of persons', guarantee: 'a limit of your protection',
}

const ACTIONS = {
  approve: { label: 'Approve', consequence: 'Your node may act on it at once. An answer that has left your site cannot be taken back.' },
  deny: { label: 'Deny', consequence: 'Your node refuses this request. You can change your decision later.' },
  revoke: { label: 'Revoke', consequence: 'The request then waits for a decision again. Answers that were sent stay with the analyst.' },
}

/** What a decision on the whole request means for its other sections. */
const WITH_SECTIONS = {
  approve: ' This approves all its sections that you have not denied.',
  deny: ' Its other sections are not denied, so another job can ask for them again.',
  revoke: ' This holds for all its sections but the optional ones that you have denied.',
}

/** By a section's kind: what its denial alone means. */
const WITHOUT = {
  code: 'Your node refuses this job, and every other job with this code.',
  figures: 'Your site’s own figures stay here. You can still approve the rest, and the pooled result does not change.',
  person: 'Deny only if this column does not identify persons. Your node then no longer counts by it. You can still approve the rest.',
}

/** By a section's state: the button that decides it alone. */
const ALONE = { pending: 'deny', withdrawn: 'deny', denied: 'revoke' }

const $ = id => document.getElementById(id)

/** The request that was last shown in full. */
let read = null

export const nameOf = ({ number, kind }) => `Request${number ? ` ${number}` : ''}: ${KINDS[kind] ?? `a ${kind}`}`

const addressOf = request => `#/request/${request.digest}`

const keyOf = request => request.digest + request.state + request.narrowing + request.sectionStates

export const originOf = ({ place, time }) =>
  `For ${place.split(/[\\/]/).at(-1)}${new Date(time) > 0 ? `, asked on ${timeText(time)}` : ''}`

const chipOf = ([kind, label]) => html('span', { class: 'chip', 'data-kind': kind, text: label })

const chipsOf = ({ text, state }) => html('span', { class: 'chips' }, ...[CHIPS[text.risk], CHIPS[state]].filter(Boolean).map(chipOf))

function linkTo(request) {
  return html('li', {}, html('a', { class: 'card choice', href: addressOf(request), 'data-risk': request.text.risk },
    html('div', { class: 'head' }, html('h2', { text: nameOf(request) }), chipsOf(request)),
    html('div', { class: 'what', text: request.title }),
    html('p', { class: 'gist', hidden: !request.gist, text: request.gist }),
    html('p', { class: 'about', text: originOf(request) + (request.author ? `, from ${request.author}` : '') }),
    html('p', { class: 'next', text: CHOICES[request.state].next })))
}

export const drawList = requests => keyed($('list'), requests, keyOf, linkTo, () => {})

/** The call names all that the steward saw, so that it fails if a colleague has decided meanwhile. */
function decidingButton(text, dialog, { digest, state, narrowing, sectionStates }, section = null) {
  const button = html('button', { type: 'button', text })
  const decide = note => call('POST', 'api/decisions', { digest, state, narrowing, sectionStates, section, action: dialog.verb, note })
  button.addEventListener('click', () => ask(dialog, decide))
  return button
}

function buttonFor(request, action) {
  const { label, consequence } = ACTIONS[action]
  const warning = action === 'approve' && request.text.risk === 'High' ? 'Its risk is high. ' : ''
  const dialog = {
    question: action === 'revoke' ? 'Revoke this decision?' : `${label} this request?`,
    consequence: warning + consequence + (request.sections.length > 0 ? WITH_SECTIONS[action] : ''),
    verb: action,
    takesNote: action === 'deny' && request.takesNote,
  }
  return decidingButton(label, dialog, request)
}

/** The lead has no button, because a decision on the request is one on it. */
function sectionButton(request, { id, kind, name, state, isOptional }) {
  const action = ALONE[state]
  if (id === request.id || !action) return ''
  const isDenial = action === 'deny'
  const dialog = {
    question: `${name}: ${isDenial ? 'deny only this' : 'revoke your denial'}?`,
    consequence: isDenial ? WITHOUT[kind] ?? ACTIONS.deny.consequence : 'This section then waits for a decision again.',
    verb: action,
    takesNote: isDenial && !isOptional,
  }
  return decidingButton(isDenial ? 'Deny only this' : 'Revoke the denial', dialog, request, id)
}

function sectionsOf(request) {
  if (request.sections.length === 0) return []
  const rows = request.sections.map(section => html('li', {},
    html('span', { text: section.name + (section.isOptional ? ' (optional)' : '') }),
    chipOf(section.state === 'withdrawn' ? ['ended', 'Not decided'] : CHIPS[section.state]),
    sectionButton(request, section)))
  return [html('h2', { text: 'Its sections' }), html('ul', { id: 'sections' }, ...rows)]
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

/** The lines that did not fit the first screen are shown at once. */
function detailOf({ heading, lines }) {
  const items = lines.map(text => html('li', { text }))
  const detail = html('details', { class: 'entry' }, html('summary', { text: heading }), html('ul', {}, ...items))
  detail.open = heading === 'Continued from above'
  return detail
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
      ...sectionsOf(request),
      ...codeOf(request),
      buttons.length > 0 ? html('p', { class: 'buttons' }, ...buttons) : ''),
    card('Details', ...details.map(detailOf)))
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
