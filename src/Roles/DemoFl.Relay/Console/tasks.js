// The words for each kind of job. The protocol is the same for all, but only some train a model.

/**
 * `activity` heads the page, and a party does `work` to send its `part`. `steps` are the first and last step of a round, and `nodes` begins
 * the map's caption. With `isOpenEnded`, the planned rounds are only a limit. `ended` heads the page after a success.
 */
const OWN = {
  activity: 'Counting', work: 'computing', part: 'answer', steps: ['Parties compute', 'The sum is stored'],
  nodes: 'Nodes compute on their own data',
}

const QUERY = { ...OWN, activity: 'Answering a query', isOpenEnded: true, ended: 'Done: the query is answered' }

export const TRAINING = {
  activity: 'Learning', work: 'training', part: 'update', steps: ['Parties train', 'New model'], hasModel: true,
  nodes: 'Nodes train on their own data',
}

const TASKS = {
  training: TRAINING,
  trees: {
    ...OWN, activity: 'Growing trees', steps: ['Parties sum their gradients', 'The trees grow'], hasModel: true,
    nodes: 'Nodes sum gradients over their own rows',
  },
  evaluate: {
    ...QUERY, activity: 'Evaluating models', work: 'evaluating', steps: ['Parties evaluate', 'The metrics are pooled'],
    nodes: 'Nodes evaluate the models on their own data', ended: 'Done: the models are evaluated',
  },
  functions: {
    ...OWN, work: 'running the function', part: 'result', steps: ['Sites run the function', 'The call is answered'], isOpenEnded: true,
    nodes: 'Nodes run the job’s functions on their own data',
  },
  project: {
    ...QUERY, activity: 'Confirming the owners’ approvals', work: 'confirming', part: 'confirmation',
    steps: ['Sites confirm their approval', 'The project is approved'], nodes: 'A node joins once its owner has approved the project',
    ended: 'Done: the project is approved',
  },
  study: { ...OWN, ended: 'The plan has ended' },
}

/** The kinds of a training job's rounds that train nothing. */
export const SIDE_ROUNDS = {
  Calibration: 'Calibrating the scales',
  Evaluation: 'Evaluating the model',
  Means: 'Measuring the columns',
  Variances: 'Measuring the columns',
}

/** The words for the run. A program's own task has no name here, and is known by its rounds. */
export function taskOf({ run, rounds }) {
  if (run.task) return TASKS[run.task] ?? QUERY
  return [...rounds.values()].every(({ kind }) => kind === 'Training' || kind in SIDE_ROUNDS) ? TRAINING : OWN
}
