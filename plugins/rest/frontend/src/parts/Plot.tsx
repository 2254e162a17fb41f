import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { dateTime, YEAR_SECONDS, type Format } from '../format';
import { useWidth } from '../hooks';

const COLOURS = ['#2f7de1', '#e08a1e', '#a259d9', '#17a2b8', '#d9534f', '#8a8f2a', '#d65fa6', '#7d8794'];

/** Shades of the badges' colours, for series that have a badge next to the plot. */
const SHADES = {
  good: ['#22a06b', '#5fc79b', '#14704a'], warn: ['#e08a1e', '#e6bb3a', '#a86a14', '#f0a868'], bad: ['#d9534f', '#a12622', '#f08c88'],
};

// Grey that reads on light and on dark.
const AXIS = { stroke: '#7d8794', grid: { stroke: '#7d879426', width: 1 }, ticks: { show: false } };
const TIME_MARKS = [
  [YEAR_SECONDS, '{YYYY}'], [28 * 86400, '{MMM} {YYYY}'], [86400, '{MMM} {D}'], [3600, '{WWW} {HH}:{mm}'], [60, '{HH}:{mm}'],
  [0, '{HH}:{mm}:{ss}'],
];
const STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 512];

const decimalSteps = (powers: number) => Array.from({ length: powers }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();

/** Round durations, in seconds and in ascending order. */
export const DURATION_STEPS = [
  ...decimalSteps(7).map((step) => step / 1e6), 10, 20, 30,
  ...[1, 2, 5, 10, 20, 30].map((minutes) => 60 * minutes),
  ...[1, 2, 3, 6, 12].map((hours) => 3600 * hours),
  ...[1, 2, 5, 10, 20, 50, 100].map((days) => 86400 * days),
  ...decimalSteps(8).map((years) => YEAR_SECONDS * years),
];

/** A clock that is a little ahead does not make a sample a forecast. */
const FORECAST_SECONDS = 3600;

/** The distances between ticks that give round labels. */
const TICKS = {
  decimal: undefined,
  whole: decimalSteps(16),
  duration: DURATION_STEPS,
  bytes: Array.from({ length: 7 }, (_, power) => STEPS.map((step) => step * 1024 ** power)).flat(),
};

export type Mood = keyof typeof SHADES;
export type Ticks = keyof typeof TICKS;
export interface Line { name: string; values: (number | null)[]; mood?: Mood }

interface Props {
  time: number[];
  lines: Line[];
  format: Format;
  ticks?: Ticks;
  /** The length of the time axis in seconds; by default that of the data. */
  range?: number;
}

function colourOf(lines: Line[], index: number): string {
  const { mood } = lines[index];
  const shades = mood ? SHADES[mood] : COLOURS;
  return shades[lines.slice(0, index).filter((line) => line.mood === mood).length % shades.length];
}

/** Draws the part of the chart that is in the future on a gray background, so that a forecast does not look measured. */
function shadeFuture(plot: uPlot): void {
  const now = Date.now() / 1000;
  if ((plot.data[0].at(-1) ?? 0) < now + FORECAST_SECONDS) {
    return;
  }
  const { ctx, bbox } = plot;
  const start = Math.max(bbox.left, plot.valToPos(now, 'x', true));
  const end = bbox.left + bbox.width;
  ctx.save();
  ctx.fillStyle = `${AXIS.stroke}26`;
  ctx.fillRect(start, bbox.top, end - start, bbox.height);
  ctx.fillStyle = AXIS.stroke;
  ctx.font = `${12 * devicePixelRatio}px system-ui, sans-serif`;
  ctx.textAlign = 'right';
  ctx.textBaseline = 'bottom';
  ctx.fillText('forecast', end, bbox.top - 2);
  ctx.restore();
}

function optionsOf({ lines, format, ticks = 'decimal', range }: Props, width: number): uPlot.Options {
  // On a phone, the usual spacing leaves a single label. These ranges have short labels, such as 13:30.
  const hasShortLabels = width < 480 && range !== undefined && range <= 3600;
  const emptyTop = ticks === 'decimal' || ticks === 'duration' ? 1 : 2;
  return {
    width,
    height: 170,
    hooks: { drawClear: range ? [] : [shadeFuture] },
    cursor: { y: false, drag: { x: false }, sync: { key: 'time' } },
    scales: {
      x: { range: (plot, first, last) => (range ? [plot.data[0].at(-1)! - range, plot.data[0].at(-1)!] : [first, last]) },
      y: { range: (_plot, least, most) => [Math.min(0, 1.1 * least), most > 0 ? 1.15 * most : least < 0 ? 0 : emptyTop] },
    },
    axes: [
      { ...AXIS, size: 30, space: hasShortLabels ? 44 : 70, values: TIME_MARKS },
      { ...AXIS, size: 84, incrs: TICKS[ticks], values: (_plot, marks) => marks.map((mark) => format(mark)) },
    ],
    // While the pointer is elsewhere, the legend shows the latest values.
    series: [
      { value: (plot, time, _series, point) => dateTime(1000 * (point === null ? plot.data[0].at(-1) ?? 0 : time)) },
      ...lines.map(({ name }, index): uPlot.Series => {
        const stroke = colourOf(lines, index);
        function value(plot: uPlot, hovered: number | null, series: number, point: number | null): string {
          const shown = point === null ? plot.data[series].at(-1) : hovered;
          return typeof shown === 'number' ? format(shown) : '–';
        }
        // The fills of several series would tint each other.
        const fill = lines.length === 1 ? `${stroke}1f` : undefined;
        return { label: name, stroke, value, fill, width: 2, points: { show: false, size: 5, filter: isolatedPoints } };
      }),
    ],
  };
}

/** A value between two gaps has no line, so it is drawn as a point. */
function isolatedPoints(plot: uPlot, series: number): number[] {
  const values = [...plot.data[series]];
  const has = (index: number) => typeof values[index] === 'number';
  return [...values.keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

export function Plot(props: Props) {
  const { time, lines, range } = props;
  const [box, width] = useWidth();
  const plot = useRef<uPlot | undefined>(undefined);
  const names = lines.map(({ name }) => name).join('\n');
  const isDrawn = width > 0 && time.length > 1;
  const data: uPlot.AlignedData = [time, ...lines.map(({ values }) => values)];
  useEffect(() => {
    plot.current = isDrawn ? new uPlot(optionsOf(props, width), data, box.current!) : undefined;
    return () => plot.current?.destroy();
  }, [width, names, isDrawn, range]);
  useEffect(() => plot.current?.setData(data));
  return <>{time.length < 2 && <p class="faint">The chart appears after the second sample.</p>}<div ref={box} /></>;
}

interface SparkProps {
  time?: number[];
  values?: number[];
  /** The length of the time axis in seconds. */
  range: number;
  /** The top of the scale is at least this, so that the noise of an idle value stays flat. */
  floor?: number;
  format: Format;
}

/** A small plot, labelled with the top of its scale. */
export function Spark({ time = [], values = [], range, floor = 1, format }: SparkProps) {
  if (values.length < 2) {
    return <span class="spark" />;
  }
  const top = Math.max(floor, ...values);
  const start = (time.at(-1) ?? 0) - range;
  const points = values.map((value, index) => `${(100 * (time[index] - start) / range).toFixed(2)},${(19 - 18 * value / top).toFixed(1)}`);
  return (
    <span class="spark" aria-hidden="true">
      <svg viewBox="0 0 100 20" preserveAspectRatio="none"><polyline points={points.join(' ')} /></svg>
      <small>{format(top)}</small>
    </span>
  );
}
