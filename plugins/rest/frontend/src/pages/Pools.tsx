import { useState } from 'preact/hooks';
import type { ClusterState } from '../clusterState';
import { bytes, count } from '../format';
import { useLive } from '../hooks';
import { LongList } from '../parts/LongList';
import { Meter, Problem } from '../parts/Notes';
import { Plot, Spark } from '../parts/Plot';

interface Pool {
  id: number; name: string; stored: number; room: number; growth_per_day: number | null; full_at: number | null;
  type: 'replicated' | 'erasure'; size: number; pg_num: number; applications: string[]; degraded: boolean;
  complete: boolean; full: boolean; max_avail: number; quota_bytes_left: number | null; quota_objects_left: number | null;
  history: [time: number, stored: number][];
}

const HEADS = ['Name', 'Redundancy', 'PGs', 'Stored', 'Available', 'Daily growth', 'Expected full'];
const HISTORY_SECONDS = 14 * 86400;

const redundancyOf = ({ type, size }: Pool) => (type === 'erasure' ? `EC, ${size} shards` : `${size} ${size === 1 ? 'copy' : 'copies'}`);

const UNKNOWN = <span class="faint">unknown</span>;

/** Ceph reports no available space until the OSDs have reported theirs. */
const isRoomKnown = (pool: Pool) => pool.full || (pool.complete && pool.max_avail > 0);

/** A line for each quota. */
function quotasOf({ complete, quota_bytes_left: size, quota_objects_left: objects }: Pool): string[] {
  if (!complete) {
    return [];
  }
  if (size === 0 || objects === 0) {
    return ['quota reached'];
  }
  const left = [...(size === null ? [] : [bytes(size)]), ...(objects === null ? [] : [`${count(objects)} objects`])];
  return left.map((amount) => `quota: ${amount} left`);
}

/** MAX AVAIL of 'ceph df', unless the pool refuses writes. A quota is a separate limit, which Ceph does not subtract. */
function Available({ pool }: { pool: Pool }) {
  return (
    <>
      {pool.full ? <span class="badge bad">full</span> : pool.max_avail > 0 ? bytes(pool.max_avail) : UNKNOWN}
      {quotasOf(pool).map((quota) => <><br /><small class="faint" title={quota}>{quota}</small></>)}
    </>
  );
}

function Full({ pool }: { pool: Pool }) {
  if (!isRoomKnown(pool)) {
    return UNKNOWN;
  }
  if (pool.room === 0) {
    return <span class="badge bad">now</span>;
  }
  if (pool.full_at === null) {
    return <span class="faint">{pool.growth_per_day === null ? 'needs an hour of data' : 'not expected'}</span>;
  }
  const days = Math.round((pool.full_at - Date.now() / 1000) / 86400);
  const day = new Date(pool.full_at * 1000).toLocaleDateString('sv'); // Year, month, day.
  return <span class={`badge ${days <= 14 ? 'bad' : days <= 60 ? 'warn' : 'info'}`}>{day}, in {days} d</span>;
}

export function Pools(cluster: ClusterState) {
  const [pools, failure] = useLive<Pool[]>('cluster/pool_growth', 10, ['osd_map']);
  const problem = failure || cluster.problem;
  const [chosen, setChosen] = useState<number>();
  const shown = pools?.find(({ id }) => id === chosen) ?? pools?.toSorted((one, other) => other.stored - one.stored)[0];
  const amounts = (pool: Pool) => pool.history.map(([, stored]) => stored);
  const times = (pool: Pool) => pool.history.map(([time]) => time);
  return (
    <div class="stack">
      <Problem text={problem} />
      <h1>Pools</h1>
      <LongList label="Pools" class={problem ? 'card pools stale' : 'card pools'} heads={HEADS}
        items={pools ?? []} rowHeight={pools?.some((pool) => quotasOf(pool).length > 1) ? 70 : 52} row={(pool) => (
          <div class="row" role="row" key={pool.id}>
            <span role="cell">
              <button class="link" title={pool.name} onClick={() => setChosen(pool.id)}>{pool.name}</button><br />
              <small class="faint">{pool.applications.join(', ') || 'no application'}</small>
            </span>
            <span role="cell">{redundancyOf(pool)}{pool.degraded && <><br /><span class="badge warn">degraded</span></>}</span>
            <span role="cell">{pool.pg_num}</span>
            <span role="cell">
              {pool.complete ? bytes(pool.stored) : UNKNOWN}
              {isRoomKnown(pool) && <Meter share={pool.stored / (pool.stored + pool.room)} />}
            </span>
            <span role="cell"><Available pool={pool} /></span>
            <span role="cell">
              {pool.growth_per_day === null ? '–' : bytes(pool.growth_per_day)}
              <Spark time={times(pool)} values={amounts(pool)} range={HISTORY_SECONDS} format={bytes} />
            </span>
            <span role="cell"><Full pool={pool} /></span>
          </div>
        )} />
      <p class="faint">Each date assumes that only that pool grows. Pools that share OSDs fill up sooner.</p>
      {shown && (
        <section class="card">
          <h2>{shown.name}</h2>
          {shown.degraded && <p class="faint">Ceph overstates what a degraded pool stores, so the chart leaves this time out.</p>}
          <Plot time={times(shown)} lines={[{ name: 'stored', values: amounts(shown) }]} ticks="bytes" format={bytes} />
        </section>
      )}
    </div>
  );
}
