import { useContext, useMemo, useState } from 'preact/hooks';
import type { ClusterState, Host, Osd } from '../clusterState';
import { count, percent } from '../format';
import { useLive, useWidth } from '../hooks';
import { RatiosContext, type FullRatios } from '../limits';
import { LongList } from '../parts/LongList';
import { NEARFULL_MARGIN, Problem } from '../parts/Notes';

interface Line { title: string; osds?: Osd[] }

const CELL = 48;
const LABEL = 130;
const BY_NAME = new Intl.Collator('en', { numeric: true }).compare;

type Band = [colour: string, legend: string, contains: (osd: Osd) => boolean];

function usageBands(nearfull?: number | null): Band[] {
  if (!nearfull) {
    return [['', 'the nearfull ratio is unknown', () => true]];
  }
  const from = (colour: string, share: number, name = ''): Band => [colour, `≥ ${percent(share)}${name}`, (osd) => osd[3]! >= share];
  const high = Math.max(0, nearfull - NEARFULL_MARGIN);
  const middle = high > 0.5 ? [from('info', 0.5)] : [];
  const low: Band = ['good', `< ${percent(Math.min(0.5, high))}`, () => true];
  return [['', 'unknown', (osd) => osd[3] === null], from('bad', nearfull, ' (nearfull)'), from('warn', high), ...middle, low];
}

/** The bands of each view. An OSD has the colour of the first band that contains it. */
const viewsOf = ({ nearfull }: FullRatios): Record<string, Band[]> => ({
  State: [['warn', 'out', (osd) => !osd[2]], ['good', 'up and in', () => true]],
  Usage: usageBands(nearfull),
  Latency: [
    ['bad', '≥ 200 ms', (osd) => osd[4]! >= 200], ['warn', '≥ 50 ms', (osd) => osd[4]! >= 50],
    ['info', '≥ 10 ms', (osd) => osd[4]! >= 10], ['', 'unknown', (osd) => osd[4] === null], ['good', '< 10 ms', () => true],
  ],
});

const stateOf = ([, isUp, isIn]: Osd) => `${isUp ? 'up' : 'down'}, ${isIn ? 'in' : 'out'}`;
const loadOf = ([, , , used, latency, pgs]: Osd) => [
  used === null ? 'usage unknown' : `${percent(used)} used`,
  latency === null ? 'latency unknown' : `${count(latency)} ms`,
  pgs === null ? 'PGs unknown' : `${pgs} ${pgs === 1 ? 'PG' : 'PGs'}`,
].join(', ');
const describe = (osd: Osd) => `osd.${osd[0]}: ${stateOf(osd)}, ${loadOf(osd)}`;

/** By rack and host. Those with an OSD that is down come first. */
function problemsFirst(hosts: Host[]): Host[] {
  const affected = new Set(hosts.filter(({ osds }) => osds.some(([, isUp]) => !isUp)));
  const racks = new Set([...affected].map(({ rack }) => rack));
  const byRack = ({ rack: one }: Host, { rack: other }: Host) => Number(racks.has(other)) - Number(racks.has(one)) || BY_NAME(one, other);
  const byHost = (one: Host, other: Host) => Number(affected.has(other)) - Number(affected.has(one)) || BY_NAME(one.host, other.host);
  return hosts.toSorted((one, other) => byRack(one, other) || byHost(one, other));
}

/** A number names one OSD, although it is also part of other numbers and of the names of hosts. */
function matching({ rack, host, osds }: Host, filter: string): Osd[] {
  const [, id] = /^(?:osd\.)?(0|[1-9]\d*)$/.exec(filter) ?? [];
  if (id) {
    return osds.filter((osd) => osd[0] === Number(id));
  }
  return `${rack} ${host}`.toLowerCase().includes(filter) ? osds : osds.filter((osd) => `osd.${osd[0]} ${stateOf(osd)}`.includes(filter));
}

function linesOf(hosts: Host[], filter: string, perLine: number): Line[] {
  const lines: Line[] = [];
  let lastRack = '';
  for (const { rack, host, osds } of problemsFirst(hosts)) {
    const found = matching({ rack, host, osds }, filter);
    if (found.length > 0 && rack !== lastRack) {
      lines.push({ title: (lastRack = rack) });
    }
    for (let at = 0; at < found.length; at += perLine) {
      lines.push({ title: at > 0 ? '' : host || 'no host', osds: found.slice(at, at + perLine) });
    }
  }
  return lines;
}

export function Osds(cluster: ClusterState) {
  const [hosts, failure] = useLive<Host[]>('cluster/osd_usage', 5, ['osd_map']);
  const problem = failure || cluster.problem;
  const views = viewsOf(useContext(RatiosContext));
  const [view, setView] = useState('State');
  const [filter, setFilter] = useState('');
  const [chosen, setChosen] = useState<number>();
  const [box, width] = useWidth();
  const perLine = Math.max(1, Math.floor((width - LABEL) / CELL));
  const lines = useMemo(() => linesOf(hosts ?? [], filter.trim().toLowerCase(), perLine), [hosts, filter, perLine]);
  const shown = useMemo(() => hosts?.flatMap((host) => host.osds).find(([id]) => id === chosen), [hosts, chosen]);
  const cell = (osd: Osd) => (
    <button class={`osd ${osd[1] ? views[view].find((band) => band[2](osd))![0] : 'down'}`} title={describe(osd)}
      onFocus={() => setChosen(osd[0])} onClick={() => setChosen(osd[0])}>{osd[0]}</button>
  );
  return (
    <div class="stack">
      <Problem text={problem} />
      <div class="bar">
        <h1>OSDs</h1>
        {Object.keys(views).map((name) => <button aria-pressed={name === view} onClick={() => setView(name)}>{name}</button>)}
        <input type="search" aria-label="Filter" placeholder="Host, OSD or state" onInput={(e) => setFilter(e.currentTarget.value)} />
      </div>
      <div class="bar">
        <span class="badge down">down</span>
        {views[view].map(([colour, name]) => <span class={`badge ${colour}`}>{name}</span>)}
        <span role="status">{shown && describe(shown)}</span>
      </div>
      <div class={problem ? 'card stale' : 'card'} ref={box}>
        {lines.length === 0 && <p class="faint">{hosts ? 'No matching OSDs.' : 'Loading…'}</p>}
        <LongList label="OSDs by rack and host" items={lines} rowHeight={36} row={({ title, osds }, index) => (
          osds
            ? <div key={index} class="host"><span title={title}>{title}</span>{osds.map(cell)}</div>
            : <h2 key={index} class="minor">{title}</h2>
        )} />
      </div>
    </div>
  );
}
