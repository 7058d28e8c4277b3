// An owner's datasets: sharing one through a schema and a mapping, its listing and its rules.

import { html, keyed, set } from '../console/draw.js'
import { call, onSubmit, Refusal, tell } from './api.js'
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

/** The form's choices. Until it shows columns, the preview takes all usable ones. */
async function choices({ shownColumns, isMappedByHand, readMapping }) {
  const unmapped = JSON.stringify({ decimal: $('decimal').value || null, fields: {} })
  return {
    name: $('table-name').value,
    columns: shownColumns ? ticked($('share-columns')) : null,
    schema: await $('schema-file').files[0]?.text() ?? ($('share-schema').value || null),
    mapping: isMappedByHand ? readMapping() : await $('mapping-file').files[0]?.text() ?? unmapped,
  }
}

/** A schema or a mapping can make other columns usable. Those that the owner has left out stay out. */
function drawColumns(columns) {
  if (JSON.stringify(columns) === JSON.stringify(draft.shownColumns)) return
  const unticked = [...$('share-columns').querySelectorAll('input:not(:checked)')].map(box => box.value)
  columnBoxes($('share-columns'), columns, column => !unticked.includes(column.name))
  draft.shownColumns = columns
}

function clear(...parts) {
  for (const part of parts) $(`share-${part}`).replaceChildren()
}

async function preview(own) {
  $('share-published').replaceChildren()
  let seen
  try {
    seen = await call('POST', `api/tables/drafts/${own.draft}/preview`, await choices(own))
  } catch (refusal) {
    // The last preview is of earlier choices.
    clear('preview', 'problems', 'notes')
    throw refusal
  }
  if (own !== draft || own.isOutdated) return
  drawColumns(seen.columns)
  own.readMapping ??= drawMapping($('share-mapping'), seen)
  if (ticked($('share-columns')).length !== seen.chosen.length) {
    // This preview lacks the columns that have just become usable.
    own.isOutdated = true
    return
  }
  const row = (kind, cells) => html('tr', {}, ...cells.map(text => html(kind, { text: text || '–' })))
  $('share-preview').replaceChildren(html('table', {}, row('th', seen.chosen), ...seen.rows.map(cells => row('td', cells))))
  drawNotes($('share-problems'), [...seen.problems, seen.problems.length > 0 && 'Or choose other columns or another schema above.'])
  drawNotes($('share-notes'), seen.notes)
  offerText($('save-mapping'), seen.mapping)
  if (seen.published) $('share-published').append(html('h3', { text: 'Sharing will publish' }), ...listingOf(seen.published))
}

/** Runs one preview at a time until one shows the form as it is now. The form's buttons are disabled for that long. */
async function refresh() {
  const own = draft
  own.isOutdated = true
  if (own.isPreviewing) return
  own.isPreviewing = true
  try {
    while (own === draft && own.isOutdated) {
      own.isOutdated = false
      await tell($('share-form'), () => preview(own))
    }
  } finally {
    own.isPreviewing = false
  }
}

/** A dataset can be shared while the market is down, but not in another listing's schema. */
async function listedSchemas() {
  try {
    const { datasets } = await call('GET', 'api/offers')
    return datasets.map(d => option(d.schema, `As “${d.name}” of ${d.owner}`))
  } catch (refusal) {
    if (!(refusal instanceof Refusal)) throw refusal
    return [html('option', { disabled: '', text: 'Other datasets’ schemas are unavailable while the market is unreachable' })]
  }
}

async function open(file) {
  const schemas = await listedSchemas()
  draft = await call('POST', `api/tables/drafts?file=${encodeURIComponent(file.name)}&decimal=${$('decimal').value}`, file)
  draft.rules = rulesFields({ leastPay: 0, purposes: [], buyers: [], asksAlways: true })
  set($('share-title'), { text: `${file.name}: ${many(draft.rows, 'row')}` })
  $('table-name').value = file.name.replace(/\.[^.]+(\.gz)?$/, '')
  $('share-schema').replaceChildren(option('', 'Inferred from this file'), ...schemas)
  $('share-rules').replaceChildren(...draft.rules.parts)
  await refresh()
  set($('share-form'), { hidden: false })
  set($('file-form'), { hidden: true })
  $('table-name').focus()
}

/** A second upload meanwhile would replace the form, and leave the first file behind. */
async function upload() {
  const [file] = $('file').files
  if (!file) return
  const controls = [...$('file-form').elements]
  for (const control of controls) control.disabled = true
  try {
    await tell($('file-form'), () => open(file))
  } finally {
    for (const control of controls) control.disabled = false
  }
}

function close() {
  draft = null
  $('file-form').reset()
  $('share-form').reset()
  clear('columns', 'mapping', 'preview', 'problems', 'notes')
  set($('share-form'), { hidden: true })
  set($('file-form'), { hidden: false })
}

/** Deletes the uploaded file. The request outlasts a page that is closing, and the app deletes a forgotten file after a day. */
export async function discard() {
  const name = draft?.draft
  close()
  if (name) await fetch(`api/tables/drafts/${name}`, { method: 'DELETE', keepalive: true }).catch(() => {})
}

export function listen() {
  $('file-form').addEventListener('change', upload)
  $('share-schema').addEventListener('change', () => { $('schema-file').value = '' })
  for (const id of ['share-schema', 'schema-file', 'mapping-file']) {
    $(id).addEventListener('change', () => {
      draft.isMappedByHand = false
      draft.readMapping = null
      $('share-mapping').replaceChildren()
      refresh()
    })
  }
  $('share-columns').addEventListener('change', refresh)
  $('share-mapping').addEventListener('change', () => {
    draft.isMappedByHand = true
    refresh()
  })
  $('share-cancel').addEventListener('click', discard)
  addEventListener('beforeunload', event => draft && event.preventDefault())
  addEventListener('pagehide', discard)
  onSubmit($('share-form'), async () => {
    await call('POST', 'api/tables', { ...await choices(draft), draft: draft.draft, rules: draft.rules.read() })
    close()
  })
}
