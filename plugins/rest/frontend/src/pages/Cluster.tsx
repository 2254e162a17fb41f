import type { ComponentChildren } from 'preact';
import { useContext } from 'preact/hooks';
import type { History } from '../api';
import type { ClusterState, Rate, Status } from '../clusterState';
import { bytes, count, percent } from '../format';
import { moodOfPgState } from '../healthModel';
import { PagesContext } from '../hooks';
import { Meter, Problem } from '../parts/Notes';
import { Plot } from '../parts/Plot';
import { TimeRange, useHistory } from '../parts/TimeRange';
import { ClusterJobs } from './ClusterJobs';
import { DiagnosedChecks } from './Diagnosis';
import { HealthChecks } from './HealthChecks';

const THROUGHPUT: [Rate, string][] = [['read_bytes_sec', 'read'], ['write_bytes_sec', 'write'], ['recovering_bytes_per_sec', 'recovery']];

function Tile({ title, figure, isShort, children }: { title: string; figure: string; isShort?: boolean; children: ComponentChildren }) {
  return (
    <section class="card tile">
      <h2 class="minor">{title}</h2><b class={isShort ? 'warn' : ''}>{figure}</b><div class="faint">{children}</div>
    </section>
  );
}

function Tiles({ status }: { status: Status }) {
  const { pgmap: data, osdmap: osds, fsmap, quorum_names: quorum, monmap } = status;
  const used = data.bytes_used / data.bytes_total;
  return (
    <div class="tiles">
      <Tile title="OSDs" figure={`${count(osds.num_up_osds)} of ${count(osds.num_osds)} up`} isShort={osds.num_up_osds < osds.num_osds}>
        {count(osds.num_in_osds)} in
      </Tile>
      <Tile title="Monitors" figure={`${quorum.length} of ${monmap.num_mons}`} isShort={quorum.length < monmap.num_mons}>
        quorum {quorum.join(', ')}
      </Tile>
      <Tile title="Manager" figure={`mgr.${status.active_manager}`}>{status.mgrmap.num_standbys} standby</Tile>
      <Tile title="Metadata servers" figure={`${fsmap.by_rank.filter((mds) => mds.status === 'up:active').length} active`}>
        {count(fsmap['up:standby'])} standby
      </Tile>
      {data.bytes_total > 0
        ? <Tile title="Raw space used" figure={percent(used)}>
          <Meter share={used} />{bytes(data.bytes_used)} of {bytes(data.bytes_total)}
        </Tile>
        : <Tile title="Raw space used" figure="unknown">no OSD has reported its capacity</Tile>}
      <Tile title="Data" figure={bytes(data.data_bytes)}>{count(data.num_objects)} objects in {data.num_pools} pools</Tile>
      <Tile title="Reads" figure={`${bytes(data.read_bytes_sec)}/s`}>{count(data.read_op_per_sec)} op/s</Tile>
      <Tile title="Writes" figure={`${bytes(data.write_bytes_sec)}/s`}>
        {count(data.write_op_per_sec)} op/s{data.recovering_bytes_per_sec ? `; recovery ${bytes(data.recovering_bytes_per_sec)}/s` : ''}
      </Tile>
    </div>
  );
}

function Throughput() {
  const [history, range] = useHistory<History>('cluster/io_history');
  const lines = THROUGHPUT.map(([rate, name]) => ({ name, values: history?.series[rate] ?? [] }));
  return (
    <section class="card" aria-label="Throughput">
      <h2>Throughput</h2>
      {history && <Plot time={history.time} lines={lines} range={range} ticks="bytes" format={(rate) => `${bytes(rate)}/s`} />}
    </section>
  );
}

function PlacementGroups({ pgmap }: Pick<Status, 'pgmap'>) {
  const [history, range] = useHistory<History>('cluster/pg_history');
  const lines = Object.entries(history?.series ?? {}).map(([name, values = []]) => ({ name, values, mood: moodOfPgState(name) }));
  return (
    <section class="card">
      <div class="bar">
        <h2>{count(pgmap.num_pgs)} placement groups</h2>
        {pgmap.pgs_by_state.map(({ state_name: state, count: many }) => (
          <span class={`badge ${moodOfPgState(state)}`}>{count(many)} {state}</span>
        ))}
      </div>
      {history && <Plot time={history.time} lines={lines} range={range} ticks="whole" format={count} />}
    </section>
  );
}

export function Cluster({ status, problem }: ClusterState) {
  const hasDiagnose = Object.hasOwn(useContext(PagesContext), 'diagnose');
  return (
    <>
      <Problem text={problem} />
      {status && (
        <div class={problem ? 'stack stale' : 'stack'}>
          <div class="bar">
            <h1>Cluster</h1>
            <span class="faint grow"><span class="wide">{status.fsid}</span></span>
            <TimeRange />
          </div>
          <div class="plots">
            <div class="stack optional">
              {hasDiagnose
                ? <DiagnosedChecks checks={status.health.checks} />
                : <HealthChecks checks={status.health.checks} isCompact={false} />}
              <ClusterJobs events={status.progress_events ?? {}} />
            </div>
            <div class="stack figures">
              <Tiles status={status} />
              <div class="plots"><PlacementGroups pgmap={status.pgmap} /><Throughput /></div>
            </div>
          </div>
        </div>
      )}
    </>
  );
}
