// Predicting with a purchased model: one case in a form, or an uploaded file.

import { html, set } from '../console/draw.js'
import { call, Refusal, tell } from './api.js'
import { numberIn } from './numbers.js'
import { drawNotes, offerText, option } from './parts.js'
import { many, number, precise, withUnit } from './words.js'

const $ = id => document.getElementById(id)
const DAY_MS = 86_400_000
let opened = null

export async function openModel(id) {
  if (opened?.id === id) return
  const model = await call('GET', `api/orders/${id}/model`)
  if (opened?.id === id) return
  const columns = [...Map.groupBy(model.inputs, input => input.column)]
  opened = { id, model, fields: new Map(columns.map(([name, inputs], i) => [name, set(fieldOf(inputs), { id: `input-${i}` })])) }
  $('questions').replaceChildren(...[...opened.fields].map(([text, field]) =>
    html('div', {}, html('label', { for: field.id, text }), field)))
  const [no, yes] = model.classes
  const meaning = yes
    ? `The score is fitted to 0 for “${no}” and 1 for “${yes}”. It is not a probability, and can be below 0 or above 1.`
    : `The validators’ RMSE was ${withUnit(model.off, model.unit)}.`
  const blank = model.hasMeans ? 'the mean over the trainers’ rows, unless they trained on such blanks' : 'a rough centre, or all categories equally'
  set($('answer-about'), { text: `${meaning} An empty field uses ${blank}.` })
  set($('download'), { href: `api/orders/${id}/model.csv` })
  set($('model-file'), { href: `api/orders/${id}/model.safetensors` })
  clearScores()
  answer()
}

function fieldOf(inputs) {
  const [first] = inputs
  if (first.isDate) return html('input', { type: 'date' })
  if (first.level === null) return html('input', { placeholder: `typical: ${number(first.usual)}` })
  const levels = [first.otherwise, ...inputs.map(input => input.level)].filter(level => level !== null)
  return html('select', {}, option('', 'unknown'), ...levels.map(level => option(level, level)))
}

function valueOf(input) {
  const field = opened.fields.get(input.column)
  if (field.validity.badInput) throw new Refusal(`${input.column} is not a whole date.`)
  if (field.value.trim() === '') return input.usual
  if (input.level !== null) return Number(field.value === input.level)
  return input.isDate ? field.valueAsNumber / DAY_MS : numberIn(field, input.column)
}

function answer() {
  try {
    set($('answer'), { text: prediction() })
  } catch (refusal) {
    if (!(refusal instanceof Refusal)) throw refusal
    set($('answer'), { text: refusal.message })
  }
}

function prediction() {
  const { inputs, base, classes, target, unit } = opened.model
  const value = inputs.reduce((sum, input) => sum + input.adds * valueOf(input), base)
  const text = classes.length ? `score ${value.toFixed(2)}, nearer to “${classes[Number(value > 0.5)]}”` : `${precise(value)} ${unit ?? ''}`
  return `${target}: ${text}`
}

function clearScores() {
  $('score-file').value = ''
  $('scored').replaceChildren()
  set($('scores'), { hidden: true })
}

async function score(file) {
  clearScores()
  const { rows, rmse, notes, csv } = await call('POST', `api/orders/${opened.id}/predictions?file=${encodeURIComponent(file.name)}`, file)
  const error = rmse === null ? '' : ` The RMSE against its “${opened.model.target}” is ${number(rmse)}.`
  drawNotes($('scored'), [`${file.name}: ${many(rows, 'row')} scored.${error}`, ...notes])
  offerText(set($('scores'), { hidden: false }), csv)
}

export function listen() {
  $('questions').addEventListener('input', answer)
  $('score-file').addEventListener('change', ({ target: { files: [file] } }) => file && tell($('files'), () => score(file)))
}
