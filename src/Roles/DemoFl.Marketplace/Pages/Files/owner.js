// An owner's page of buyers' requests and their terms.

import { html, keyed, set } from '../console/draw.js'
import { call, tell } from './api.js'
import { drawFacts, drawNotes } from './parts.js'
import { improvement, many, requestState, units, until } from './words.js'

const $ = id => document.getElementById(id)

export function drawRequests({ requests }) {
  keyed($('request-list'), requests, r => r.id, makeRequest, drawRequest)
  set($('no-requests'), { hidden: requests.length > 0 })
  const open = requests.filter(r => r.state === 'Ready').length
  set($('open-requests'), { hidden: open === 0, text: open, 'aria-label': `${open} wait for your answer` })
}

function makeRequest(request) {
  const card = html('li', { class: 'card' },
    html('div', { class: 'head' }, html('h2'), html('span', { class: 'chip' })), html('p', { class: 'facts' }),
    html('p', { class: 'what' }), html('dl', { class: 'terms' }), html('ul', { class: 'notes warning' }), html('p', { class: 'about' }),
    html('p', { class: 'buttons' }, html('button', { type: 'button', class: 'main', text: 'Take part' }), html('button', { type: 'button', text: 'Decline' })), html('p', { class: 'wrong', role: 'alert' }))
  const [yes, no] = card.querySelectorAll('button')

  // The opposite answer's button takes the place of the one that was clicked, so a double click must count once.
  const answer = word => event => event.detail < 2 && tell(card, () => call('POST', `api/requests/${request.id}/${word}`))
  yes.addEventListener('click', answer('yes'))
  no.addEventListener('click', answer('no'))
  return card
}

/** Every term to which an owner consents. */
function termsOf({ terms: t, ...r }) {
  const isGuaranteed = t.guaranteed !== null
  const rows = r.sample < 1 ? `${Math.round(100 * r.sample)} % of your rows, but at least two per weight` : 'all your complete rows'
  const ifSold = isGuaranteed && t.largestError !== null ? ' if the model is sold' : ''
  const threshold = t.largestError === null ? 'None' : `RMSE at most ${t.largestError}. If the model misses it, ${isGuaranteed
    ? `the buyer gets no model, and you get the minimum reward of ${units(t.minimum)}.`
    : 'trainers earn nothing and the buyer still gets the model.'}`
  return [
    ['Purpose', r.purpose],
    ['As a trainer', isGuaranteed
      ? `At least ${units(t.guaranteed)}, plus a bonus for your contribution${ifSold}`
      : `Nothing guaranteed; on average at most ${units(r.pay)}`],
    ['As a validator', `${units(Math.max(t.validatorFee, t.guaranteed))}${ifSold}`],
    ['Roles', `${many(t.owners - t.validators, 'trainer')} and ${many(t.validators, 'validator')}${t.warning ? '' : ', drawn at random'}`],
    ['Fewer owners', t.owners > 3 && !r.role && 'The sale may also start with as few as 2 trainers and 1 validator.'],
    ['Quality threshold', threshold],
    ['Price', `At most ${units(t.price)}, including the market’s fee of ${units(t.marketFee)}`],
    ['If it is aborted', 'Nobody is paid and the buyer gets no model. Any participant can abort it, for example by going offline.'],
    ['Training', `${many(r.ofSteps, 'step')} and ${many(t.checks, 'checkpoint')}, on ${rows}`],
    ['The buyer learns', `The model${isGuaranteed ? ', the column means over all trainers' : ''} and the validation errors`],
    ['Collusion', isGuaranteed && 'Any two of the buyer, the market and another owner may learn your columns’ means and covariances.'],
  ]
}

function drawRequest(card, r) {
  const [state, kind] = r.status.isRefunded ? ['Refunded to the buyer', ''] : requestState[r.state]
  set(card.querySelector('h2'), { text: r.title })
  set(card.querySelector('.chip'), { text: state, 'data-kind': r.state === 'Finished' && r.why ? '' : kind })
  set(card.querySelector('.what'), { text: `${r.buyer} wants to predict “${r.target}” from ${r.columns.join(', ')}.` })
  drawFacts(card.querySelector('.terms'), termsOf(r))
  drawNotes(card.querySelector('.warning'), r.state === 'Finished' ? [] : [r.terms.warning, ...r.status.notices])
  const facts = [
    r.status.isRefunded ? 'Nobody was paid' : r.earned !== null && `You earned ${units(r.earned)}`,
    r.role && `Your role: ${r.role === 'trains' ? 'trainer' : 'validator'}`,
    r.table && `Your dataset: ${r.table}`,
    r.state === 'InProgress' && `${r.steps} of ${r.ofSteps} steps`,
    r.status.improvement !== null && `The model is ${improvement(r.status.improvement)}`,
    r.state !== 'Finished' && until(r.deadline),
  ]
  set(card.querySelector('.facts'), { text: facts.filter(Boolean).join(' · ') })
  const buyer = r.isBuyerKnown
    ? 'You have approved this buyer before.'
    : `You have not met this buyer yet. Its account is ${r.buyerAccount}: make sure that it is who it says.`
  const advice = r.state === 'Ready' ? buyer : 'Keep this program running until the sale ends.'
  set(card.querySelector('.about'), { hidden: !r.why && r.state === 'Finished', text: r.why ?? advice })
  const [yes, no] = card.querySelectorAll('button')
  set(card.querySelector('.buttons'), { hidden: r.state !== 'Ready' && !r.mayChange })
  set(yes, { hidden: r.state === 'Initiated' })
  set(no, { hidden: r.state === 'Declined', text: r.state === 'Initiated' ? 'Take back my consent' : 'Decline' })
}
