// Each project with its terms, its use, its findings and its refusals, and ending one.

import { html, keyed } from '../console/draw.js'
import { call } from '../pages/api.js'
import { ask } from './confirm.js'
import { entryOf } from './panels.js'
import { CHIPS, originOf } from './requests.js'

/** By the noun of a limit: its key in a scope, its name, and what it counts. */
export const LIMITS = {
  questions: { key: 'questions', name: 'Questions', about: 'Each different summary, table, model or filter counts once.' },
  calls: { key: 'calls', name: 'Calls of site functions', about: 'Each run of a function on your rows counts once.' },
  numbers: { key: 'numbers', name: 'Numbers from site functions', about: 'Each number in a function’s result counts once.' },
  'released rows': { key: 'releasedRows', name: 'Released rows', about: 'These rows of result tables leave your site unmasked.' },
  rounds: { key: 'rounds', name: 'Rounds of training', about: 'Each round of training, trees or evaluation counts once.' },
}

const STATES = { ...CHIPS, expired: ['ended', 'Past its last day'] }

const NONE = 'No analyst has proposed a project to your site. You approve a project once, and its jobs then run within its terms.'
const END = 'Your node ends its running jobs, and refuses new ones. Answers that were sent stay with the analysts. '
  + 'It stays ended until you approve a new proposal.'

const WORKSPACE = 'The project’s code has derived this from your data. Your node removes it 30 days after the project’s end.'
const EMPTY = 'Your node deletes these files and columns, and ends the jobs that use them. The analysts can compute them again.'

export const numberText = number => number.toLocaleString('en-GB')

function termsOf({ terms }) {
  const rows = terms.flatMap(({ label, text, proposed }) => [
    html('dt', { text: label }),
    html('dd', { text }, proposed === null ? '' : html('small', { text: `Narrowed from: ${proposed}` })),
  ])
  return html('dl', { class: 'terms' }, ...rows)
}

function useOf({ noun, used }, { scope, proposed }) {
  const { key, name } = LIMITS[noun]
  const limit = scope.limits[key]
  const text = used === null ? `at most ${numberText(limit)}` : `${numberText(used)} of ${numberText(limit)} used`
  return html('li', {},
    html('div', { class: 'head' }, html('strong', { text: name }), html('span', { text: limit === 0 && !used ? 'none allowed' : text })),
    used === null ? '' : html('progress', { value: used, max: Math.max(limit, 1), 'aria-label': name }),
    limit < proposed.limits[key] ? html('small', { text: `Narrowed from: ${numberText(proposed.limits[key])}` }) : '')
}

function listOf({ title, about, entries }, name, none) {
  if (entries.length === 0) return html('p', { class: `entry ${name}`, text: none })
  const list = html('details', { class: `entry ${name}` },
    html('summary', { text: title }), html('p', { class: 'about', text: about }), ...entries.map(entryOf))
  list.open = entries.length <= 3
  return list
}

function workspaceOf({ digest, name, workspace }) {
  if (workspace === null) return ''
  const dialog = { question: `Empty the workspace of ${name}?`, consequence: EMPTY, verb: 'empty it' }
  const button = html('button', { type: 'button', text: 'Empty the workspace' })
  button.addEventListener('click', () => ask(dialog, () => call('POST', 'api/empty', { digest })))
  return html('div', { class: 'entry workspace' },
    html('h3', { text: 'Workspace' }), html('p', { text: workspace }), html('p', { class: 'about', text: WORKSPACE }), button)
}

function endButton({ digest, name, openVersions }) {
  const versions = openVersions > 1 ? `This ends all ${openVersions} projects of this name at your site. ` : ''
  const dialog = { question: `End the project ${name}?`, consequence: versions + END, verb: 'end it' }
  const button = html('button', { type: 'button', class: 'grave', text: 'End the project' })
  button.addEventListener('click', () => ask(dialog, () => call('POST', 'api/end', { digest })))
  return button
}

function actionsOf(project) {
  const link = (section, text) => html('a', { class: 'button', href: `#/${section}/${project.digest}`, text })
  const request = link('request', project.state === 'pending' ? 'Read and decide' : 'Read its request')
  return html('p', { class: 'buttons' }, request, ...(project.isOpen ? [link('narrow', 'Narrow the project'), endButton(project)] : []))
}

function cardOf(project, request) {
  const [kind, state] = STATES[project.state]
  return html('section', { class: 'card project' },
    html('div', { class: 'head' }, html('h2', { text: project.name }), html('span', { class: 'chip', 'data-kind': kind, text: state })),
    request ? html('p', { class: 'about', text: originOf(request) + (request.number ? `, as request ${request.number}` : '') }) : '',
    termsOf(project),
    html('div', { class: 'entry' },
      html('h3', { text: 'Use by all its jobs' }),
      html('p', { class: 'warning', text: project.problem ? `The node cannot read the use. ${project.problem}` : '' }),
      html('ul', { class: 'use' }, ...project.limits.map(limit => useOf(limit, project)))),
    workspaceOf(project),
    listOf(project.findings, 'findings', 'No finding has passed unasked.'),
    listOf(project.refused, 'refused', 'Your terms and limits have refused no job.'),
    actionsOf(project))
}

/** A card is drawn again only if its project has changed, so that it keeps the focus. */
export function drawProjects(projects, requests, isShown) {
  const make = project => cardOf(project, requests.find(request => request.digest === project.digest))
  keyed(document.getElementById('projects'), projects, project => JSON.stringify(project), make, () => {})
  document.getElementById('no-projects').textContent = isShown && projects.length === 0 ? NONE : ''
}
