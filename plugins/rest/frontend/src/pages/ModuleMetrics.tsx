import { bytes, count, duration, number, percent, type Format } from '../format';
import { Problem } from '../parts/Notes';
import { Plot, type Line, type Ticks } from '../parts/Plot';
import { TimeRange, useHistory } from '../parts/TimeRange';

type Samples = (number | null)[];

interface Metric {
  name: string; type: 'counter' | 'gauge' | 'histogram'; help: string; unit: string; series_count: number; time: number[];
  /** Of a histogram, the sums. */
  series: Record<string, Samples>;
  counts?: Record<string, Samples>;
}

const FORMATS: Record<string, Format | undefined> = { bytes, seconds: duration, ratio: percent };
const TICKS: Record<string, Ticks | undefined> = { bytes: 'bytes', seconds: 'duration' };

// The last sample is the current value, which may follow the one before it too closely for a steady rate.
const SHORTEST_INTERVAL = 5;

/** For each sample, how much a total has risen and in how many seconds. */
function increases({ time, series, series_count: all }: Metric, totals: Samples): ([amount: number, seconds: number] | null)[] {
  // If every series is recorded, one that is missing from a sample did not exist yet.
  const missing = all > Object.keys(series).length ? null : 0;
  return totals.map((total, index) => {
    const from = index > 1 && time[index] - time[index - 1] < SHORTEST_INTERVAL ? index - 2 : index - 1;
    const before = from < 0 ? null : totals[from] ?? missing;
    const now = total ?? missing;
    // A total that falls has started again from zero, with a new run of the module.
    return before === null || now === null ? null : [now < before ? now : now - before, time[index] - time[from]];
  });
}

function valuesOf(metric: Metric, name: string): Samples {
  const samples = metric.series[name];
  if (metric.type === 'gauge') {
    return samples;
  }
  const risen = increases(metric, samples);
  if (metric.type === 'counter') {
    return risen.map((rise) => rise && rise[0] / rise[1]);
  }
  return increases(metric, metric.counts![name]).map((observed, index) => (observed?.[0] ? (risen[index]?.[0] ?? 0) / observed[0] : null));
}

function summaryOf(metric: Metric, format: Format): string {
  const shown = Object.keys(metric.series).length;
  const total = Object.values(metric.counts ?? metric.series).reduce((sum, samples) => sum + (samples.at(-1) ?? 0), 0);
  const kind = { gauge: 'Current value', counter: 'Rate per second', histogram: 'Mean of the observations' }[metric.type];
  if (shown < metric.series_count) {
    return `${kind}; the ${shown} largest of ${count(metric.series_count)} series`;
  }
  return metric.type === 'gauge' ? kind : `${kind}; ${(metric.counts ? count : format)(total)} in total since the module started`;
}

function MetricPlot({ metric, range, offersRange }: { metric: Metric; range: number; offersRange?: boolean }) {
  const format = FORMATS[metric.unit] ?? number;
  const lines = Object.keys(metric.series).map((name): Line => ({ name: name || metric.name, values: valuesOf(metric, name) }));
  return (
    <section class="card" aria-label={`Metric ${metric.name}`}>
      <div class="bar apart">
        <h2>{metric.help || metric.name} <small class="faint">{metric.name}</small></h2>
        {offersRange && <TimeRange />}
      </div>
      {lines.length === 0 ? <p class="faint">The module has reported no value yet.</p> : (
        <>
          <small class="faint">{summaryOf(metric, format)}</small>
          <Plot time={metric.time} lines={lines} range={range} ticks={TICKS[metric.unit]}
            format={metric.type === 'counter' ? (rate) => `${format(rate)}/s` : format} />
        </>
      )}
    </section>
  );
}

export function ModuleMetrics({ module }: { module: string }) {
  const [metrics = [], range] = useHistory<Metric[]>(`module/${module}/metric`, 5);
  return metrics.length === 0 ? null : (
    <div class="plots">{metrics.map((metric) => <MetricPlot key={metric.name} metric={metric} range={range} />)}</div>
  );
}

export function NamedMetric({ module, name, title }: { module: string; name: string; title: string }) {
  const [metrics, range, problem] = useHistory<Metric[]>(`module/${module}/metric`, 5);
  const metric = metrics?.find((one) => one.name === name);
  return metric && !problem ? <MetricPlot metric={{ ...metric, help: title || metric.help }} range={range} offersRange /> : (
    <section class="card">
      <h2>{title || name}</h2>
      <Problem text={problem} />
      {!problem && <p class="faint">{metrics ? `The module reports no metric named '${name}'.` : 'Loading…'}</p>}
    </section>
  );
}
