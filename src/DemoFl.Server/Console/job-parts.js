// Parts of a job's page: tables, a query's result and the downloads.

import { html, set } from './draw.js'
import { drawBars } from './plot.js'
import { askForToken, request, session } from './session.js'
import { bytes, figure } from './words.js'

/** Time for the browser to begin saving a file. */
const SAVE = 60_000

export const card = (title, ...children) => html('section', { class: 'card' }, html('h2', { text: title }), ...children)

/** The first cell of each row is its heading. Null is a value that is undefined or suppressed. */
export function table(label, columns, rows) {
  const isNumeric = columns.map((_, i) => i > 0 && rows.some(row => typeof row[i] === 'number'))
  const cell = (value, i, scope) => html(scope ? 'th' : 'td', {
    scope,
    class: isNumeric[i] ? 'number' : null,
    title: typeof value === 'number' ? value : null,
    text: typeof value === 'number' ? figure(value) : value ?? '–',
  })
  const head = columns.length > 0 ? [html('thead', {}, html('tr', {}, ...columns.map((name, i) => cell(name, i, 'col'))))] : []
  const body = html('tbody')
  for (const row of rows) body.append(html('tr', {}, ...row.map((value, i) => cell(value, i, i === 0 ? 'row' : null))))
  return html('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': label }, html('table', {}, ...head, body))
}

export function resultCards({ job, result, plot }) {
  const cards = []
  if (result) {
    cards.push(set(card(result.title,
      ...result.warnings.map(text => html('p', { class: 'warning', text })),
      ...result.tables.filter(t => t.rows.length > 0).flatMap(t => [html('h3', { text: t.title }), table(t.title, t.columns, t.rows)]),
      ...result.notes.map(text => html('p', { class: 'about', text }))), { class: 'card result' }))
  }
  if (plot && job.task === 'training') {
    // An evaluation mixes shares and counts, which have no common scale.
    cards.push(card(plot.title, table(plot.title, ['metric', 'value'], plot.bars.map(bar => [bar.label, bar.value]))))
  } else if (plot?.bars.length > 0) {
    const list = html('ol', { class: 'bars' })
    drawBars(list, plot.bars)
    cards.push(card(plot.title, list))
  }
  return cards
}

export function downloads({ job, files }) {
  const status = html('p', { class: 'about', role: 'status', text: job.ended ? '' : 'Results appear here when the job ends.' })
  const buttons = files.map(file => {
    const button = html('button', { type: 'button', title: `SHA-256 ${file.sha256}` }, `${file.name} `, html('small', { text: bytes(file.size) }))
    button.addEventListener('click', () => download(job.number, file.name, status))
    return button
  })
  return card('Downloads', html('p', { class: 'buttons' }, ...buttons), status)
}

export function resumption({ job }) {
  const status = html('p', { class: 'about', role: 'status', text: 'The job continues from its last committed round.' })
  const button = html('button', { type: 'button', text: `Resume job ${job.number}` })
  button.addEventListener('click', async () => {
    if (!['analyst', 'administrator'].includes(session.results?.role)) {
      askForToken('Resuming a job needs its author’s or an administrator’s token.')
      return
    }
    const answer = request(`operate/resume/${job.number}`, 'POST').then(response => response.text(), error => error.message)
    set(status, { text: (await answer).trim() })
  })
  return card('Resume', html('p', { class: 'buttons' }, button), status)
}

async function download(number, name, status) {
  if (!['analyst', 'administrator'].includes(session.results?.role)) {
    askForToken('Downloads are audited, and need an analyst’s or administrator’s token.')
    return
  }
  set(status, { text: `Downloading ${name}…` })
  try {
    const path = name.split('/')
    const href = URL.createObjectURL(await (await request(`jobs/${number}/files/${path.map(encodeURIComponent).join('/')}`)).blob())
    html('a', { href, download: `job-${number}-${path.at(-1)}` }).click()
    setTimeout(() => URL.revokeObjectURL(href), SAVE)
    set(status, { text: `Downloaded ${name}.` })
  } catch (error) {
    set(status, { text: error.message })
  }
}
