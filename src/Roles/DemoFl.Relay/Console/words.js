// What the state of a federation is called, for people who see one for the first time.

import { coordinates, elsewhere, lacksCoordinator } from './servers.js'
import { SIDE_ROUNDS, taskOf, TRAINING } from './tasks.js'

export const count = (n, one, many = `${one}s`) => `${n} ${n === 1 ? one : many}`

export const sentence = text => `${text[0].toUpperCase()}${text.slice(1)}.`

/** A figure by significant digits, by the rules of NumberText.Trimmed. */
export function figure(value, digits = 4) {
  const size = Math.abs(value)
  if (size > 0 && (size < 1e-4 || size >= 1e15)) return Number(value.toPrecision(digits)).toExponential()
  return value.toLocaleString('en-GB', size >= 10 ** digits ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: digits })
}

/** Only 0 is shown as 0 %, and only 1 as 100 %. */
export function percent(share) {
  const nines = share < 1 ? Math.ceil(1e-6 - Math.log10(2 * (1 - share))) : 0
  return `${(100 * share).toPrecision(Math.max(3, nines))} %`
}

/** The progress of a run or job in its task's own unit, or else in protocol rounds. A run that succeeded has none left. */
export function progressOf(run) {
  const progress = run.progress ?? { done: run.committed, total: run.wanted, unit: 'round' }
  return run.outcome?.succeeded ? { ...progress, total: progress.done } : progress
}

/** The job's own number of the round, call or question under way. The protocol's round numbers also count other rounds. */
export function stepOf(run) {
  const { done, total } = progressOf(run)
  return Math.min(done + 1, total)
}

/** Whether a run or job is a study plan. A project's single question also counts questions, but keeps its own task. */
export const isPlan = run => run?.progress?.unit === 'question' && (run.task ?? 'study') === 'study'

/** Whether a run or job brings a project before its owners. */
export const isProposal = run => run?.task === 'project'

export function time(seconds) {
  if (seconds >= 90) return `${Math.floor(seconds / 60)} min ${Math.round(seconds % 60)} s`
  return `${seconds.toFixed(seconds < 10 ? 2 : 0)} s`
}

export function bytes(n) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB']
  const power = n < 1000 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(n) / 3))
  return `${(n / 1000 ** power).toFixed(power === 0 ? 0 : n / 1000 ** power < 100 ? 1 : 0)} ${units[power]}`
}

/** The steps of a round as people are shown them, with the coordinator's stages that belong to each. */
export const stepsOf = ({ steps: [first, last] }) => [
  { name: first, stages: ['Uploading'], part: 'train' },
  { name: 'Leaders agree on participants', stages: ['Intersecting', 'Agreeing'], part: 'close' },
  { name: 'The sum is unmasked', stages: ['Closing', 'Releasing'], part: 'close' },
  { name: last, stages: ['Committing'], part: 'save' },
]

export const REPAIR = ['Reorganising', 'Resealing']

export const partOf = stage => (REPAIR.includes(stage) ? 'repair' : stepsOf(TRAINING).find(s => s.stages.includes(stage))?.part)

export const openRound = state => [...state.rounds.values()].findLast(r => r.state === 'open')

export const stageOf = round => round?.stages.at(-1).name

/** What a node does in the round: one word, by which it is drawn, too. */
export function doing(node, round, now) {
  if (!node.present) return 'gone'
  if (node.withoutData) return 'spare'
  if (node.part === 'Training') return round?.lateAfter && now > round.lateAfter ? 'late' : 'training'
  return { In: 'in', Out: 'out' }[node.part] ?? 'idle'
}

/** The words for each result of `doing`. */
export const doingWords = ({ work, part }) => ({
  in: `${part} is in`, training: work, late: 'late', out: 'sits out', gone: 'gone',
  idle: 'not selected for this round', spare: 'without data',
})

/** The heading, and the line under it. */
export function headline(state, now) {
  const { run } = state
  if (!run) return betweenJobs(state) ?? elsewhere(state.servers) ?? ['No run is coordinated here', 'Another institution is the coordinator, and its page shows the run. This page shows it if this institution takes over.']
  const { done, total, unit } = progressOf(run)
  const task = taskOf(state)
  if (run.outcome?.succeeded && task.ended) return [task.ended, `${run.outcome.reason}.`]
  if (run.outcome) return [run.outcome.succeeded ? `Done: ${count(done, unit)} committed` : 'The run has ended early', `${run.outcome.reason}.`]
  const nodes = [...state.nodes.values()].filter(n => n.present)
  const keyed = nodes.filter(n => n.keyed).length
  if (run.waiting?.reason && ['Gathering', 'Awaiting'].includes(run.phase)) return ['Waiting for leaders', `${run.waiting.reason}.`]
  switch (run.phase) {
    case 'Gathering':
      return ['Waiting for nodes', run.waiting ? `${run.waiting.present} of ${run.waiting.needed} ${run.waiting.for} are here.` : '']
    case 'Electing':
      return [`The nodes elect ${count(run.leaders, 'leader')}`, `${count(nodes.length, 'node')} can stand, and the fastest win; no process gets two slots.`]
    case 'Keying':
      return ['The nodes agree keys with their leaders', `${keyed} of ${nodes.length} have them. The server does not.`]
    case 'Awaiting':
      return ['Waiting for a party', 'The next round needs a fixed set of parties, and one of them is not connected.']
    case 'Regrouping':
      return ['Waiting for a party to return', 'A party of the last round is away. The next round opens without it after a quarter of a round.']
    case 'BackingOff':
      return ['Waiting after an aborted round', 'The next round opens after a pause. The event log says which parties failed, and why.']
    case 'AwaitingCall':
      return ['Waiting for the next call', `The driver has had ${count(done, 'call')} answered. Other jobs can run meanwhile.`]
    case 'Held':
      return ['Paused', `${task.isOpenEnded ? '' : `${done} of ${total} ${unit}s are done. `}No new round opens until an operator resumes the run${state.servers.length === 0 ? ', or this server restarts' : ''}.`]
    default:
      return inRound(state, now)
  }
}

/** Heading and subtitle of a service that has no run to show; null if it accepts no jobs or its cluster has no coordinator. */
function betweenJobs({ jobs, takesJobs, servers, busy }) {
  if (!takesJobs || lacksCoordinator(servers)) return null
  if (busy) return ['The queue is busy', 'A private job is running. Only its readers and administrators can see it.']
  const next = [...jobs.values()].find(j => j.state === 'runs') ?? [...jobs.values()].find(j => j.state === 'waits')
  if (!coordinates(servers)) {
    const coordinator = servers.find(s => s.coordinates)
    const title = next ? `Job ${next.number} ${next.state}` : 'Waiting for a job'
    return [title, `The server ${coordinator.name} coordinates. Use its console to follow rounds and manage jobs.`]
  }
  return next
    ? [`Job ${next.number} begins`, 'The server is loading the job’s data. Nodes join when it is ready.']
    : ['Waiting for a job', 'Submit one with “demofl job submit”. Nodes with --stay take part once their owners agree.']
}

function titleOf(run, task) {
  const { done, total, unit } = progressOf(run)
  if (isPlan(run)) return `Asking question ${stepOf(run)} of ${total}`
  if (unit === 'call') return `Answering call ${stepOf(run)}`
  return task.isOpenEnded ? task.activity : `${task.activity}: ${done} of ${total} ${unit}s done`
}

function inRound({ run, rounds, nodes }, now) {
  const round = openRound({ rounds })
  const task = taskOf({ run, rounds })
  const title = titleOf(run, task)
  if (!round) return [title, 'The next round opens.']
  const stage = stageOf(round)
  const late = [...nodes.values()].filter(n => doing(n, round, now) === 'late').map(n => n.name)
  const silent = [...nodes.values()].filter(n => n.silent && n.slot !== undefined).map(n => n.name)
  if (stage === 'Reorganising') return ['A leader is lost, and another node takes its slot', 'The round waits. Nobody has to repeat any work.']
  if (stage === 'Resealing') return ['A new leader has taken the slot', `${round.resealed} parties have resealed their mask seeds to it. The round continues.`]
  const label = round.kind === 'Training' ? `Round ${stepOf(run)}` : SIDE_ROUNDS[round.kind]
  const part = round.kind in SIDE_ROUNDS ? 'answer' : task.part
  const say = text => [title, label ? `${label}: ${text}.` : sentence(text)]
  if (silent.length > 0) return say(`no answer from ${list(silent)}, a leader`)
  if (late.length > 0) return say(`still waiting for ${list(late)}; ${round.in} of ${round.selected} parties are in`)
  if (stage === 'Uploading') return say(`${round.in} of ${round.selected} parties have sent their masked ${part}`)
  return say(`the ${part}s of ${round.intersection ?? round.in} of ${round.selected} parties are being aggregated`)
}

export const list = names => (names.length > 3 ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more` : names.join(', '))

/** A round in a sentence or two. */
export function describe(round, now, nameOf, { part }) {
  const seconds = ((round.state === 'open' ? now : round.stages.at(-1).at) - round.stages[0].at) / 1000
  const what = { Means: ' (the means of all columns)', Variances: ' (the variances of all columns)' }[round.kind] ?? ''
  const parts = [
    round.state === 'open' ? `Round ${round.number}${what} is open for ${time(seconds)}: ${round.in} of ${round.selected} parties are in.`
      : round.state === 'aborted' ? `Round ${round.number}${what} was aborted after ${time(seconds)}: ${round.reason}.`
        : round.state !== 'committed' ? `Round ${round.number}: ${round.kind.toLowerCase()} by ${round.intersection} parties, in ${time(seconds)}.`
          : `Round ${round.number}${what}: the ${part}s of ${round.intersection} of ${round.selected} parties, in ${time(seconds)}.`,
    ...round.replacements.map(r => `Slot ${r.slot} was taken over by ${nameOf(r.holder)} in ${time(r.seconds)}; nobody repeated any work.`),
  ]
  if (round.figures) parts.push(`${round.figures[0].toUpperCase()}${round.figures.slice(1)}.`)
  else if (round.accuracy !== undefined) parts.push(`Accuracy ${percent(round.accuracy)}, loss ${figure(round.loss)}.`)
  if (round.up !== undefined) parts.push(`${bytes(round.up)} received, ${bytes(round.down)} sent.`)
  return parts.join(' ')
}

/** Quotes a text that could be mistaken for several items, or for none. */
const quoted = text => (/^$|[,:[\]{}']/.test(text) ? `'${text.replaceAll("'", "''")}'` : text)

/** A number keeps its digits, of which a double may hold too few. */
const asWritten = (_, value, { source }) => (typeof value === 'number' ? source : value)

function flowText(value) {
  if (typeof value === 'string') return nestedText(value) ?? quoted(value)
  if (Array.isArray(value)) return `[${value.map(flowText).join(', ')}]`
  if (value === null || typeof value !== 'object') return `${value}`
  return `{${Object.entries(value).map(([key, item]) => `${quoted(key)}: ${flowText(item)}`).join(', ')}}`
}

/** Null unless the text is a list or a map in JSON. */
function nestedText(text) {
  try {
    return /^[[{]/.test(text) ? flowText(JSON.parse(text, asWritten)) : null
  } catch {
    return null
  }
}

/** A job stores a list or a map as JSON. This shows it as in a job file, without JSON's quotes and escapes. */
export const settingText = text => nestedText(text) ?? text
