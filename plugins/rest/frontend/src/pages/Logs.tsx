import { useContext, useMemo, useState } from 'preact/hooks';
import { dateTime } from '../format';
import { SessionContext, useLive } from '../hooks';
import { LogLines, type LogLine } from '../parts/LogLines';
import { Problem } from '../parts/Notes';

interface Entry { name: string; stamp: string; priority: string; message: string }

const CHANNELS = { cluster: 'Cluster log', audit: 'Audit log' };

function linesOf({ name, stamp, priority, message }: Entry): LogLine[] {
  const mood = /ERR/i.test(priority) ? 'bad' : /WRN|warn/i.test(priority) ? 'warn' : '';
  // Ceph writes the zone as +0000, which not every browser reads.
  const time = dateTime(stamp.replace(/([+-]\d\d)(\d\d)$/, '$1:$2'));
  return `${time} ${priority} ${name}: ${message}`.split('\n').map((text) => ({ text, mood }));
}

function Channel({ channel, filter }: { channel: keyof typeof CHANNELS; filter: string }) {
  const [entries, problem] = useLive<Entry[]>(`cluster/log?channel=${channel}`, 5, ['health', 'osd_map']);
  const all = useMemo(() => (entries ?? []).flatMap(linesOf), [entries]);
  const lines = useMemo(() => all.filter(({ text }) => text.toLowerCase().includes(filter)), [all, filter]);
  return (
    <>
      <Problem text={problem} />
      <section class="card">
        {entries && filter && <p class="faint">The filter covers only the last {entries.length} entries.</p>}
        {entries && lines.length === 0 && <p class="faint">No matching entries.</p>}
        <LogLines label={CHANNELS[channel]} lines={lines} isTall />
      </section>
    </>
  );
}

export function Logs() {
  const [channel, setChannel] = useState<keyof typeof CHANNELS>('cluster');
  const [filter, setFilter] = useState('');
  const { read_only: isReadOnly } = useContext(SessionContext);
  return (
    <div class="stack">
      <div class="bar">
        <h1>Logs</h1>
        {(['cluster', 'audit'] as const).map((name) => (
          <button aria-pressed={name === channel} onClick={() => setChannel(name)}>{CHANNELS[name]}</button>
        ))}
        <input type="search" aria-label="Filter" placeholder="Text to find" onInput={(event) => setFilter(event.currentTarget.value)} />
      </div>
      {isReadOnly
        ? <p class="faint">The logs require a full API key.</p>
        : <Channel key={channel} channel={channel} filter={filter.trim().toLowerCase()} />}
    </div>
  );
}
