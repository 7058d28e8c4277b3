// Client of the local REST API of a market's member, or of a node's page for its owner.

/** The headers of every call, and the message for a call that gets no answer. */
export const client = { headers: {}, away: 'The program that shows these pages does not answer. Start it again by: demofl market join' }

/** The limit on a read, in milliseconds. A member's long poll takes up to 25 seconds. */
const TIMEOUT = 45_000

export class Refusal extends Error {
  constructor(message, status) {
    super(message)
    this.status = status
  }
}

/** Sends an object as JSON, or a file unchanged. Throws a Refusal with the reason on failure. */
export async function call(method, path, content) {
  const isFile = content instanceof Blob
  const type = content === undefined ? {} : { 'Content-Type': isFile ? 'application/octet-stream' : 'application/json' }
  let answer, said
  try {
    answer = await fetch(path, {
      method,
      headers: { ...client.headers, ...type },
      body: content === undefined || isFile ? content : JSON.stringify(content),
      signal: method === 'GET' ? AbortSignal.timeout(TIMEOUT) : null,
    })
    const text = await answer.text()
    said = text ? JSON.parse(text) : null
  } catch {
    // A proxy answers in the program's place with a page of its own.
    throw new Refusal(answer ? `${client.away} (HTTP ${answer.status})` : client.away, answer?.status ?? 0)
  }
  if (!answer.ok) throw new Refusal(said?.error ?? `The program answers ${answer.status}.`, answer.status)
  return said
}

/** Handles a form's submissions one at a time and shows errors in the form. */
export function onSubmit(form, action) {
  form.addEventListener('submit', async event => {
    event.preventDefault()
    await tell(form, () => action(form))
  })
}

/** Runs an action for a form or card, disabling its buttons meanwhile and showing any refusal in it. */
export async function tell(place, action) {
  const wrong = place.querySelector('.wrong')
  const buttons = [...place.querySelectorAll('button')]
  wrong.textContent = ''
  buttons.forEach(b => { b.disabled = true })
  try {
    return await action()
  } catch (refusal) {
    if (!(refusal instanceof Refusal)) throw refusal
    wrong.textContent = refusal.message
    return undefined
  } finally {
    buttons.forEach(b => { b.disabled = false })
  }
}
