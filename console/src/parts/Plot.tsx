import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { useWidth } from '../hooks';

const COLOURS = ['#2f7de1', '#e08a1e', '#a259d9', '#d9534f', '#17a2b8', '#8a8f2a'];

// Grey that reads on light and on dark.
const AXIS = { stroke: '#7d8794', grid: { stroke: '#7d879426', width: 1 }, ticks: { show: false } };
const TIME_MARKS = [[86400, '{MMM} {D}'], [3600, '{WWW} {HH}:{mm}'], [60, '{HH}:{mm}'], [0, '{HH}:{mm}:{ss}']];

interface Props { time: number[]; series: [name: string, values: number[]][]; format: (value: number) => string }

export function Plot({ time, series, format }: Props) {
  const [box, width] = useWidth();
  const plot = useRef<uPlot>();
  const names = series.map(([name]) => name).join('\n');
  const isDrawn = width > 0 && time.length > 1;
  useEffect(() => {
    plot.current = !isDrawn ? undefined : new uPlot({
      width,
      height: 200,
      scales: { y: { range: (_plot, _least, most) => [0, 1.1 * most || 1] } },
      axes: [
        { ...AXIS, size: 30, space: 90, values: TIME_MARKS },
        { ...AXIS, size: 76, values: (_plot, marks) => marks.map((mark) => format(mark)) },
      ],
      series: [{ value: '{YYYY}-{MM}-{DD} {HH}:{mm}:{ss}' }, ...series.map(([label], index): uPlot.Series => {
        const stroke = label === 'active+clean' ? '#22a06b' : COLOURS[index % COLOURS.length];
        const value = (_plot: uPlot, at: number | null) => (at === null ? '' : format(at));
        return { label, stroke, value, fill: `${stroke}1f`, width: 2, points: { show: false } };
      })],
    }, undefined, box.current!);
    return () => plot.current?.destroy();
  }, [width, names, isDrawn]);
  useEffect(() => plot.current?.setData([time, ...series.map(([, values]) => values)]));
  return <>{time.length < 2 && <p class="faint">The chart appears after the second sample.</p>}<div ref={box} /></>;
}

export function Spark({ values = [] }: { values?: number[] }) {
  const most = Math.max(...values) || 1;
  const points = values.map((value, index) => `${index},${(19 - 17 * value / most).toFixed(1)}`).join(' ');
  return (
    <svg class="spark" viewBox={`0 0 ${Math.max(1, values.length - 1)} 20`} preserveAspectRatio="none" aria-hidden="true">
      <polyline points={points} />
    </svg>
  );
}
