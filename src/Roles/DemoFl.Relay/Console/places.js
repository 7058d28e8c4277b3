// Map layout: the coordinator in the centre, leader slots around it, and the other nodes on outer rings.

const TURN = 2 * Math.PI

/** Candidate node radii; the largest at which all nodes fit is used. */
const SIZES = [15, 12, 9, 7, 5, 4, 3, 2, 1.4]

/** Minimum distance from the centre to a slot, so that the coordinator covers none. */
const CLEAR = 76

/** Normal and minimum radius of a slot's hexagon. */
const [SEAT, SMALL_SEAT] = [24, 9]

/** Puts leaders in their slots and the other nodes on rings, as large as fits. Rings stretch to ellipses on wide maps. */
export function place(nodes, leaders, width, height) {
  const centre = { x: width / 2, y: height / 2 - 8 }
  const [across, down] = [width / 2 - 44, height / 2 - 34]
  const reach = Math.min(across, down)
  const [wide, tall] = [across, down].map(room => Math.min(1.5, room / reach))
  const on = (x, y, angle) => ({ x: centre.x + x * Math.cos(angle), y: centre.y + y * Math.sin(angle) })
  const [inner, upper] = [wide, tall].map(stretch => Math.max(CLEAR, stretch * reach / 2))
  const seat = Math.max(SMALL_SEAT, Math.min(SEAT, TURN * Math.min(inner, upper) / Math.max(1, leaders) / 2.6))
  const holders = new Map(nodes.filter(n => n.slot !== undefined).map(n => [n.slot, n]))
  const slots = Array.from({ length: leaders }, (_, slot) => ({ slot, seat, ...on(inner, upper, TURN * (slot / leaders - .25)), node: holders.get(slot) }))
  const others = nodes.filter(n => n.slot === undefined).sort((a, b) => (a.name < b.name ? -1 : 1))
  const { size, rings } = ringsFor(others.length, reach)
  const placed = []
  for (const ring of rings) {
    for (let i = 0; i < ring.count; i++) placed.push({ node: others[placed.length], size, ...on(wide * ring.radius, tall * ring.radius, TURN * ((i + .5) / ring.count - .25)) })
  }
  const leading = slots.filter(s => s.node).map(s => ({ ...s, size: seat * .54, leads: true }))
  return { centre, slots, nodes: [...placed, ...leading] }
}

function ringsFor(n, reach) {
  for (const size of SIZES) {
    const step = 2 * size + Math.max(size < 3 ? 1 : 3, size / 2)
    const rings = []
    let left = n
    for (let radius = reach; left > 0 && radius > reach * .74; radius -= step) {
      rings.push({ radius, room: Math.floor(TURN * radius / step) })
      left -= rings.at(-1).room
    }
    if (left <= 0 || size === SIZES.at(-1)) return { size, rings: share(n, rings) }
  }
}

/** Rings are filled evenly, so that none is nearly empty. */
function share(n, rings) {
  const room = rings.reduce((sum, r) => sum + r.room, 0)
  let left = n
  return rings.map((ring, i) => {
    const take = i === rings.length - 1 ? left : Math.min(left, Math.ceil(n * ring.room / room))
    left -= take
    return { radius: ring.radius, count: take }
  })
}
