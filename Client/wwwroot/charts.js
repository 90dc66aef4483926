// Draws the traffic charts with uPlot. Blazor owns the elements and the texts; this module owns what is inside each element.
import uPlot from './lib/uplot/uPlot.esm.js';

const HEIGHT = 210;
const TICKS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 4320].map(minutes => minutes * 60);

const charts = new Map();

const styled = new Promise(resolve => {
  const link = Object.assign(document.createElement('link'), { rel: 'stylesheet', onload: resolve, onerror: resolve });
  link.href = new URL('./lib/uplot/uPlot.min.css', import.meta.url);
  document.head.append(link);
});

const sizes = new ResizeObserver(entries => {
  for (const { target } of entries) {
    if (target.isConnected) charts.get(target)?.plot.setSize({ width: target.clientWidth, height: HEIGHT });
    else forget(target);
  }
});

// A canvas does not follow the theme by itself.
const redrawAll = () => [...charts].forEach(([element, { chart }]) => draw(element, chart));
new MutationObserver(redrawAll).observe(document.documentElement, { attributeFilter: ['data-theme'] });
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redrawAll);

function forget(element) {
  charts.get(element)?.plot.destroy();
  charts.delete(element);
  sizes.unobserve(element);
}

function colour(element, css) {
  element.style.color = css;
  const resolved = getComputedStyle(element).color;
  element.style.color = '';
  return resolved;
}

function number(value) {
  const [size, prefix] = [[1e12, ' T'], [1e9, ' G'], [1e6, ' M'], [1e3, ' k']].find(([size]) => value >= size) ?? [1, ''];
  return Number((value / size).toPrecision(3)) + prefix;
}

function clock(timeZone) {
  // Swedish writes times as ISO 8601 does, like the rest of the dashboard.
  const format = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  return seconds => format.format(seconds * 1000);
}

function shadeGaps(plot, chart, fill) {
  const { ctx, bbox } = plot;
  const x = i => Math.min(Math.max(plot.valToPos(chart.from + i * chart.step, 'x', true), bbox.left), bbox.left + bbox.width);
  ctx.save();
  ctx.beginPath();
  for (const [first, end] of chart.gaps) ctx.rect(x(first), bbox.top, x(end) - x(first), bbox.height);
  ctx.clip();
  ctx.beginPath();
  for (let left = bbox.left - bbox.height; left < bbox.left + bbox.width; left += 8 * uPlot.pxRatio) {
    ctx.moveTo(left, bbox.top + bbox.height);
    ctx.lineTo(left + bbox.height, bbox.top);
  }
  Object.assign(ctx, { strokeStyle: fill, lineWidth: uPlot.pxRatio });
  ctx.stroke();
  ctx.restore();
}

function drawMarks(plot, chart, colours) {
  const { ctx, bbox } = plot;
  const px = uPlot.pxRatio;
  ctx.save();
  Object.assign(ctx, { font: `${11 * px}px Inter, sans-serif`, textAlign: 'left', textBaseline: 'bottom', lineWidth: px });
  ctx.setLineDash([3 * px, 3 * px]);
  const labelled = [];
  // Where two labels would overlap, a failover's wins and a revision's loses. The list below the chart has them all.
  const rank = mark => ({ failover: 0, revision: 2 })[mark.kind] ?? 1;
  for (const mark of chart.marks.toSorted((a, b) => rank(a) - rank(b))) {
    const x = Math.round(plot.valToPos(mark.at, 'x', true));
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    const ink = ['failover', 'check-failed'].includes(mark.kind) ? colours.fault : colours.other;
    Object.assign(ctx, { strokeStyle: ink, fillStyle: ink });
    const width = ctx.measureText(mark.text).width + 8 * px;
    const left = Math.min(x, bbox.left + bbox.width - width);
    const hasRoom = labelled.every(other => left > other.right || left + width < other.left);
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + (hasRoom ? bbox.height : 9 * px));
    ctx.stroke();
    if (!hasRoom) continue;
    ctx.fillText(mark.text, left, bbox.top - 2 * px);
    labelled.push({ left, right: left + width });
  }
  ctx.restore();
}

// A value between two gaps makes no line, so it gets a dot.
function lonely(plot, series) {
  const values = plot.data[series];
  const found = [...values.keys()].filter(i => values[i] != null && values[i - 1] == null && values[i + 1] == null);
  return found.length > 0 ? found : null;
}

function options(element, chart) {
  const timeZone = window.clusterPortal?.timeZone?.() ?? 'UTC';
  const time = clock(timeZone);
  const [soft, line] = ['--text-soft', '--line'].map(name => colour(element, `var(${name})`));
  const marks = { fault: colour(element, 'var(--bad)'), other: soft };
  const axis = { stroke: soft, font: '11px Inter, sans-serif', grid: { stroke: line, width: 1 }, ticks: { show: false } };
  const emptySteps = chart.gaps.find(([first]) => first === 0)?.[1] ?? 0;
  const start = chart.from + emptySteps * chart.step;
  const end = chart.from + chart.lines[0].values.length * chart.step;
  const tick = label => label.endsWith('00:00') ? label.slice(5, 10) : label.slice(11);
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [18, 16, 0, 0],
    tzDate: seconds => uPlot.tzDate(new Date(seconds * 1000), timeZone),
    cursor: { y: false, drag: { x: false } },
    scales: { x: { range: [start, end] }, y: { range: (_, __, most) => [0, most > 0 ? most * 1.1 : 1] } },
    axes: [
      { ...axis, size: 24, space: 90, incrs: TICKS, grid: { show: false }, values: (_, ticks) => ticks.map(time).map(tick) },
      { ...axis, size: 52, values: (_, ticks) => ticks.map(number) },
    ],
    series: [
      { label: chart.time, value: (_, seconds) => seconds == null ? '–' : time(seconds - chart.step / 2) },
      ...chart.lines.map(({ label, colour: index }) => {
        const stroke = index < 0 ? soft : colour(element, `var(--series-${index})`);
        return {
          label, stroke, width: index < 0 ? 1 : 2,
          points: { show: false, filter: lonely, size: 5, fill: stroke },
          value: (_, value, __, at) => at == null ? '–' : value == null ? chart.noData : number(value),
        };
      }),
    ],
    hooks: { drawAxes: [plot => shadeGaps(plot, chart, line)], draw: [plot => drawMarks(plot, chart, marks)] },
  };
}

export async function draw(element, chart) {
  await styled;
  if (!element?.isConnected) return;
  const hidden = charts.get(element)?.plot.series.filter(series => !series.show).map(series => series.label) ?? [];
  charts.get(element)?.plot.destroy();
  const settings = options(element, chart);
  for (const series of settings.series.slice(1)) series.show = !hidden.includes(series.label);
  // Each value is the mean of its step, so it stands in the middle of it.
  const times = chart.lines[0].values.map((_, i) => chart.from + (i + 0.5) * chart.step);
  charts.set(element, { chart, plot: new uPlot(settings, [times, ...chart.lines.map(l => l.values)], element) });
  sizes.observe(element);
}
