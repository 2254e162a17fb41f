import { useState } from 'preact/hooks';
import { bytes } from '../format';
import { useLive } from '../hooks';
import { LongList } from '../parts/LongList';
import { Meter, Problem } from '../parts/Notes';
import { Plot, Spark } from '../parts/Plot';

interface Pool {
  id: number; name: string; stored: number; room: number; growth_per_day: number | null; full_at: number | null;
  history: [time: number, stored: number][];
}

function Full({ pool }: { pool: Pool }) {
  if (pool.room === 0) {
    return <span class="badge bad">full</span>;
  }
  if (pool.full_at === null) {
    return <span class="faint">{pool.growth_per_day === null ? 'needs an hour of data' : 'not expected'}</span>;
  }
  const days = Math.round((pool.full_at - pool.history.at(-1)![0]) / 86400);
  const day = new Date(pool.full_at * 1000).toLocaleDateString('sv'); // Year, month, day.
  return <span class={`badge ${days <= 14 ? 'bad' : days <= 60 ? 'warn' : 'info'}`}>{day}, in {days} d</span>;
}

export function Pools() {
  const [pools, problem] = useLive<Pool[]>('cluster/pool_growth', 10, ['osd_map']);
  const [chosen, setChosen] = useState<number>();
  const shown = pools?.find(({ id }) => id === chosen) ?? pools?.toSorted((one, other) => other.stored - one.stored)[0];
  const amounts = (pool: Pool) => pool.history.map(([, stored]) => stored);
  return (
    <div class="stack">
      <Problem text={problem} />
      <h1>Pools</h1>
      <LongList label="Pools" class="card pools" heads={['Name', 'Stored', 'Available', 'Daily growth', 'Expected full']}
        items={pools ?? []} rowHeight={52} row={(pool) => (
          <div class="row" role="row" key={pool.id}>
            <span role="cell"><button class="link" onClick={() => setChosen(pool.id)}>{pool.name}</button></span>
            <span role="cell">{bytes(pool.stored)}<Meter share={pool.stored / (pool.stored + pool.room)} /></span>
            <span role="cell">{bytes(pool.room)}</span>
            <span role="cell">{pool.growth_per_day === null ? '–' : bytes(pool.growth_per_day)}<Spark values={amounts(pool)} /></span>
            <span role="cell"><Full pool={pool} /></span>
          </div>
        )} />
      <p class="faint">Each date assumes that only that pool grows. Pools that share OSDs fill up sooner.</p>
      {shown && (
        <section class="card">
          <h2>{shown.name}</h2>
          <Plot time={shown.history.map(([time]) => time)} series={[['stored', amounts(shown)]]} format={bytes} />
        </section>
      )}
    </div>
  );
}
