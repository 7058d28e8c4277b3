// An owner's datasets: sharing one through a schema and a mapping, its listing and its rules.

import { html, keyed, set } from '../console/draw.js'
import { call, onSubmit, tell } from './api.js'
import { drawMapping } from './mapping.js'
import { columnBoxes, drawNotes, offerText, option, ticked } from './parts.js'
import { rulesFields, rulesForm } from './rules.js'
import { many } from './words.js'

const $ = id => document.getElementById(id)
let draft = null

export function drawTables({ tables }) {
  keyed($('table-list'), tables, t => t.id, makeTable, (card, table) => {
    set(card.querySelector('h2'), { text: table.name })
    set(card.querySelector('.facts'), { text: `${many(table.rows, 'row')} · ${table.columns.map(c => c.name).join(', ')}` })
    card.rules.follow(table.rules)
  })
}

function makeTable(table) {
  const withdraw = html('button', { type: 'button', text: 'Withdraw' })
  const card = html('li', { class: 'card' })
  card.rules = rulesForm(table, card)
  card.append(
    html('div', { class: 'head' }, html('h2'), withdraw), html('p', { class: 'facts' }),
    html('details', {}, html('summary', { text: 'Published to the market' }), ...listingOf(table.published)),
    card.rules.element, html('p', { class: 'wrong', role: 'alert' }))
  const question = `Withdraw “${table.name}”? Its listing, its rules and this app’s copy of its rows are deleted.`
  withdraw.addEventListener('click', () => confirm(question) && tell(card, () => call('DELETE', `api/tables/${table.id}`)))
  return card
}

function listingOf({ rows, columns, json }) {
  const columnOf = c => html('li', {}, html('b', { text: c.name }), `: ${c.facts}`)
  return [
    html('p', { class: 'about', text: `Your name and account, the display name, “about ${many(rows, 'row')}”, and these columns:` }),
    html('ul', { class: 'notes listing' }, ...columns.map(columnOf)),
    html('p', { class: 'about', text: 'Bounds come from the schema. Inferred ones are deliberately wider than your values.' }),
    html('details', {}, html('summary', { text: 'As JSON' }), html('pre', { text: json })),
  ]
}

/** The form's choices. Without columns, the preview takes all usable ones. */
async function choices(hasColumns) {
  const unmapped = JSON.stringify({ decimal: $('decimal').value || null, fields: {} })
  return {
    name: $('table-name').value,
    columns: hasColumns ? ticked($('share-columns')) : null,
    schema: await $('schema-file').files[0]?.text() ?? ($('share-schema').value || null),
    mapping: draft.isMappedByHand ? draft.readMapping() : await $('mapping-file').files[0]?.text() ?? unmapped,
  }
}

async function preview(hasColumns) {
  const turn = draft.turn = {}
  $('share-published').replaceChildren()
  const seen = await call('POST', `api/tables/drafts/${draft.draft}/preview`, await choices(hasColumns))
  if (turn !== draft?.turn) return
  const row = (kind, cells) => html('tr', {}, ...cells.map(text => html(kind, { text: text || '–' })))
  const unticked = [...$('share-columns').querySelectorAll('input:not(:checked)')].map(box => box.value)
  if (!hasColumns) columnBoxes($('share-columns'), seen.columns, column => !draft.isMappedByHand || !unticked.includes(column.name))
  if (!draft.isMappedByHand) draft.readMapping = drawMapping($('share-mapping'), seen)
  $('share-preview').replaceChildren(html('table', {}, row('th', seen.chosen), ...seen.rows.map(cells => row('td', cells))))
  drawNotes($('share-problems'), [...seen.problems, seen.problems.length > 0 && 'Or choose other columns or another schema above.'])
  drawNotes($('share-notes'), seen.notes)
  offerText($('save-mapping'), seen.mapping)
  if (seen.published) $('share-published').append(html('h3', { text: 'Sharing will publish' }), ...listingOf(seen.published))
}

async function open(file) {
  const { datasets } = await call('GET', 'api/offers')
  draft = await call('POST', `api/tables/drafts?file=${encodeURIComponent(file.name)}&decimal=${$('decimal').value}`, file)
  draft.rules = rulesFields({ leastPay: 0, purposes: [], buyers: [], asksAlways: true })
  set($('share-title'), { text: `${file.name}: ${many(draft.rows, 'row')}` })
  $('table-name').value = file.name.replace(/\.[^.]+(\.gz)?$/, '')
  const schemas = datasets.map(d => option(d.schema, `As “${d.name}” of ${d.owner}`))
  $('share-schema').replaceChildren(option('', 'Inferred from this file'), ...schemas)
  $('share-rules').replaceChildren(...draft.rules.parts)
  await tell($('share-form'), () => preview(false))
  set($('share-form'), { hidden: false })
  set($('file-form'), { hidden: true })
  $('table-name').focus()
}

function close() {
  draft = null
  $('file-form').reset()
  $('share-form').reset()
  set($('share-form'), { hidden: true })
  set($('file-form'), { hidden: false })
}

/** Deletes the uploaded file. The request outlasts a page that is closing, and the app deletes a forgotten file after a day. */
function discard() {
  if (draft) fetch(`api/tables/drafts/${draft.draft}`, { method: 'DELETE', keepalive: true }).catch(() => {})
  close()
}

/** A further column may have become usable, and the owner's choice among the others stays. */
async function previewMapping() {
  draft.isMappedByHand = true
  await preview(false)
  if (draft) await preview(true)
}

export function listen() {
  $('file-form').addEventListener('change', () => $('file').files[0] && tell($('file-form'), () => open($('file').files[0])))
  $('share-schema').addEventListener('change', () => { $('schema-file').value = '' })
  for (const id of ['share-schema', 'schema-file', 'mapping-file']) {
    $(id).addEventListener('change', () => {
      draft.isMappedByHand = false
      tell($('share-form'), () => preview(false))
    })
  }
  $('share-columns').addEventListener('change', () => tell($('share-form'), () => preview(true)))
  $('share-mapping').addEventListener('change', () => tell($('share-form'), previewMapping))
  $('share-cancel').addEventListener('click', discard)
  addEventListener('pagehide', discard)
  onSubmit($('share-form'), async () => {
    await call('POST', 'api/tables', { ...await choices(true), draft: draft.draft, rules: draft.rules.read() })
    close()
  })
}
