// What every page knows about the cluster: its status, and which OSDs are down.
import { createContext } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { events, get } from './api';
import type { Check, Severity } from './healthModel';
import { useRepeat } from './hooks';

const REFRESH_SECONDS = 5;
const STALE_SECONDS = 15;

/** A figure is null if it is unknown. */
export type Osd = [id: number, isUp: boolean, isIn: boolean, used: number | null, latencyMs: number | null, pgs: number | null];
export interface Host { rack: string; host: string; osds: Osd[] }

export type ProgressEvents = Record<string, { message: string; progress: number }>;

export type Rate = `${'read' | 'write'}_${'bytes_sec' | 'op_per_sec'}` | 'recovering_bytes_per_sec';

export interface Status {
  /** The seconds since the manager asked the monitors. */
  age_s: number;
  fsid: string;
  health: { status: Severity; checks: Record<string, Check> };
  quorum_names: string[];
  active_manager: string;
  monmap: { epoch: number; num_mons: number };
  mgrmap: { num_standbys: number };
  osdmap: { epoch: number; num_osds: number; num_up_osds: number; num_in_osds: number };
  fsmap: { epoch: number; by_rank: { name: string; status: string }[]; 'up:standby'?: number };
  pgmap: Partial<Record<Rate, number>> & {
    pgs_by_state: { state_name: string; count: number }[];
    num_pgs: number; num_pools: number; num_objects: number; data_bytes: number; bytes_used: number; bytes_total: number;
  };
  progress_events?: ProgressEvents;
}

/** If there is a problem, the status is the last one that was received. */
export interface ClusterState { status?: Status; problem: string }

export const ClusterContext = createContext<ClusterState>({ problem: '' });

/** It changes with a map, with the set of health checks, and when the status becomes unknown. */
export function versionOf({ status, problem }: ClusterState): string {
  return !status || problem
    ? 'unknown'
    : [status.osdmap.epoch, status.monmap.epoch, status.fsmap.epoch, status.quorum_names, Object.keys(status.health.checks).sort()].join();
}

/** The status comes from the monitors. Modules read the manager's copy of the health, which can follow seconds later. */
function refreshPages(): void {
  const refresh = () => events.dispatchEvent(new Event('changed'));
  refresh();
  events.addEventListener('health', refresh, { once: true });
}

export function useStatus(): ClusterState {
  const [status, setStatus] = useState<Status>();
  const [isStale, setStale] = useState(false);
  const askedAt = useRef(Date.now());
  const checkAge = () => setStale(Date.now() - askedAt.current > 1000 * STALE_SECONDS);
  const failure = useRepeat('status', async () => {
    const received = await get<Status>('cluster/status');
    askedAt.current = Date.now() - 1000 * received.age_s;
    setStatus(received);
    checkAge();
  }, REFRESH_SECONDS, ['osd_map', 'mon_map', 'fs_map', 'health', 'pg_summary']);
  // A request that hangs has not failed yet, and a hidden tab sends none.
  useRepeat('age', async () => checkAge(), 1);
  // When HEALTH_OK ends, a module's page must not go on showing it until its next refresh.
  const isHealthy = status?.health.status === 'HEALTH_OK' && !failure;
  useEffect(() => (isHealthy ? refreshPages : undefined), [isHealthy]);
  return { status, problem: failure || (isStale ? `No status has arrived for more than ${STALE_SECONDS} s.` : '') };
}

export const countDown = (status?: Status): number => (status ? status.osdmap.num_osds - status.osdmap.num_up_osds : 0);

/** Names such as osd.3, and the hosts on which all OSDs are down. */
export interface Down { osds: Set<string>; hosts: Set<string> }

function downIn(hosts: Host[]): Down {
  return {
    osds: new Set(hosts.flatMap(({ osds }) => osds).filter(([, isUp]) => !isUp).map(([id]) => `osd.${id}`)),
    hosts: new Set(hosts.filter(({ host, osds }) => host && osds.every(([, isUp]) => !isUp)).map(({ host }) => host)),
  };
}

export const DownContext = createContext(downIn([]));

/** The list of all OSDs is large, so it is read only while some are down. */
export function useDown(status?: Status): Down {
  const [hosts, setHosts] = useState<Host[]>([]);
  const many = countDown(status);
  useRepeat(String(many), async () => setHosts(many > 0 ? await get<Host[]>('cluster/osd_usage') : []), 30, ['osd_map']);
  return useMemo(() => downIn(many > 0 ? hosts : []), [hosts, many]);
}

/** Whether a cell names an OSD or a host that is down. A bare number or host name counts only in a column with that key. */
export function namesDown({ osds, hosts }: Down, cell: unknown, key: string): boolean {
  return osds.has(`${cell}`) || (key === 'osd' && osds.has(`osd.${cell}`)) || (key === 'host' && hosts.has(`${cell}`));
}
