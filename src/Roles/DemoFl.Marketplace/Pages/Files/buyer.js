// A buyer's pages: the list of orders, and the progress and payouts of one.

import { html, keyed, set } from '../console/draw.js'
import { call, tell } from './api.js'
import { drawCurve } from './curve.js'
import { drawNotes } from './parts.js'
import { openModel } from './predict.js'
import { improvement, many, number, orderState, units, until, withUnit } from './words.js'

const $ = id => document.getElementById(id)

let newOrder = null

export function drawOrders({ orders }) {
  keyed($('model-list'), orders, o => o.id, o => html('li', { class: 'card' }, html('div', { class: 'head' }, html('h2', {}, html('a', { href: `#/models/${o.id}` })), html('span', { class: 'chip' })), html('p', { class: 'facts' })), (card, o) => {
    const [state, kind] = orderState(o)
    set(card.querySelector('a'), { text: o.title })
    set(card.querySelector('.chip'), { text: state, 'data-kind': kind })
    set(card.querySelector('.facts'), { text: [detailOf(o), ...['Asking', 'Paid'].includes(o.stage) ? o.status.notices : []].join(' · ') })
  })
  set($('no-models'), { hidden: orders.length > 0 })
}

function detailOf(o) {
  const last = o.status.best
  const off = last ? `RMSE ${withUnit(last.off, o.unit)}` : ''
  switch (o.stage) {
    case 'Asking': return `${o.agreed} of ${many(o.wanted, 'owner')} agreed, ${until(o.deadline)}`
    case 'Ordered': return 'You have paid. Owners’ programs confirm it, which takes a moment.'
    case 'Training': return `${o.steps} of ${o.ofSteps} steps${off && `, ${off}`}`
    case 'Paid': return `Predicts “${o.target}”, ${off}`
    case 'Stopped': return `${o.reason} Your money comes back ${o.terms.minimum === null ? 'after the deadline' : 'in a moment'}.`
    default: return o.reason ?? ''
  }
}

export async function drawModel({ orders, me }, id) {
  const o = orders.find(order => order.id === id)
  for (const part of $('model').querySelectorAll('.columns')) set(part, { hidden: !o })
  if (!o) {
    drawUnknown(id, me)
    return
  }
  set($('model-title'), { text: o.sample < 1 ? `${o.title} (trial)` : o.title })
  set($('model-detail'), { text: `${orderState(o)[0]}. ${detailOf(o)}` })
  set($('model-progress'), { hidden: !['Ordered', 'Training'].includes(o.stage), 'aria-valuemax': o.ofSteps, 'aria-valuenow': o.steps })
  $('model-progress').firstElementChild.style.width = `${100 * o.steps / o.ofSteps}%`
  drawButtons(o)
  drawNotes($('model-notices'), [!o.hasModel && o.terms.warning, ...o.status.notices])
  drawErrors(o)
  drawMoney(o)
  keyed($('owner-rows'), o.owners.map((owner, i) => ({ ...owner, i })), w => w.i, () => html('tr', {}, html('th', { scope: 'row' }), html('td'), html('td'), html('td')), (row, w) => {
    const [name, part, worth, earned] = row.children
    set(name, { text: w.name })
    set(part, { text: o.stage === 'Asking' || (o.stage === 'Ended' && o.back === null) ? 'Agreed' : w.trains ? 'Trainer' : 'Validator' })
    set(worth, { text: w.worth === null ? '–' : `${Math.round(100 * w.worth)} %` })
    set(earned, { text: w.earned === null || o.status.isRefunded ? '–' : number(w.earned) })
  })
  set($('no-contribution'), { hidden: !o.owners.some(w => w.worth === 0) })
  set($('result'), { hidden: !o.hasModel })
  set($('files'), { hidden: !o.hasModel })
  if (o.hasModel) await openModel(id)
}

/** Opens the page of an order that was just placed, and may not be in the state yet. */
export function openNew(id) {
  newOrder = id
  location.hash = `#/models/${id}`
}

function drawUnknown(id, me) {
  const isNew = id === newOrder
  const absent = me.problem === null ? 'You have no order with this address.' : 'This app has no such order, and the market does not answer.'
  set($('model-title'), { text: isNew ? 'One moment …' : 'Unknown order' })
  set($('model-detail'), { text: isNew ? 'Your order is being submitted.' : absent })
  set($('model-progress'), { hidden: true })
  drawNotes($('model-notices'), [])
  $('model-buttons').replaceChildren()
  delete $('model-buttons').dataset.of
}

function drawButtons(o) {
  const buttons = $('model-buttons')
  if (buttons.dataset.of !== `${o.id} ${o.stage}`) {
    buttons.dataset.of = `${o.id} ${o.stage}`
    const begin = html('button', { type: 'button', id: 'begin' })
    const back = html('button', { type: 'button', text: 'Cancel the order' })
    const wrong = (method, path) => () => tell($('model'), () => call(method, path))
    begin.addEventListener('click', wrong('POST', `api/orders/${o.id}/begin`))
    back.addEventListener('click', wrong('DELETE', `api/orders/${o.id}`))
    buttons.replaceChildren(...o.stage === 'Asking' ? [begin, back] : [])
  }
  const begin = $('begin')
  if (begin) set(begin, { hidden: o.agreed < 3 || o.agreed >= o.wanted, text: `Begin with these ${o.agreed}` })
}

function drawMoney(o) {
  const soFar = o.status.paidSoFar
  const missed = o.status.best?.off > (o.terms.largestError ?? Infinity) ? ', without a model: it still misses your threshold' : ''
  const [paid, about] =
    o.status.isRefunded ? [`${units(o.money)} refunded`, 'The whole price came back to you. No owner was paid, and the market took no fee.']
    : o.back !== null ? [`${units(o.money - o.back)} paid`, `This includes the market’s fee. ${units(o.back)} came back to you.`]
    : o.stage === 'Ended' ? ['', 'Nothing was paid.']
    : o.stage === 'Asking' ? ['', `Nothing is paid yet; it may cost ${units(o.money)}.`]
    : soFar === null ? ['', `The contract holds ${units(o.money)}.`]
    : [`${units(soFar)} paid so far`, `Your cost if training ended now${missed}. The contract holds ${units(o.money)} until the end.`]
  set($('paid'), { text: paid })
  set($('spent'), { text: about })
}

function drawErrors(o) {
  const { best, improvement: percent } = o.status
  const about = [
    percent !== null && `Measured by mean squared error, at the best checkpoint: step ${best.steps}.`,
    `The curve shows the RMSE of “${o.target}”${o.unit ? `, in ${o.unit},` : ''} on the validators’ rows.`,
    percent !== null && best.steps < o.errors.at(-1).steps && 'The same rows chose the checkpoint, so its error is slightly optimistic.',
    o.terms.largestError !== null && `Your quality threshold is ${o.terms.largestError}.`,
  ]
  set($('improvement'), { text: percent === null ? '' : improvement(percent) })
  set($('curve-about'), { text: about.filter(Boolean).join(' ') })
  drawCurve($('curve'), o.errors, o.ofSteps, best, o.terms.minimum === null ? 'random weights' : 'predicting the mean')
}
