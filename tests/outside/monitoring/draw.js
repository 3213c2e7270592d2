// Draws panels of the dashboard with D3, about as Grafana shows them.
//   usage: node draw.js D3_FILE < panels.json > picture.svg
// The input is {from, to, step, panels}, with times in seconds. Each panel is one of dashboard.json, and has the answers
// to its queries in `series` ({name, points: [[time, value], ...]}) or, for a table, in `columns` and `rows`.
'use strict'
const d3 = require(process.argv[2])
const input = JSON.parse(require('fs').readFileSync(0, 'utf8'))

const width = 1160, cell = 38, gap = 8, pad = 10, titleHeight = 26
const colours = ['#3274d9', '#e0752d', '#299c46', '#a352cc', '#6d8a96', '#b8860b', '#0a8f8f']
const named = {green: '#299c46', red: '#d44a3a', orange: '#e0752d', blue: '#3274d9'}

const escape = text => String(text).replace(/[&<>"]/g, c => `&#${c.charCodeAt(0)};`)
const text = (x, y, words, more = '') => `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" ${more}>${escape(words)}</text>`

const rectangle = ({x, y, width, height}, more) =>
  `<rect x="${x.toFixed(1)}" y="${y}" width="${width.toFixed(1)}" height="${height}" rx="3" ${more}/>`

function show(value, unit, decimals) {
  const short = v => d3.format(decimals !== undefined ? `.${decimals}f` : Math.abs(v) >= 100 ? '.0f' : '.3~r')(v)
  if (value === null) return '–'
  if (unit === 'percentunit') return d3.format('.1~%')(value)
  if (unit === 'ops') return short(value) + '/s'
  if (unit !== 's') return short(value)
  if (value === 0) return '0 s'
  const units = [[3600, 'h'], [60, 'min'], [1, 's'], [1e-3, 'ms'], [1e-6, 'µs']]
  const [size, name] = units.find(([size]) => Math.abs(value) >= size) || units[units.length - 1]
  return `${short(value / size)} ${name}`
}

const colourOf = (value, thresholds) =>
  named[thresholds.steps.filter(step => step.value === null || value >= step.value).pop().color]

// A name has the same colour in all panels. An override may set another colour, or draw a dashed line.
const names = []
function looks(panel, name) {
  if (!names.includes(name)) names.push(name)
  const {color} = panel.fieldConfig.defaults
  const found = {colour: named[color.fixedColor] || colours[names.indexOf(name) % colours.length], dash: ''}
  for (const {matcher, properties} of panel.fieldConfig.overrides) {
    const pattern = matcher.id === 'byRegexp' && new RegExp(matcher.options.replace(/^\/|\/$/g, ''))
    const fits = pattern ? pattern.test(name) : matcher.options === name
    if (!fits) continue
    for (const {id, value} of properties) {
      if (id === 'color') found.colour = named[value.fixedColor]
      if (id === 'custom.lineStyle') found.dash = 'stroke-dasharray="8 6"'
    }
  }
  return found
}

function drawStat(panel, box) {
  const {unit, thresholds, mappings = []} = panel.fieldConfig.defaults
  const texts = (mappings[0] || {options: {}}).options
  const highest = d3.max(panel.series, series => series.points[0][1])
  const part = box.width / panel.series.length
  return rectangle(box, `fill="${colourOf(highest, thresholds)}"`) +
    panel.series.map(({name, points: [[, value]]}, i) => {
      const x = box.x + part * (i + 0.5), y = box.y + box.height / 2
      return text(x, y + 10, texts[value] ? texts[value].text : show(value, unit), 'class="stat"') +
        text(x, y + 34, name, 'class="stat-name"')
    }).join('')
}

function drawTable(panel, box) {
  const x = i => box.x + box.width * i / panel.columns.length
  const head = panel.columns.map(({name}, i) => text(x(i), box.y + 14, name, 'class="head"'))
  const cells = panel.rows.flatMap((row, r) => row.map((value, i) => {
    const {unit, thresholds} = panel.columns[i]
    const colour = thresholds && value !== null ? `fill="${colourOf(value, thresholds)}" font-weight="bold"` : ''
    return text(x(i), box.y + 40 + 24 * r, i === 0 ? value : show(value, unit, 1), colour)
  }))
  return [...head, ...cells].join('')
}

function drawTimeline(panel, box, time) {
  const height = Math.min(24, (box.height - 18) / panel.series.length)
  const label = 190
  const x = time.copy().range([box.x + label, box.x + box.width])
  return panel.series.map(({name, points}, i) => {
    const y = box.y + i * height
    const step = x(input.step * 1000) - x(0)
    const bars = points.map(([t]) => {
      const start = x(t * 1000), end = Math.min(start + step + 0.5, box.x + box.width)
      return `M${start.toFixed(1)},${(y + height / 2 - 1).toFixed(1)}H${end.toFixed(1)}`
    }).join('')
    return text(box.x, y + height / 2 + 4, name) +
      `<path d="${bars}" stroke="${looks(panel, name).colour}" stroke-width="${(height - 5).toFixed(1)}"/>`
  }).join('') + axis(x, box.y + box.height)
}

const axis = (x, y) => x.ticks(d3.timeMinute).map(t =>
  text(x(t), y - 2, d3.timeFormat('%H:%M')(t), 'class="tick" text-anchor="middle"')).join('')

const mark = (x, y, colour) => `<path d="M${x.toFixed(1)},${(y - 4).toFixed(1)}h12" stroke="${colour}" stroke-width="4"/>`

function drawGraph(panel, box, time) {
  const {unit, min, custom, decimals} = panel.fieldConfig.defaults
  const values = panel.series.flatMap(series => series.points.map(point => point[1])).filter(v => v !== null)
  const {placement} = panel.options.legend
  const below = placement === 'bottom' ? 18 * Math.ceil(panel.series.length / 2) : 0
  const legend = below ? 0 : box.width * 0.36, left = 48
  const x = time.copy().range([box.x + left, box.x + box.width - legend - 14])
  const top = (d3.max(values) || 1) * 1.05
  const foot = box.y + box.height - below
  const y = d3.scaleLinear([min === undefined ? d3.min([0, ...values]) : min, top], [foot - 18, box.y + 4])
  const ticks = y.ticks(4).filter(t => decimals !== 0 || Number.isInteger(t))
  const grid = ticks.map(t =>
    `<path class="grid" d="M${x.range()[0]},${y(t).toFixed(1)}H${x.range()[1].toFixed(1)}"/>` +
    text(box.x + left - 6, y(t) + 4, show(t, unit), 'class="tick" text-anchor="end"')).join('')
  const line = d3.line().defined(([, v]) => v !== null)
    .x(([t]) => x(t * 1000).toFixed(1)).y(([, v]) => y(v).toFixed(1))
  if (custom.lineInterpolation) line.curve(d3.curveStepAfter)
  const highest = series => d3.max(series.points, point => point[1]) || 0
  const lines = [...panel.series].sort((a, b) => highest(b) - highest(a)).map((series, i) => {
    const {colour, dash} = looks(panel, series.name)
    const drawn = `<path d="${line(series.points)}" fill="none" stroke="${colour}" stroke-width="2" ${dash}/>`
    if (below) {
      const start = box.x + box.width / 2 * (i % 2), at = foot + 14 + 18 * Math.floor(i / 2)
      return drawn + mark(start, at, colour) + text(start + 18, at, series.name)
    }
    const right = box.x + box.width, at = box.y + 30 + 18 * i
    return drawn +
      mark(right - legend, at, colour) +
      text(right - legend + 18, at, series.name) +
      text(right - 62, at, show(series.points[series.points.length - 1][1], unit, decimals), 'text-anchor="end"') +
      text(right, at, show(highest(series), unit, decimals), 'text-anchor="end"')
  }).join('')
  if (below) return grid + axis(x, foot) + lines
  return grid + axis(x, foot) + lines +
    text(box.x + box.width - 62, box.y + 12, 'Last', 'class="head" text-anchor="end"') +
    text(box.x + box.width, box.y + 12, 'Max', 'class="head" text-anchor="end"')
}

const draw = {stat: drawStat, table: drawTable, 'state-timeline': drawTimeline, timeseries: drawGraph}
const time = d3.scaleTime([input.from * 1000, input.to * 1000], [0, 1])
const above = d3.min(input.panels, panel => panel.gridPos.y)
const column = (width + gap) / 24
const parts = input.panels.map(panel => {
  const {x, y, w, h} = panel.gridPos
  const place = {x: x * column, y: (y - above) * cell, width: w * column - gap, height: h * cell - gap}
  if (panel.type === 'row') return text(2, place.y + 22, panel.title, 'class="row"')
  const box = {
    x: place.x + pad, y: place.y + titleHeight,
    width: place.width - 2 * pad, height: place.height - titleHeight - pad
  }
  return rectangle(place, 'class="panel"') +
    text(place.x + pad, place.y + 18, panel.title, 'class="title"') +
    ((panel.rows || panel.series).length
      ? draw[panel.type](panel, box, time)
      : text(box.x, box.y + 40, panel.fieldConfig.defaults.noValue || 'no data'))
})
const height = d3.max(input.panels, panel => panel.gridPos.y + panel.gridPos.h - above) * cell
const size = `${width + 16} ${height + 4}`
console.log(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="-8 -4 ${size}" font-family="sans-serif" font-size="12" fill="#24292e">
<style>
.panel { fill: #fff; stroke: #d8dce0 }
.grid { stroke: #e6e9ec }
.tick { fill: #6a737d; font-size: 11px }
.head { fill: #3274d9; font-size: 11px }
.title { font-size: 13px; font-weight: bold }
.row { font-size: 17px; font-weight: bold }
.stat { fill: #fff; font-size: 26px; font-weight: bold; text-anchor: middle }
.stat-name { fill: #fff; text-anchor: middle }
</style>
<rect x="-8" y="-4" width="100%" height="100%" fill="#f4f5f7"/>
${parts.join('\n')}
</svg>`)
