import { useContext } from 'preact/hooks';
import { dateTime, duration, percent } from '../format';
import { SessionContext, useLive } from '../hooks';
import { useChange, type Ask } from '../parts/Confirm';
import { Problem } from '../parts/Notes';

interface Job {
  module: string; id: string; title: string; status: string; finished: boolean; observed: boolean; waiting_for: string | null;
  progress: number | null; remaining_s: number | null; message: string; error: string; started: string; updated: string;
}

const RECENT_JOBS = 2;
const MOODS: Record<string, string> = { running: 'info', done: 'good', paused: 'warn', cancelling: 'warn', blocked: 'bad', failing: 'bad' };

function Row({ job, onChange }: { job: Job; onChange: Ask }) {
  const { read_only: isReadOnly } = useContext(SessionContext);
  const { module, id, status, finished, progress, remaining_s: remaining } = job;
  const actions = finished || status === 'cancelling' ? [] : [status === 'paused' ? 'Resume' : 'Pause', 'Cancel'];
  const facts = finished ? [`ended ${dateTime(job.updated)}`] : [
    progress === null ? 'no progress reported' : percent(progress),
    remaining !== null && `about ${duration(remaining)} left`,
    job.waiting_for && `waiting for ${job.waiting_for}`,
    `started ${dateTime(job.started)}`,
  ];
  return (
    <div class={`entry ${MOODS[status] ?? ''}`} role="listitem">
      <div class="bar">
        <p class="grow">
          <b>{job.title || id}</b> <span class="badge">{status}{job.observed && ' (observed)'}</span> <small class="faint">{id}</small>
        </p>
        {actions.map((action) => (
          <button disabled={isReadOnly} aria-label={`${action} ${id}`}
            onClick={() => onChange(`module job ${action.toLowerCase()}`, { module, job: id })}>{action}</button>
        ))}
      </div>
      {!finished && progress !== null && (
        <div class="meter" role="progressbar" aria-label={id} aria-valuenow={Math.floor(100 * progress)}>
          <i style={{ width: `${100 * progress}%` }} />
        </div>
      )}
      <div class="bar apart"><p>{job.message}</p><p class="faint">{facts.filter(Boolean).join(' · ')}</p></div>
      {job.error && <p class="note bad">{job.error}</p>}
    </div>
  );
}

export function ModuleJobs({ module, title, showsEmpty }: { module: string; title?: string; showsEmpty?: boolean }) {
  const [reply, problem] = useLive<{ output: Job[] }>(`command/module/job/ls?module=${module}`, 2, ['changed']);
  const [ask, dialog] = useChange();
  const jobs = reply?.output ?? [];
  const finished = jobs.filter((job) => job.finished).sort((one, other) => other.updated.localeCompare(one.updated));
  const [recent, older] = [finished.slice(0, RECENT_JOBS), finished.slice(RECENT_JOBS)];
  const list = (shown: Job[]) => shown.length > 0 && (
    <div role="list" class={problem ? 'checks stale' : 'checks'}>{shown.map((job) => <Row key={job.id} job={job} onChange={ask} />)}</div>
  );
  return jobs.length === 0 && !showsEmpty ? null : (
    <section class="card" aria-label={title || 'Jobs'}>
      <h2>{title || 'Jobs'}</h2>
      <Problem text={problem} />
      {jobs.length === 0 && !problem && <p class="faint">{reply ? 'The module has no jobs.' : 'Loading…'}</p>}
      {list([...jobs.filter((job) => !job.finished), ...recent])}
      {older.length > 0 && <details><summary>Older jobs ({older.length})</summary>{list(older)}</details>}
      {dialog}
    </section>
  );
}
