// A boosted tree as an outline, which stays readable at any depth and on any screen.

import { card } from './cards.js'
import { html, set } from './draw.js'
import { request } from './session.js'
import { figure } from './words.js'

const OPEN_LEVELS = 3

function branch(nodes, index, answer, depth) {
  const { condition, missingIsYes, yes, value } = nodes[index]
  const label = html('span', { text: answer })
  if (condition === undefined) {
    return html('li', { class: 'leaf' }, label, html('b', { 'data-sign': Math.sign(value), text: `${value > 0 ? '+' : ''}${figure(value, 3)}` }))
  }
  return html('li', {}, html('details', { open: depth < OPEN_LEVELS },
    html('summary', {}, label, html('b', { text: `${condition}?` })),
    html('ul', {},
      branch(nodes, yes, missingIsYes ? 'yes or missing: ' : 'yes: ', depth + 1),
      branch(nodes, yes + 1, missingIsYes ? 'no: ' : 'no or missing: ', depth + 1))))
}

export function treeCard(job) {
  const choice = html('input', { type: 'number', min: 1, value: 1, required: true })
  const total = html('span')
  const outline = html('ul', { class: 'tree' })

  async function show() {
    const index = choice.valueAsNumber - 1
    try {
      const { count, outputs, nodes } = await (await request(`jobs/${job}/trees/${index}`)).json()
      if (index !== choice.valueAsNumber - 1) return
      set(choice, { max: count })
      set(total, { text: ` of ${count}${outputs > 1 ? `, for class ${index % outputs + 1} of ${outputs}` : ''}` })
      outline.replaceChildren(branch(nodes, 0, '', 0))
    } catch (error) {
      outline.replaceChildren(html('li', { text: error.message }))
    }
  }

  choice.addEventListener('input', () => choice.validity.valid && show())
  show()
  const about = 'A row reaches one leaf of each tree. The leaf weights add up to its score.'
  return card('Trees', html('p', { class: 'about', text: about }), html('label', {}, 'Tree ', choice, total), html('div', { class: 'scroll' }, outline))
}
