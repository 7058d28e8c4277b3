// The form that narrows a project. It offers only the proposed terms, and the node checks them again.

import { html, keyed } from '../console/draw.js'
import { call, onSubmit } from '../pages/api.js'
import { numberIn } from '../pages/numbers.js'
import { ticked } from '../pages/parts.js'
import { LIMITS, numberText } from './projects.js'

const INTRODUCTION = 'These terms hold only at your site, and the analysts can read them. They also apply to running jobs. '
  + 'You can widen them again, but never beyond the proposal.'

const WORK = {
  Studies: ['Studies', 'Built-in summaries, tables, models and curves.'],
  Training: ['Training', 'Training and evaluating models on your rows.'],
  Functions: ['Site functions', 'The analysts’ own code. You still approve each version of it.'],
}

const RISKS = {
  Low: ['Low', 'Your node asks you about every question of medium or high risk. Expect more requests.'],
  Medium: ['Medium', 'Questions that could expose a person with a rare value pass, and are listed for you. High risks still wait for you.'],
}

const FREE = [
  'Let site functions take any number or formula without asking you',
  'Such a value can single out one person, for example by moving a threshold. Without this, each such job waits for you.',
]

const EXACT_CURVES = [
  'Let survival curves show single events without asking you',
  'A step can be one person, and shows their time and group. Without this, only curves with pooled steps are within the terms.',
]

/** An analyst chooses these names, and an invisible character could disguise one. */
const nameWords = name => [name.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '\uFFFD')]

const hint = text => html('small', { text })

function choice(attributes, isChosen, [name, about]) {
  const input = html('input', { ...attributes, checked: isChosen ? '' : null })
  return html('label', { class: 'check' }, input, html('span', {}, name, ' ', about ? hint(about) : ''))
}

const group = (name, legend, about, ...children) =>
  html('fieldset', { name }, html('legend', { text: legend }), html('p', { class: 'about', text: about }), ...children)

function limitField({ noun, used }, { scope, proposed }) {
  const { key, name, about } = LIMITS[noun]
  const most = proposed.limits[key]
  const use = used === null ? '' : `, with ${numberText(used)} used so far`
  return html('label', {}, name,
    html('input', { inputmode: 'numeric', name: key, required: '', value: scope.limits[key] }),
    hint(`${about} The proposal allows ${numberText(most)}${use}.`))
}

function fieldsOf(project) {
  const { scope, proposed } = project
  const boxes = (key, wordsOf) =>
    proposed[key].map(value => choice({ type: 'checkbox', value }, scope[key].includes(value), wordsOf(value)))
  const names = key => html('div', { class: 'checks' }, ...boxes(key, nameWords))
  const risks = proposed.risk === 'Low' ? ['Low'] : ['Low', 'Medium']
  const earliest = [new Date().toISOString().slice(0, 10), scope.ends].sort()[0]
  const offersFreeArguments = proposed.freeArguments && proposed.work.includes('Functions')
  const free = choice({ type: 'checkbox', name: 'free' }, scope.freeArguments, FREE)
  const exact = choice({ type: 'checkbox', name: 'exact' }, scope.exactCurves, EXACT_CURVES)
  const emptying = project.workspace === null ? '' : ' Removing a tick empties the project’s workspace.'
  const columns = group('columns', 'Columns', 'Your node refuses a job that reads a column without a tick.' + emptying, names('columns'))
  columns.hidden = proposed.columns.length === 0
  return [
    html('label', { class: 'day' }, 'Last day',
      html('input', { type: 'date', name: 'ends', required: '', min: earliest, max: proposed.ends, value: scope.ends }),
      hint(`Your node answers until the end of this day (UTC). The proposal ends on ${proposed.ends}.`)),
    group('risks', 'Highest risk that passes without asking you', 'Your node rates each built-in question on your rows before it answers.',
      ...risks.map(value => choice({ type: 'radio', name: 'risk', value }, scope.risk === value, RISKS[value]))),
    group('work', 'Kinds of work', 'Your node refuses a job of a kind without a tick.', ...boxes('work', work => WORK[work])),
    offersFreeArguments ? group('arguments', 'Free arguments', '', free) : '',
    proposed.exactCurves ? group('curves', 'Exact curves', '', exact) : '',
    columns,
    group('analysts', 'Analysts', 'Your node refuses the jobs of an analyst without a tick.', names('analysts')),
    group('limits', 'Limits', 'They count over all jobs of the project. Your node refuses an answer that would exceed one.',
      html('div', { class: 'limits' }, ...project.limits.map(limit => limitField(limit, project)))),
  ]
}

/** A term that the form does not offer stays as it is. */
function scopeIn({ elements }, { scope, limits, proposed }) {
  const countOf = ({ key, name }) => [key, numberIn(elements[key], name, { most: proposed.limits[key], isInteger: true })]
  const counts = limits.map(({ noun }) => countOf(LIMITS[noun]))
  return {
    ...scope,
    analysts: ticked(elements.analysts),
    work: ticked(elements.work),
    columns: ticked(elements.columns),
    ends: elements.ends.value,
    risk: ticked(elements.risks)[0],
    freeArguments: elements.free?.checked ?? scope.freeArguments,
    exactCurves: elements.exact?.checked ?? scope.exactCurves,
    limits: { ...scope.limits, ...Object.fromEntries(counts) },
  }
}

function formOf(project) {
  const { digest, narrowing, state } = project
  const back = state === 'pending' ? `#/request/${digest}` : '#/projects'
  const form = html('form', { class: 'card' },
    html('p', { class: 'what', text: INTRODUCTION + (state === 'pending' ? ' Saving them does not approve the project.' : '') }),
    ...fieldsOf(project),
    html('p', { class: 'wrong', role: 'alert' }),
    html('p', { class: 'buttons' },
      html('a', { class: 'button', href: back, text: 'Back' }), html('button', { class: 'main', text: 'Save these terms' })))
  onSubmit(form, async () => {
    await call('POST', 'api/narrow', { digest, narrowing, scope: scopeIn(form, project) })
    location.hash = back
  })
  return form
}

/** Draws the form of a project, or none. The steward's entries stay unless the project's terms have changed. */
export const drawForm = project =>
  keyed(document.getElementById('narrow'), project ? [project] : [], ({ digest, narrowing }) => digest + narrowing, formOf, () => {})
