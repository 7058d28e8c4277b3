// Parts of a job's page: tables, a query's result and the downloads.

import { card, scrolling } from './cards.js'
import { html, set } from './draw.js'
import { drawBars } from './plot.js'
import { askForToken, lacksRole, request, session } from './session.js'
import { bytes, figure } from './words.js'

/** Time for the browser to begin saving a file. */
const SAVE = 60_000

const INDENT = '  '
const FIGURE = /^[<>=~ ]*-?(\d|Inf\b|$)/
const PLAIN_NUMBER = /^[<>=~]*-?\d[\d,]*((?:\.\d+)?)$/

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

/** A result's table as a journal sets it, by the rules of TableLayout.cs. Cells are text, or values where no text was stored. */
function resultTable({ title, columns, rows }) {
  const texts = rows.map(row => row.map(value => typeof value === 'number' ? figure(value) : value?.toString() ?? null))
  const filled = columns.map((_, i) => texts.map(row => row[i]).filter(Boolean))
  const isNumeric = filled.map((cells, i) => i > 0 && 2 * cells.filter(text => FIGURE.test(text)).length >= cells.length)
  const decimalsOf = text => PLAIN_NUMBER.exec(text)?.[1].replace(/\d/g, '0')
  const widest = filled.map(cells => cells.map(decimalsOf).reduce((most, next) => next?.length > most.length ? next : most, ''))
  const cell = (text, i, scope) => {
    const isIndented = i === 0 && text?.startsWith(INDENT)
    const decimals = isNumeric[i] && scope !== 'col' ? decimalsOf(text) : undefined
    return html(scope ? 'th' : 'td', {
      scope,
      class: isNumeric[i] ? 'number' : isIndented ? 'indented' : null,
      'data-padding': decimals === undefined ? null : widest[i].slice(decimals.length),
      text: isIndented ? text.slice(INDENT.length) : text ?? '–',
    })
  }
  return scrolling(title, columns, texts, cell)
}

function diagnosticLine({ severity, text, code }) {
  const [style, label] = severity === 'note' ? ['about', 'Note:'] : ['warning', 'Warning:']
  return html('p', { class: `${style} diagnostic` }, html('strong', { text: label }), ` ${text} [${code}]`)
}

function resultCard({ job, files }, { title, tables, notes, diagnostics = [], figures }) {
  const status = html('p', { class: 'about', role: 'status' })
  const link = (text, name) => mayDownload() && files.some(file => file.name === name) ? [downloadButton(job, name, status, text)] : []

  // As an image, a figure can neither run a script nor load anything.
  const image = drawing => html('img', { src: `data:image/svg+xml,${encodeURIComponent(drawing)}`, alt: `Figure: ${title}` })
  return set(card(title,
    ...diagnostics.map(diagnosticLine),
    ...figures.map(([name, drawing]) => html('figure', {}, image(drawing), ...link('Figure as SVG', name))),
    ...tables.filter(t => t.rows.length > 0)
      .flatMap(t => [html('h3', {}, t.title, ...link('LaTeX', `result-${t.name}.tex`)), resultTable(t)]),
    ...notes.map(text => html('p', { class: 'about', text })),
    status), { class: 'card result' })
}

/** A result, or else a plan's summary and then each of its questions with its own tables, figures and notes. */
function sectionsOf({ result, figure: main, figures: further, diagnostics }) {
  const figures = [...(main ? [['result-figure.svg', main]] : []), ...Object.entries(further)]
  const tables = result.shown ?? result.tables
  const questions = Object.entries(result.questions ?? {})
  const names = questions.map(([name]) => name)
  const figuresOf = question => figures.filter(([file]) => names.find(name => file.startsWith(`result-${name}-`)) === question)
  const isOf = (name, table) => table.title.startsWith(`${name}: `)
  const ofQuestion = ([name, answer]) => ({
    title: `${name}: ${answer.title}`,
    tables: tables.filter(table => isOf(name, table)).map(table => ({ ...table, title: table.title.slice(name.length + 2) })),
    notes: answer.notes ?? [],
    diagnostics: answer.diagnostics,
    figures: figuresOf(name),
  })
  const own = tables.filter(table => !names.some(name => isOf(name, table)))
  const summary = { title: result.title, tables: own, notes: result.notes, diagnostics, figures: figuresOf(undefined) }
  return [summary, ...questions.map(ofQuestion)]
}

export function resultCards(detail) {
  const { job, result, plot, diagnostics, methods } = detail
  const cards = result ? sectionsOf(detail).map(section => resultCard(detail, section)) : []
  if (methods.length > 0) cards.push(card('Methods', ...methods.map(text => html('p', { text }))))
  if (!result && diagnostics.length > 0) cards.push(card('Warnings and notes', ...diagnostics.map(diagnosticLine)))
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
