// Parts of a job's page: tables, a query's result and the downloads.

import { card, scrolling } from './cards.js'
import { html, set } from './draw.js'
import { drawBars } from './plot.js'
import { askForToken, lacksRole, request, session } from './session.js'
import { bytes, figure } from './words.js'

/** Time for the browser to begin saving a file. */
const SAVE = 60_000

const mayDownload = () => !lacksRole('analyst', 'administrator')

/** Null is a value that is undefined or suppressed. */
export function table(label, columns, rows) {
  const isNumeric = columns.map((_, i) => i > 0 && rows.some(row => typeof row[i] === 'number'))
  return scrolling(label, columns, rows, (value, i, scope) => html(scope ? 'th' : 'td', {
    scope,
    class: isNumeric[i] ? 'number' : null,
    title: typeof value === 'number' ? value : null,
    text: typeof value === 'number' ? figure(value) : value ?? '–',
  }))
}

function diagnosticLine({ severity, text, code }) {
  const [style, label] = severity === 'note' ? ['about', 'Note:'] : ['warning', 'Warning:']
  return html('p', { class: `${style} diagnostic` }, html('strong', { text: label }), ` ${text} [${code}]`)
}

/** Shows result.html as the report's own renderer wrote it. ReportFrame.cs has the other side, which answers with its height. */
function reportCard(page) {
  const frame = html('iframe', { src: 'console/report.html', title: 'Result' })
  frame.addEventListener('load', () => {
    const { port1, port2 } = new MessageChannel()
    port1.onmessage = ({ data }) => { frame.style.height = `${data + 1}px` }
    frame.contentWindow.postMessage(page, '*', [port2])
  })
  return html('section', { class: 'card result' }, frame)
}

export function resultCards({ job, page, plot, diagnostics }) {
  const cards = diagnostics.length > 0 ? [card('Warnings and notes', ...diagnostics.map(diagnosticLine))] : []
  if (page) cards.push(reportCard(page))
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
  if (!mayDownload()) return card('Downloads', html('p', { class: 'about', text: 'Only analysts and administrators can download files.' }))
  const meanwhile = files.some(file => file.name.startsWith('checkpoints/')) ? ' While it waits, you can download its last model.' : ''
  const status = html('p', { class: 'about', role: 'status', text: job.ended ? '' : `Results appear here when the job ends.${meanwhile}` })
  const buttons = files.map(({ name, size, sha256 }) =>
    set(downloadButton(job, name, status, `${name} `, html('small', { text: bytes(size) })), { title: `SHA-256 ${sha256}` }))
  return card('Downloads', html('p', { class: 'buttons' }, ...buttons), status)
}

function downloadButton(job, name, status, ...label) {
  const button = html('button', { type: 'button' }, ...label)
  button.addEventListener('click', () => download(job.number, name, status))
  return button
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
