import { useEffect, useState } from 'preact/hooks';
import type { History } from '../api';
import { bytes, count, type Format } from '../format';
import { useLive } from '../hooks';
import { LongList } from '../parts/LongList';
import { Problem } from '../parts/Notes';
import { Spark } from '../parts/Plot';
import { TimeRange, useHistory } from '../parts/TimeRange';
import type { ModuleStatus } from '../replies';

type Figure = 'cpu_percent' | 'rss_bytes' | 'calls_per_s' | 'latency_p99_ms' | 'restarts';

const orUnknown = (format: Format) => (value?: number) => (value === undefined ? 'unknown' : format(value));

/** Each with its title, its format and the smallest top of its plot's scale. */
export const FIGURES: [Figure, string, (value?: number) => string, number][] = [
  ['cpu_percent', 'CPU', orUnknown((value) => `${count(value)} %`), 25],
  ['rss_bytes', 'Memory', orUnknown(bytes), 256 * 1024 ** 2],
  ['calls_per_s', 'Calls per second', orUnknown(count), 5],
  ['latency_p99_ms', 'p99 latency', orUnknown((value) => `${count(value)} ms`), 100],
  ['restarts', 'Restarts', orUnknown(count), 5],
];

const rankOf = ({ state, condition }: ModuleStatus) => (state === 'failed' ? 0 : { running: 2, disabled: 3 }[condition] ?? 1);

/** Being disabled is no problem, unless the module would not load. */
export const problemOf = (module: ModuleStatus) => (module.condition === 'disabled' && !module.reason ? '' : module.explanation);

const stateOf = ({ state, condition }: ModuleStatus) => (condition === 'outdated' ? condition : state);

export function State({ module }: { module: ModuleStatus }) {
  const state = stateOf(module);
  return (
    <>
      <span class={`badge ${{ running: 'good', failed: 'bad', disabled: '' }[state] ?? 'warn'}`}>{state}</span>
      {module.mode === 'observe' && <> <span class="badge info">observe</span></>}
    </>
  );
}

/** The list has no rates; they are of the last ten seconds. */
export const valueOf = (module: ModuleStatus, figure: Figure, history?: History) => (
  figure === 'calls_per_s' ? history?.series[figure]?.at(-1) : module[figure]);

function Figures({ module, history, range = 1 }: { module: ModuleStatus; history?: History; range?: number }) {
  return <>{FIGURES.map(([figure, , format, floor]) => (
    <span role="cell">
      {format(valueOf(module, figure, history))}
      <Spark time={history?.time} values={history?.series[figure]} range={range} floor={floor} format={format} />
    </span>
  ))}</>;
}

function FiguresWithPlots({ module }: { module: ModuleStatus }) {
  const [history, range] = useHistory<History>(`module/${module.name}/history`);
  return <Figures module={module} history={history} range={range} />;
}

function Row({ module }: { module: ModuleStatus }) {
  // A row that is only scrolled past asks for nothing.
  const [stays, setStays] = useState(false);
  useEffect(() => {
    const timer = setTimeout(setStays, 200, true);
    return () => clearTimeout(timer);
  }, []);
  const problem = problemOf(module);
  return (
    <div class="row" role="row">
      <span role="cell">
        <a href={`#modules/${module.name}`}>{module.name}</a><br />
        <small class="faint" title={module.source_note}>
          {module.language} {module.version}{module.source === 'package' && ', package'}
        </small>
      </span>
      <span role="cell"><State module={module} /></span>
      {problem && <span role="cell" class="reason" title={problem}>{problem}</span>}
      {!problem && module.state !== 'disabled' && (stays ? <FiguresWithPlots module={module} /> : <Figures module={module} />)}
    </div>
  );
}

export function Modules() {
  const [modules = [], problem] = useLive<ModuleStatus[]>('module', 2);
  const [filter, setFilter] = useState('');
  const wanted = filter.trim().toLowerCase();
  const found = modules.filter((one) => `${one.name} ${stateOf(one)} ${one.mode} ${one.language}`.includes(wanted))
    .sort((one, other) => rankOf(one) - rankOf(other));
  return (
    <div class="stack">
      <Problem text={problem} />
      <div class="bar">
        <h1>Modules</h1>
        <input type="search" aria-label="Filter" placeholder="Name, state or language" onInput={(e) => setFilter(e.currentTarget.value)} />
        <TimeRange />
      </div>
      <LongList label="Modules" class="card modules" heads={['Name', 'State', ...FIGURES.map(([, title]) => title)]} items={found}
        rowHeight={56} row={(module) => <Row key={module.name} module={module} />} />
    </div>
  );
}
