// The page of one job (#job=3), or of two side by side (#job=3,5).

import { card } from './cards.js'
import { drawChart } from './chart.js'
import { html, keyed, set, svg } from './draw.js'
import { actionButton } from './job-actions.js'
import { downloads, resultCards, table } from './job-parts.js'
import { clock, kindOf, metricText, progressText } from './jobs.js'
import { planCard, stateOf } from './plans.js'
import { read, session } from './session.js'
import { treeCard } from './tree.js'
import { progressOf, settingText } from './words.js'

const RETRY = 5000

const page = document.getElementById('job-page')

// These stay in place while a job progresses, so that a button keeps the focus and loses no click.
const heading = html('h1')
const buttons = html('p', { class: 'buttons' })
const body = html('div', { class: 'stack' })

/** Identifies the content on the page or being loaded. It changes with the address, and when a shown job progresses. */
let version = ''
let loading = false
let charts = []

/** Returns true if the address names a job. */
export function drawJobPage(state, results) {
  const numbers = /^#job=(\d+(,\d+)?)$/.exec(location.hash)?.[1].split(',').map(Number)
  set(page, { hidden: !numbers })
  if (!numbers || (state.locked && !results)) {
    if (version) page.replaceChildren()
    version = ''
    return Boolean(numbers)
  }
  const versionOf = n => [n, state.jobs.get(n)?.state, state.jobs.get(n)?.ended, results?.jobs.find(job => job.number === n)]
  const next = JSON.stringify([results?.user, ...numbers.map(versionOf)])
  if (next !== version && !loading && (results || !state.listed)) load(numbers, version = next)
  for (const draw of charts) draw()
  return true
}

async function load(numbers, wanted) {
  const retry = () => setTimeout(() => version === wanted && (version = 'stale'), RETRY)
  let jobs = []
  let parts
  loading = true
  try {
    jobs = await Promise.all(numbers.map(number => read(`jobs/${number}`)))
    if (jobs.some(job => job.problem)) retry()
    parts = partsOf(jobs)
  } catch (error) {
    parts = [html('p', { class: 'warning', role: 'alert', text: error.message })]
    retry()
  }
  loading = false
  if (version !== wanted) return
  set(heading, { text: jobs.length > 0 ? titleOf(jobs) : `Job ${numbers.join(' and ')}` })
  drawActions(jobs)
  body.replaceChildren(...parts)
  if (!body.isConnected) page.append(html('a', { href: '#', text: '← All jobs' }), heading, buttons, body)
  for (const draw of charts) draw()
}

function drawActions(jobs) {
  const offers = jobs.flatMap(detail => detail.summary.actions.map(action => ({ job: detail.job, action })))
  const keyOf = ({ job, action }) => `${action} ${job.number} ${job.submitted}`
  const showWholeLabel = button => set(button, { text: button.getAttribute('aria-label') })
  set(buttons, { hidden: offers.length === 0 })
  keyed(buttons, offers, keyOf, ({ job, action }) => actionButton(job, action), showWholeLabel)
}

const nameOf = ({ job }) => `Job ${job.number}: ${job.name}`

const titleOf = jobs => (jobs.length > 1 ? `Jobs ${jobs.map(d => d.job.number).join(' and ')} compared` : nameOf(jobs[0]))

const ownersOf = ({ number }) => session.results?.jobs.find(job => job.number === number)?.plan?.owners ?? []

const union = lists => [...new Set(lists.flat())]

function partsOf(jobs) {
  const two = jobs.length > 1
  const column = detail => html('div', { class: 'stack' },
    ...(two ? [html('h2', { text: nameOf(detail) })] : []),
    ...(detail.summary.plan ? [planCard('Study plan', { ...detail.summary.plan, owners: ownersOf(detail.job) })] : []),
    ...resultCards(detail),
    ...(detail.files.some(file => file.name === 'model.json') ? [treeCard(detail.job.number)] : []),
    downloads(detail))
  return [
    ...jobs.filter(d => d.problem).map(d => html('p', { class: 'warning', text: `Job ${d.job.number}: ${d.problem}` })),
    summary(jobs),
    ...(two ? [differences(jobs)] : []),
    ...curves(jobs),
    html('div', { class: 'columns' }, ...jobs.map(column)),
    settings(jobs),
  ]
}

function summary(jobs) {
  const metrics = union(jobs.map(d => Object.keys(d.summary.metrics)))
  const rows = [
    ['state', d => [stateOf(d.job, d.summary), d.summary.waiting || d.job.reason].filter(Boolean).join(': ')],
    ['task or model', d => kindOf(d.job)],
    ['project', d => d.summary.project],
    ['progress', d => progressText(d.job)],
    ['sites', d => d.sites?.tookPart.join(', ')],
    ['not included', d => d.sites?.absent.map(({ name, reason }) => `${name} (${reason})`).join(', ')],
    ['purpose', d => d.summary.purpose],
    ['submitted', d => clock.format(d.job.submitted) + (d.summary.author ? ` by ${d.summary.author}` : '')],
    ['ended', d => d.job.ended && clock.format(d.job.ended)],
    ...metrics.map(name => [`last ${name}`, d => name in d.summary.metrics && metricText(name, d.summary.metrics[name])]),
  ].filter(([, read]) => jobs.some(read)).map(([name, read]) => [name, ...jobs.map(d => read(d) || null)])
  return set(card('Summary', table('Summary', jobs.length > 1 ? ['', ...jobs.map(nameOf)] : [], rows)), { id: 'summary' })
}

const settingRows = jobs => union(jobs.map(d => Object.keys(d.settings))).sort().map(key => [key, ...jobs.map(d => d.settings[key] || null)])

function differences(jobs) {
  const rows = settingRows(jobs).filter(([, a, b]) => a !== b).map(row => row.map(settingText))

  // The same path may have named different content.
  for (const name of union(jobs.map(d => d.files.filter(file => file.input).map(file => file.name)))) {
    const [a, b] = jobs.map(d => d.files.find(file => file.name === name)?.sha256.slice(0, 12) ?? null)
    if (a !== b) rows.push([`${name} (SHA-256)`, a, b])
  }
  const title = 'Settings that differ'
  const content = rows.length > 0 ? table(title, ['key', ...jobs.map(nameOf)], rows) : html('p', { class: 'about', text: 'None.' })
  return set(card(title, content), { id: 'differences' })
}

function settings(jobs) {
  const rows = settingRows(jobs).filter(([, first, ...others]) => first !== null && others.every(value => value === first))
  const list = isDefault => html('dl', {}, ...rows.filter(([key]) => jobs[0].defaults.includes(key) === isDefault)
    .map(([key, value]) => html('div', {}, html('dt', { text: key }), html('dd', { text: settingText(value) }))))
  const defaults = html('details', {}, html('summary', { text: 'Keys at their defaults, including those of other tasks' }), list(true))
  return card(jobs.length > 1 ? 'Settings in common' : 'Settings', html('div', { id: 'settings' }, list(false), defaults))
}

function curves(jobs) {
  const unit = union(jobs.map(d => progressOf(d.job).unit)).join(' or ')
  charts = []
  const figures = union(jobs.map(d => d.curves.map(curve => curve.name))).map(name => {
    const drawing = svg('svg', { role: 'img' })
    const series = jobs.map(d => ({ label: nameOf(d), points: d.curves.find(curve => curve.name === name)?.points ?? [] }))
    charts.push(() => drawChart(drawing, name, unit, series))
    return html('div', { class: 'chart' }, html('h3', { text: name }), drawing)
  })
  const key = html('ul', { class: 'key', hidden: jobs.length < 2 }, ...jobs.map((d, i) => html('li', { class: `series-${i}`, text: nameOf(d) })))
  return figures.length > 0 ? [card('Curves', key, html('div', { class: 'columns' }, ...figures))] : []
}
