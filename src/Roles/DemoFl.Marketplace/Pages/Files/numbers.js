// Reading the numbers that users type. The fields are plain text, because a browser's number field drops what it cannot read:
// "1,5" becomes 15, and "2-" nothing.

import { Refusal } from './api.js'

const DECIMAL = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i
const INTEGER = /^\d+$/

/** The number in a field, or null if it is blank and optional. Throws a Refusal that names the field for any other text. */
export function numberIn(field, name, { least = -Infinity, most = Infinity, isInteger = false, isOptional = false } = {}) {
  const text = field.value.trim()
  if (text === '' && isOptional) return null
  if (text === '') throw new Refusal(`${name} is empty. Type a number.`)
  const value = Number(text)
  if (!(isInteger ? INTEGER : DECIMAL).test(text) || !Number.isFinite(value)) {
    const advice = isInteger ? 'an integer. Type only digits' : 'a number. Type it with a decimal point and no commas, as in 1500.5'
    throw new Refusal(`${name} is “${text}”, which is not ${advice}.`)
  }
  if (value < least) throw new Refusal(`${name} is ${text}, and must be at least ${least}.`)
  if (value > most) throw new Refusal(`${name} is ${text}, and must be at most ${most}.`)
  return value
}
