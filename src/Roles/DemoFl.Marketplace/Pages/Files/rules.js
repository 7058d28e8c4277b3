// The form of a dataset's rules.

import { html, set } from '../console/draw.js'
import { call, tell } from './api.js'
import { numberIn } from './numbers.js'
import { currency, units } from './words.js'

const field = (label, input) => html('label', {}, label, input)

const wordsIn = input => input.value.split(/[,;]/).map(word => word.trim()).filter(Boolean)

/** Form fields for a dataset's policy, with a function that reads them. */
export function rulesFields(rules) {
  const pay = html('input', { value: rules.leastPay })
  const purposes = html('input', { value: rules.purposes.join(', '), placeholder: 'research, public health' })
  const buyers = html('input', { value: rules.buyers.join(', '), placeholder: '0x…', spellcheck: 'false' })
  const asks = html('input', { type: 'checkbox', checked: rules.asksAlways ? '' : null })
  const leastPay = () => numberIn(pay, 'The least pay', { least: 0, isOptional: true }) ?? 0
  return {
    parts: [
      field(`Least pay for a completed training, in ${currency}; a buyer is told if its price is too low`, pay),
      field('Purposes: keywords, one of which must appear as whole words; empty for any', purposes),
      field('Buyers, by their accounts; empty for any', buyers),
      html('label', { class: 'check' }, asks, 'Ask me each time, and not only at a buyer’s first order'),
    ],
    read: () => ({ leastPay: leastPay(), purposes: wordsIn(purposes), buyers: wordsIn(buyers), asksAlways: asks.checked }),
  }
}

function sentenceOf({ leastPay, purposes, buyers, asksAlways }) {
  const facts = [
    `a least pay of ${units(leastPay)}`,
    `purposes: ${purposes.join(', ') || 'any'}`,
    `buyers: ${buyers.join(', ') || 'any'}`,
    asksAlways ? 'you are asked each time' : 'you are asked at a buyer’s first order',
  ]
  return `The rules have changed meanwhile to ${facts.join('; ')}.`
}

/**
 * The form of a shared dataset. It follows the stored rules until somebody types into it. From then on it keeps that input, and shows a
 * colleague's change beside it.
 */
export function rulesForm(table, card) {
  const fields = html('div')
  const changed = html('p', { class: 'warning', role: 'status', hidden: true })
  const consents = html('p', { class: 'warning', role: 'status', hidden: true })
  const save = html('button', { type: 'button', text: 'Save the rules' })
  const buttons = html('p', { class: 'buttons' }, save)
  const element = html('details', {}, html('summary', { text: 'Your rules' }), fields, changed, consents, buttons)
  let stored, form

  // The version that the fields were filled from, and the one that the next save may replace.
  let drawn, replaced
  let isEdited = false

  function follow(rules) {
    stored = rules
    if (!isEdited && drawn !== rules.version) {
      drawn = rules.version
      replaced = rules.version
      form = rulesFields(rules)
      fields.replaceChildren(...form.parts)
    }
    set(changed, { hidden: drawn === rules.version, text: sentenceOf(rules) })
  }

  fields.addEventListener('input', () => { isEdited = true })

  // The second half of a double click would replace the rules that the first was refused for.
  save.addEventListener('click', event => event.detail < 2 && tell(card, async () => {
    const rules = { ...form.read(), version: replaced }

    // A refusal tells the user of the stored rules, so the next attempt may replace those.
    replaced = stored.version
    const notices = await call('PUT', `api/tables/${table.id}/rules`, rules)
    drawn = rules.version
    isEdited = false
    element.open = notices.length > 0
    set(consents, { hidden: notices.length === 0, text: notices.join(' ') })
    follow(stored)
  }))
  return { element, follow }
}
