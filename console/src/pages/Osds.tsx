import { useMemo, useState } from 'preact/hooks';
import { count, percent } from '../format';
import { useLive, useWidth } from '../hooks';
import { LongList } from '../parts/LongList';
import { Problem } from '../parts/Notes';

type Osd = [id: number, isUp: boolean, isIn: boolean, used: number, latencyMs: number, groups: number];
interface Host { rack: string; host: string; osds: Osd[] }
interface Line { title: string; osds?: Osd[] }

const CELL = 48;
const LABEL = 130;
const BY_NAME = new Intl.Collator('en', { numeric: true }).compare;

/** For each view its steps: the colour, its name in the legend, and whom it is for. The first that fits counts. */
const VIEWS: Record<string, [string, string, (osd: Osd) => boolean][]> = {
  State: [['warn', 'out', (osd) => !osd[2]], ['good', 'up and in', () => true]],
  Usage: [
    ['bad', '≥ 85 %', (osd) => osd[3] >= 0.85], ['warn', '≥ 75 %', (osd) => osd[3] >= 0.75],
    ['info', '≥ 50 %', (osd) => osd[3] >= 0.5], ['good', '< 50 %', () => true],
  ],
  Latency: [
    ['bad', '≥ 200 ms', (osd) => osd[4] >= 200], ['warn', '≥ 50 ms', (osd) => osd[4] >= 50],
    ['info', '≥ 10 ms', (osd) => osd[4] >= 10], ['good', '< 10 ms', () => true],
  ],
};

const stateOf = ([, isUp, isIn]: Osd) => `${isUp ? 'up' : 'down'}, ${isIn ? 'in' : 'out'}`;
const describe = (osd: Osd) => `osd.${osd[0]}: ${stateOf(osd)}, ${percent(osd[3])} used, ${count(osd[4])} ms, ${osd[5]} PGs`;

function linesOf(hosts: Host[], filter: string, perLine: number): Line[] {
  const lines: Line[] = [];
  let lastRack = '';
  for (const { rack, host, osds } of hosts.toSorted((one, other) => BY_NAME(one.rack, other.rack) || BY_NAME(one.host, other.host))) {
    const found = `${rack} ${host}`.toLowerCase().includes(filter)
      ? osds
      : osds.filter((osd) => `osd.${osd[0]} ${stateOf(osd)}`.includes(filter));
    if (found.length > 0 && rack !== lastRack) {
      lines.push({ title: (lastRack = rack) });
    }
    for (let at = 0; at < found.length; at += perLine) {
      lines.push({ title: at > 0 ? '' : host || 'no host', osds: found.slice(at, at + perLine) });
    }
  }
  return lines;
}

export function Osds() {
  const [hosts, problem] = useLive<Host[]>('cluster/osd_usage', 5, ['osd_map']);
  const [view, setView] = useState('State');
  const [filter, setFilter] = useState('');
  const [chosen, setChosen] = useState<number>();
  const [box, width] = useWidth();
  const perLine = Math.max(1, Math.floor((width - LABEL) / CELL));
  const lines = useMemo(() => linesOf(hosts ?? [], filter.trim().toLowerCase(), perLine), [hosts, filter, perLine]);
  const shown = useMemo(() => hosts?.flatMap((host) => host.osds).find(([id]) => id === chosen), [hosts, chosen]);
  const cell = (osd: Osd) => (
    <button class={`osd ${osd[1] ? VIEWS[view].find((step) => step[2](osd))![0] : 'down'}`} title={describe(osd)}
      onFocus={() => setChosen(osd[0])} onClick={() => setChosen(osd[0])}>{osd[0]}</button>
  );
  return (
    <div class="stack">
      <Problem text={problem} />
      <div class="bar">
        <h1>OSDs</h1>
        {Object.keys(VIEWS).map((name) => <button aria-pressed={name === view} onClick={() => setView(name)}>{name}</button>)}
        <input type="search" aria-label="Filter" placeholder="Host, OSD or state" onInput={(e) => setFilter(e.currentTarget.value)} />
      </div>
      <div class="bar">
        <span class="badge down">down</span>
        {VIEWS[view].map(([colour, name]) => <span class={`badge ${colour}`}>{name}</span>)}
        <span role="status">{shown && describe(shown)}</span>
      </div>
      <div class="card" ref={box}>
        {lines.length === 0 && <p class="faint">{hosts ? 'No matching OSDs.' : 'Loading…'}</p>}
        <LongList label="OSDs by rack and host" items={lines} rowHeight={36} row={({ title, osds }, index) => (
          osds ? <div key={index} class="host"><span title={title}>{title}</span>{osds.map(cell)}</div> : <h3 key={index}>{title}</h3>
        )} />
      </div>
    </div>
  );
}
