// An owner's datasets: sharing one through a schema and a mapping, its listing and its rules.

import { html, keyed, set } from '../console/draw.js'
import { call, onSubmit, tell } from './api.js'
import { numberIn } from './numbers.js'
import { columnBoxes, drawNotes, offerText, option, ticked } from './parts.js'
import { currency, many } from './words.js'

const $ = id => document.getElementById(id)
let draft = null

export function drawTables({ tables }) {
  keyed($('table-list'), tables, t => t.id, makeTable, (card, table) => {
    set(card.querySelector('h2'), { text: table.name })
    set(card.querySelector('.facts'), { text: `${many(table.rows, 'row')} · ${table.columns.map(c => c.name).join(', ')}` })
  })
}

function makeTable(table) {
  const rules = rulesFields(table.rules)
  const save = html('button', { type: 'button', text: 'Save the rules' })
  const card = html('li', { class: 'card' },
    html('div', { class: 'head' }, html('h2'), html('button', { type: 'button', text: 'Withdraw' })), html('p', { class: 'facts' }),
    html('details', {}, html('summary', { text: 'Published to the market' }), ...listingOf(table.published)),
    html('details', {}, html('summary', { text: 'Your rules' }), ...rules.parts, html('p', { class: 'buttons' }, save)), html('p', { class: 'wrong', role: 'alert' }))
  card.querySelector('.head button').addEventListener('click', () => tell(card, () => call('DELETE', `api/tables/${table.id}`)))
  save.addEventListener('click', () => tell(card, async () => {
    await call('PUT', `api/tables/${table.id}/rules`, rules.read())
    save.closest('details').open = false
  }))
  return card
}

/** Form fields for a dataset's policy, with a function that reads them. */
function rulesFields(rules) {
  const field = (label, input) => html('label', {}, label, input)
  const pay = html('input', { value: rules.leastPay })
  const purposes = html('input', { value: rules.purposes.join(', '), placeholder: 'research, public health' })
  const buyers = html('input', { value: rules.buyers.join(', '), placeholder: '0x…', spellcheck: 'false' })
  const asks = html('input', { type: 'checkbox', checked: rules.asksAlways ? '' : null })
  const words = input => input.value.split(',').map(word => word.trim()).filter(Boolean)
  const leastPay = () => numberIn(pay, 'The least pay', { least: 0, isOptional: true }) ?? 0
  return {
    parts: [
      field(`Least pay for a completed training, in ${currency}; a buyer is told if its price is too low`, pay),
      field('Purposes: keywords, one of which must appear; empty for any', purposes),
      field('Buyers, by their accounts; empty for any', buyers), html('label', { class: 'check' }, asks, 'Ask me each time, and not only at a buyer’s first order'),
    ],
    read: () => ({ leastPay: leastPay(), purposes: words(purposes), buyers: words(buyers), asksAlways: asks.checked }),
  }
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
  return {
    name: $('table-name').value,
    columns: hasColumns ? ticked($('share-columns')) : null,
    schema: await $('schema-file').files[0]?.text() ?? ($('share-schema').value || null),
    mapping: await $('mapping-file').files[0]?.text() ?? JSON.stringify({ decimal: $('decimal').value || null, fields: {} }),
  }
}

async function preview(hasColumns) {
  const turn = draft.turn = {}
  $('share-published').replaceChildren()
  const seen = await call('POST', `api/tables/drafts/${draft.draft}/preview`, await choices(hasColumns))
  if (turn !== draft?.turn) return
  const row = (kind, cells) => html('tr', {}, ...cells.map(text => html(kind, { text: text || '–' })))
  if (!hasColumns) columnBoxes($('share-columns'), seen.columns, () => true)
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

export function listen() {
  $('file-form').addEventListener('change', () => $('file').files[0] && tell($('file-form'), () => open($('file').files[0])))
  $('share-schema').addEventListener('change', () => { $('schema-file').value = '' })
  for (const id of ['share-schema', 'schema-file', 'mapping-file', 'share-columns']) {
    $(id).addEventListener('change', () => tell($('share-form'), () => preview(id === 'share-columns')))
  }
  $('share-cancel').addEventListener('click', close)
  onSubmit($('share-form'), async () => {
    await call('POST', 'api/tables', { ...await choices(true), draft: draft.draft, rules: draft.rules.read() })
    close()
  })
}
