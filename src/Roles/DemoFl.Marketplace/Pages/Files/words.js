// Formatting of numbers and states.

const AMOUNT = { maximumFractionDigits: 2, maximumSignificantDigits: 3, roundingPriority: 'morePrecision' }
const digits = (value, most) => new Intl.NumberFormat('en', { maximumSignificantDigits: most }).format(value)

export const number = value => digits(value, 3)

export const precise = value => digits(value, 5)

export let currency = 'units'

export function setCurrency(isEther) {
  currency = isEther ? 'Ether' : 'units'
}

export const units = value => `${new Intl.NumberFormat('en', AMOUNT).format(value)} ${value === 1 ? currency.replace(/s$/, '') : currency}`

export const many = (count, one, more = `${one}s`) => `${count} ${count === 1 ? one : more}`

export const withUnit = (value, unit) => (unit ? `${number(value)} ${unit}` : number(value))

export const improvement = percent => `${Math.abs(percent).toFixed(1)} % ${percent < 0 ? 'worse' : 'better'} than predicting the mean`

export function until(deadline) {
  const hours = (new Date(deadline) - Date.now()) / 3_600_000
  return hours < 0 ? 'over' : hours < 1 ? `${Math.ceil(hours * 60)} minutes left` : hours < 48 ? `${Math.round(hours)} hours left` : `${Math.round(hours / 24)} days left`
}

/** An owner's requests. */
export const requestState = {
  Waiting: ['No matching dataset', ''],
  Ready: ['Waits for your answer', 'ask'],
  Declined: ['Declined', ''],
  Initiated: ['You agreed; others are asked', 'go'],
  InProgress: ['In training', 'go'],
  Finished: ['Finished', 'good'],
}

/** A buyer's orders. */
const orderStates = {
  Asking: ['Waiting for owners', 'go'],
  Ordered: ['Owners confirm', 'go'],
  Training: ['In training', 'go'],
  Paid: ['Yours', 'good'],
  Stopped: ['Stopped', 'bad'],
  Ended: ['Not sold', 'bad'],
}

export const orderState = order => order.status.isRefunded ? ['Refunded', 'bad'] : orderStates[order.stage]
