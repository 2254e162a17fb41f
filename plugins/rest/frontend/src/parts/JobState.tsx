import { duration, percent } from '../format';

/** An entry of 'module job ls'. */
export interface Job {
  module: string; id: string; name: string; title: string; status: string; finished: boolean; observed: boolean;
  waiting_for: string | null; in_step: boolean; progress: number | null; remaining_s: number | null; message: string; error: string;
  started: string; updated: string; next_step: string | null;
}

const MOODS: Record<string, string | undefined> = {
  running: 'info', done: 'good', waiting: 'warn', paused: 'warn', cancelling: 'warn', blocked: 'bad', failing: 'bad', failed: 'bad',
};

/** The host reports a job as running even while its next step cannot start. */
export const stateOf = ({ status, waiting_for: cause }: Job): string => (status === 'running' && cause ? 'waiting' : status);

/** Waiting in the module's queue is normal, so it has no color. */
export const moodOf = (job: Job): string => (
  job.status === 'running' && job.waiting_for === 'a free slot' ? '' : MOODS[stateOf(job)] ?? '');

const URGENCY = ['bad', 'warn', 'info', ''];

/** The jobs that need attention come first, and the queue last. */
export const byUrgency = (one: Job, other: Job): number => URGENCY.indexOf(moodOf(one)) - URGENCY.indexOf(moodOf(other));

export const newestFirst = (one: Job, other: Job): number => other.updated.localeCompare(one.updated);

export function progressOf(job: Job): string[] {
  const done = job.progress === null ? 'no progress reported' : percent(job.progress);
  return job.remaining_s !== null && stateOf(job) === 'running' ? [done, `about ${duration(job.remaining_s)} left`] : [done];
}

export function JobBadge({ job }: { job: Job }) {
  return <span class="badge">{stateOf(job)}{job.observed && ' (observed)'}</span>;
}

/** The bar of a job that is not advancing is hatched, so that the difference is not only one of color. */
export function JobMeter({ job }: { job: Job }) {
  const { id, finished, progress } = job;
  return finished || progress === null ? null : (
    <div class={stateOf(job) === 'running' ? 'meter' : 'meter halted'} role="progressbar" aria-label={id}
      aria-valuenow={Math.floor(100 * progress)}>
      <i style={{ width: `${100 * progress}%` }} />
    </div>
  );
}
