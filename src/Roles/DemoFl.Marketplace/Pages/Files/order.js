// Ordering a model from the catalogue of compatible datasets.

import { html, set } from '../console/draw.js'
import { call, onSubmit } from './api.js'
import { openNew } from './buyer.js'
import { numberIn } from './numbers.js'
import { columnBoxes, option, ticked } from './parts.js'
import { many } from './words.js'

const $ = id => document.getElementById(id)
const NAMES_SHOWN = 8
const OWNERS_PROPOSED = 10
const some = names => names.slice(0, NAMES_SHOWN).join(', ') + (names.length > NAMES_SHOWN ? ', …' : '')
const ownersWanted = () => numberIn($('owners'), 'The number of owners', { least: 3, most: 100, isInteger: true })
const stepsWanted = () => numberIn($('train-steps'), 'The number of steps', { least: 1, most: 100, isInteger: true })
let offers = null
let turn = null

export async function drawOffers() {
  const there = await call('GET', 'api/offers')
  const known = JSON.stringify(there)
  if (offers?.known === known) return
  offers = { known, ...there }
  set($('buy-form'), { hidden: there.collections.length === 0 })
  set($('buy-empty'), { hidden: there.collections.length > 0 })
  if (there.collections.length === 0) return

  const [chosen] = ticked($('catalogue'))
  $('catalogue').replaceChildren(...there.collections.map(makeCollection))
  const radios = [...$('catalogue').querySelectorAll('input')]
  const radio = radios.find(r => r.value === chosen) ?? radios[0]
  radio.checked = true
  await drawColumns()
}

function makeCollection({ datasets, columns }) {
  const rows = datasets.reduce((sum, d) => sum + d.rows, 0)
  return html('label', { class: 'check' }, html('input', { type: 'radio', name: 'collection', value: JSON.stringify(columns) }),
    html('span', {},
      html('b', { text: `${many(datasets.length, 'owner')}, about ${many(rows, 'row')}, ${many(columns.length, 'common column')}` }),
      html('small', { text: some(datasets.map(d => `${d.name} (${d.owner}, about ${many(d.rows, 'row')})`)) }),
      html('small', { text: `Columns: ${some(columns)}` })))
}

/** Offers the chosen collection's columns, and keeps the buyer's choices among them. */
async function drawColumns() {
  const names = JSON.parse(ticked($('catalogue'))[0])
  const columns = offers.columns.filter(c => names.includes(c.name))
  const targets = columns.filter(c => c.canBeTarget)
  const target = $('target').value
  const unticked = [...$('buy-columns').querySelectorAll('input:not(:checked)')].map(box => box.value)
  const titleOf = c => c.isYesNo ? `${c.name} (${c.type}, as a score)` : c.unit ? `${c.name}, in ${c.unit}` : c.name
  $('target').replaceChildren(option('', 'Choose a column'), ...targets.map(c => option(c.name, titleOf(c))))
  $('target').value = targets.some(c => c.name === target) ? target : ''
  columnBoxes($('buy-columns'), columns, c => !unticked.includes(c.name))
  await check()
}

async function check() {
  const own = turn = {}
  const target = $('target').value
  const columns = ticked($('buy-columns')).filter(name => name !== target)
  const say = (text, warning) => {
    set($('buy-count'), { text })
    set($('buy-warning'), { text: warning ?? '' })
  }
  for (const label of $('buy-columns').children) set(label, { hidden: label.querySelector('input').value === target })
  set($('feature-count'), { text: `Choose features (${columns.length} selected). Fewer train faster.` })
  set($('target-note'), { hidden: !offers.columns.find(c => c.name === target)?.isYesNo })
  if (!target || columns.length === 0) return say(target ? 'Choose at least one feature.' : '')

  const isTyped = $('owners').dataset.typed
  const found = await findOwners(target, columns, isTyped).catch(failure => ({ failure }))
  if (own !== turn) return
  if (found.failure) return say(found.failure.message)
  const { wanted } = found
  if (!isTyped) $('owners').value = Math.min(found.owners.length, wanted)
  drawDifferences(found.refusedColumns)
  const small = found.tooSmall.map(d => ` ${d.owner} cannot: it has about ${d.rows} rows, and these features need ${found.rowsNeeded}.`)
  const waits = isTyped && wanted > found.owners.length ? ` An order for ${wanted} waits until more join, or until you start it.` : ''
  const able = `${many(found.owners.length, 'owner')} can take part: ${some(found.owners.map(d => d.owner))}.`
  const warnings = [found.refusal, found.warning].filter(Boolean)
  say(`${able} The order is open to every owner with these columns.${small.join('')}${waits}`, warnings.join(' '))
}

async function findOwners(target, columns, isTyped) {
  const wanted = isTyped ? ownersWanted() : OWNERS_PROPOSED
  const request = { target, columns, owners: wanted, steps: stepsWanted(), ownersDifferIn: ticked($('buy-differences')) }
  return { wanted, ...await call('POST', 'api/offers/check', request) }
}

/** A box for each column that refuses the order, by which the buyer declares that its owners really differ. Ticked ones stay. */
function drawDifferences(refused) {
  const place = $('buy-differences')
  for (const box of place.querySelectorAll('input:not(:checked)')) if (!refused.includes(box.value)) box.parentElement.remove()
  const shown = [...place.querySelectorAll('input')].map(box => box.value)
  for (const value of refused.filter(name => !shown.includes(name))) {
    const text = `The owners really differ in “${value}”, and not only in their units or spelling`
    place.append(html('label', { class: 'check' }, html('input', { type: 'checkbox', value }), text))
  }
}

function orderOf() {
  return {
    title: $('title').value,
    purpose: $('purpose').value,
    target: $('target').value,
    columns: ticked($('buy-columns')),
    ownersDifferIn: ticked($('buy-differences')),
    money: numberIn($('price'), 'The price', { least: 0.001 }),
    owners: ownersWanted(),
    minimumPercent: numberIn($('minimum'), 'The minimum reward', { least: 0, most: 70, isOptional: true }),
    hours: numberIn($('hours'), 'The deadline', { least: 0.1, most: 720 }),
    steps: stepsWanted(),
    sample: $('trial').checked ? 0.2 : 1,
    largestError: numberIn($('largest-error'), 'The quality threshold', { least: 0, isOptional: true }),
  }
}

export function listen() {
  $('catalogue').addEventListener('change', drawColumns)
  $('owners').addEventListener('input', () => { $('owners').dataset.typed = 'yes' })
  for (const id of ['buy-columns', 'buy-differences', 'target', 'owners', 'train-steps']) $(id).addEventListener('input', check)
  for (const id of ['all-features', 'no-features']) {
    $(id).addEventListener('click', () => {
      for (const box of $('buy-columns').querySelectorAll('input')) box.checked = id === 'all-features'
      check()
    })
  }
  onSubmit($('buy-form'), async form => {
    const button = form.querySelector('button.main')
    set(button, { text: 'Generating its encryption key …' })
    try {
      const { id } = await call('POST', 'api/orders', orderOf())
      form.reset()
      $('buy-differences').replaceChildren()
      delete $('owners').dataset.typed
      offers = null
      openNew(id)
    } finally {
      set(button, { text: 'Order the model' })
    }
  })
}
