// The controls by which an owner maps her file's columns, units and codes to a schema.

import { html } from '../console/draw.js'
import { Refusal } from './api.js'
import { numberIn } from './numbers.js'
import { option } from './parts.js'

const listIn = input => input.value.split(';').map(part => part.trim()).filter(Boolean)

function codesIn(input, name) {
  return Object.fromEntries(listIn(input).map(pair => {
    if (/=.*,.*=/.test(pair)) throw new Refusal(`The codes of ${name} have “${pair}”. Separate them by semicolons, not by commas.`)
    const at = pair.lastIndexOf('=')
    if (at < 1) throw new Refusal(`The codes of ${name} have “${pair}”. Write your value, an equals sign and the category, as in m = male.`)
    return [pair.slice(0, at).trim(), pair.slice(at + 1).trim()]
  }))
}

/** A comma is taken as part of a value only in a number such as 999,9, or if the mapping had that value already. */
function missingIn(input, name, known = []) {
  const values = listIn(input)
  const joined = values.find(value => value.includes(',') && !/^-?\d+,\d$/.test(value) && !known.includes(value))
  if (joined) throw new Refusal(`The missing values of ${name} have “${joined}”. Separate them by semicolons, not by commas.`)
  return values
}

function controlsOf({ name, heading, isNumeric, categories }, headings, mapped = {}) {
  const column = html('select', {}, option('', 'Not in my file'), ...headings.map(text => option(text, text)))
  column.value = heading
  column.firstChild.disabled = heading !== ''
  const factor = html('input', { value: mapped.factor ?? 1 })
  const missing = html('input', { value: (mapped.missing ?? []).join('; '), placeholder: '-999; unknown' })
  const pairs = Object.entries(mapped.codes ?? {}).map(([value, category]) => `${value} = ${category}`)
  const codes = html('input', { value: pairs.join('; '), placeholder: `1 = ${categories[0]}` })
  const labelled = (text, control) => html('label', {}, text, control)
  const element = html('fieldset', {}, html('legend', { text: name }), html('div', { class: 'fields' },
    labelled('Column in my file', column),
    isNumeric ? labelled('Multiply by', factor) : '',
    categories.length > 0 ? labelled(`Codes for ${categories.slice(0, 3).join(', ')}${categories.length > 3 ? ', …' : ''}`, codes) : '',
    labelled('Values that mean missing', missing)))
  const read = () => ({
    ...mapped,
    column: column.value || undefined,
    factor: numberIn(factor, `The factor of ${name}`),
    missing: missingIn(missing, name, mapped.missing),
    codes: codesIn(codes, name),
  })
  return { name, element, read }
}

/** Draws the mapping of a preview, and returns a function that reads the controls as the text of a mapping file. */
export function drawMapping(place, { fields, headings, mapping }) {
  const whole = JSON.parse(mapping)
  const controls = fields.map(field => controlsOf(field, headings, whole.fields[field.name]))
  place.replaceChildren(...controls.map(control => control.element))
  return () => {
    const entries = controls.map(control => [control.name, control.read()])
    return JSON.stringify({ ...whole, fields: { ...whole.fields, ...Object.fromEntries(entries) } })
  }
}
