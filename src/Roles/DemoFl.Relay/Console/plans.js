// Study plans: the owners that a plan waits for, and its questions.

import { card } from './cards.js'
import { html, keyed, set } from './draw.js'
import { count, isPlan, settingText } from './words.js'

const OWNERS = {
  deciding: 'has not decided yet',
  loading: 'its node checks the plan against its table',
  paused: 'has paused its node',
  joined: 'takes part',
  online: 'is online',
  offline: 'is offline',
}

/** A job's state. One that has its turn can still wait for a site. A plan is done only if every question is known to have an answer. */
export function stateOf(job, summary) {
  if (job.state === 'runs' && summary?.waiting) return 'waits'
  if (job.state !== 'done' || !(summary?.plan || isPlan(job))) return job.state
  if (!summary?.plan?.failures) return 'ended'
  return Object.keys(summary.plan.failures).length > 0 ? 'incomplete' : 'done'
}

function openPlans(jobs, results) {
  return (results?.jobs ?? []).filter(summary => summary.plan?.questions.length > 0)
    .map(({ number, plan, purpose }) => ({ job: jobs.get(number), plan, purpose }))
    .filter(({ job }) => job && !job.ended)
}

/** The owners who hold up a plan. A job without a plan has none. */
export const awaitedOwners = plan => (plan?.owners ?? []).filter(owner => ['deciding', 'paused', 'refused'].includes(owner.state))

const item = (state, name, ...lines) =>
  html('li', { 'data-state': state }, html('strong', { text: name }), ...lines.filter(Boolean).map(text => html('span', { text })))

function questionItem({ name, keys }, failures) {
  const text = Object.entries(keys).map(([key, value]) => `${key}: ${settingText(value)}`).join('; ')
  if (!failures) return item('open', name, text)
  return Object.hasOwn(failures, name) ? item('failed', name, text, `Failed: ${failures[name]}.`) : item('answered', name, text, 'Answered.')
}

function partsOf({ owners, questions, failures }) {
  const part = (title, items) => (items.length > 0 ? [html('h3', { text: title }), html('ul', { class: 'tiles' }, ...items)] : [])
  return [
    ...part('Owners', owners.map(({ name, state, reason }) => item(state, name, reason ?? OWNERS[state]))),
    ...part('Questions', questions.map(question => questionItem(question, failures))),
  ]
}

export const planCard = (title, plan, ...notes) => set(card(title, ...notes, ...partsOf(plan)), { class: 'card plan' })

export function drawPlans(jobs, results) {
  const make = ({ job, plan, purpose }) => planCard(`Job ${job.number}: ${job.name}`, plan,
    html('p', { hidden: !purpose, text: `Purpose: ${purpose}` }), html('p', { class: 'about' }))
  const update = (shown, { job, plan }) =>
    set(shown.querySelector('.about'), { text: `${job.progress?.done ?? 0} of ${count(plan.questions.length, 'question')} done.` })
  keyed(document.getElementById('plans'), openPlans(jobs, results), ({ job, plan }) => JSON.stringify([job.number, plan]), make, update)
}
