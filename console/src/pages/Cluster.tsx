import type { ComponentChildren } from 'preact';
import type { History } from '../api';
import { bytes, count, percent } from '../format';
import { useLive } from '../hooks';
import { Meter, Problem, ShellLine } from '../parts/Notes';
import { Plot } from '../parts/Plot';

type Severity = 'HEALTH_OK' | 'HEALTH_WARN' | 'HEALTH_ERR';
type Rate = `${'read' | 'write'}_${'bytes_sec' | 'op_per_sec'}` | 'recovering_bytes_per_sec';

interface Check {
  severity: Severity; summary: { message: string }; detail?: { message: string }[]; muted?: boolean; explanation: string; command: string;
}

interface Status {
  fsid: string;
  health: { status: Severity; checks: Record<string, Check> };
  quorum_names: string[];
  active_manager: string;
  monmap: { num_mons: number };
  mgrmap: { num_standbys: number };
  osdmap: { num_osds: number; num_up_osds: number; num_in_osds: number };
  fsmap: { by_rank: { name: string; status: string }[]; 'up:standby'?: number };
  pgmap: Partial<Record<Rate, number>> & {
    pgs_by_state: { state_name: string; count: number }[];
    num_pgs: number; num_pools: number; num_objects: number; data_bytes: number; bytes_used: number; bytes_total: number;
  };
  progress_events?: Record<string, { message: string; progress: number }>;
}

const MOODS = { HEALTH_OK: 'good', HEALTH_WARN: 'warn', HEALTH_ERR: 'bad' };
const SHOWN_DETAILS = 50;

function Tile({ title, figure, isShort, children }: { title: string; figure: string; isShort?: boolean; children: ComponentChildren }) {
  return (
    <section class="card tile"><h3>{title}</h3><b class={isShort ? 'warn' : ''}>{figure}</b><div class="faint">{children}</div></section>
  );
}

function HealthCheck({ code, check }: { code: string; check: Check }) {
  const [first, ...more] = (check.detail ?? []).map((line) => line.message);
  return (
    <section class={`card check ${MOODS[check.severity]}`}>
      <h2>{check.summary.message} <small class="faint">{code}{check.muted && ', muted'}</small></h2>
      {more.length === 0 ? first && <p>{first}</p> : (
        <details><summary>{first}, and {more.length} more</summary><pre>{more.slice(0, SHOWN_DETAILS).join('\n')}</pre></details>
      )}
      <p class="faint">{check.explanation}</p>
      <ShellLine line={check.command} />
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
      <Tile title="Raw space used" figure={percent(used)}><Meter share={used} />{bytes(data.bytes_used)} of {bytes(data.bytes_total)}</Tile>
      <Tile title="Data" figure={bytes(data.data_bytes)}>{count(data.num_objects)} objects in {data.num_pools} pools</Tile>
      <Tile title="Reads" figure={`${bytes(data.read_bytes_sec)}/s`}>{count(data.read_op_per_sec)} op/s</Tile>
      <Tile title="Writes" figure={`${bytes(data.write_bytes_sec)}/s`}>
        {count(data.write_op_per_sec)} op/s{data.recovering_bytes_per_sec ? `; recovery ${bytes(data.recovering_bytes_per_sec)}/s` : ''}
      </Tile>
    </div>
  );
}

export function Cluster() {
  const [status, problem] = useLive<Status>('cluster/status', 5, ['osd_map', 'mon_map', 'fs_map', 'health', 'pg_summary']);
  const [groups] = useLive<History>('cluster/pg_history', 10);
  return (
    <>
      <Problem text={problem} />
      {status && (
        <div class={problem ? 'stack stale' : 'stack'}>
          <div class="bar">
            <h1>Cluster</h1>
            {problem
              ? <span role="status" class="badge bad">status unknown</span>
              : <span role="status" class={`badge ${MOODS[status.health.status]}`}>{status.health.status}</span>}
            <span class="faint">{status.fsid}</span>
          </div>
          <Tiles status={status} />
          {Object.entries(status.health.checks).map(([code, check]) => <HealthCheck key={code} code={code} check={check} />)}
          {Object.values(status.progress_events ?? {}).map(({ message, progress }) => (
            <label class="card">{message.split('\n')[0]}<progress value={progress} /></label>
          ))}
          <section class="card" key="groups">
            <div class="bar">
              <h2>{count(status.pgmap.num_pgs)} placement groups</h2>
              {status.pgmap.pgs_by_state.map(({ state_name: state, count: many }) => (
                <span class={`badge ${state.includes('clean') ? 'good' : state.includes('active') ? 'warn' : 'bad'}`}>
                  {count(many)} {state}
                </span>
              ))}
            </div>
            {groups && <Plot time={groups.time} series={Object.entries(groups.series) as [string, number[]][]} format={count} />}
          </section>
        </div>
      )}
    </>
  );
}
