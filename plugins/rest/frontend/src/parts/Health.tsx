import { useContext } from 'preact/hooks';
import { countDown, DownContext, namesDown, type ClusterState } from '../clusterState';
import { count } from '../format';
import { MOODS, sortedChecks } from '../healthModel';

const HAVE_BADGES = ['OSD_DOWN', 'OSD_HOST_DOWN'];

/** The cluster's health in one line, for the header. */
export function Health({ status, problem }: ClusterState) {
  const hosts = [...useContext(DownContext).hosts];
  const current = problem ? undefined : status;
  const osds = countDown(current);
  const checks = sortedChecks(current?.health.checks ?? {}).filter(([code, check]) => !check.muted && !HAVE_BADGES.includes(code));
  const summary = problem || checks.map(([, check]) => check.summary.message).join(' · ');
  return (
    <section class="health" aria-label="Cluster health">
      <a href="#cluster" aria-live="polite" class={`badge ${current ? MOODS[current.health.status] : problem && 'bad'}`}>
        {current?.health.status ?? 'Health unknown'}
      </a>
      {osds > 0 && <a href="#osds" class="badge down">{count(osds)} {osds === 1 ? 'OSD' : 'OSDs'} down</a>}
      {osds > 0 && hosts.length > 0 && (
        <a href="#osds" class="badge down wide">{hosts.length === 1 ? hosts[0] : `${hosts.length} hosts`} down</a>
      )}
      <span class="faint wide" title={summary}>{summary}</span>
    </section>
  );
}

export function DownMark({ cell, columnKey }: { cell: unknown; columnKey: string }) {
  return namesDown(useContext(DownContext), cell, columnKey) ? <> <span class="badge down">down</span></> : null;
}
