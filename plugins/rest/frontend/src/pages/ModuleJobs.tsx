import { useContext } from 'preact/hooks';
import { dateTime } from '../format';
import { SessionContext, useLive } from '../hooks';
import { useChange, type Ask } from '../parts/Change';
import { JobBadge, JobMeter, byUrgency, moodOf, newestFirst, progressOf, type Job } from '../parts/JobState';
import { Problem } from '../parts/Notes';

const SHOWN_UNFINISHED = 16;
const SHOWN_FAILED = 5;
const SHOWN_FINISHED = 2;

function Row({ job, onChange }: { job: Job; onChange: Ask }) {
  const { read_only: isReadOnly } = useContext(SessionContext);
  const { module, id, status, finished } = job;
  const controls = finished || status === 'cancelling' ? [] : [status === 'paused' ? 'Resume' : 'Pause', 'Cancel'];
  const actions = status === 'failed' ? ['Cancel'] : controls;
  const facts = finished ? [`ended ${dateTime(job.updated)}`] : [
    ...progressOf(job),
    job.waiting_for ? `waiting for ${job.waiting_for}` : !job.in_step && job.next_step && `next step ${dateTime(job.next_step)}`,
    `started ${dateTime(job.started)}`,
  ];
  return (
    <div class={`entry ${moodOf(job)}`} role="listitem">
      <div class="bar">
        <p class="grow">
          <b>{job.title || id}</b> <JobBadge job={job} /> <small class="faint">{id}</small>
        </p>
        {actions.map((action) => (
          <button disabled={isReadOnly} aria-label={`${action} ${id}`}
            onClick={() => onChange(`module job ${action.toLowerCase()}`, { module, job: id })}>{action}</button>
        ))}
      </div>
      <JobMeter job={job} />
      <div class="bar apart"><p>{job.message}</p><p class="faint">{facts.filter(Boolean).join(' · ')}</p></div>
      {job.error && <p class="note bad">{job.error}</p>}
    </div>
  );
}

interface Props { module: string; title?: string; names?: string[]; showsEmpty?: boolean }

export function ModuleJobs({ module, title, names = [], showsEmpty }: Props) {
  const [reply, problem] = useLive<{ output: Job[] }>(`command/module/job/ls?module=${module}`, 2, ['changed']);
  const [ask, dialog] = useChange();
  const jobs = reply?.output.filter(({ name }) => names.length === 0 || names.includes(name)) ?? [];
  const none = names.length === 0 ? 'The module has no jobs.' : `The module has no ${names.join(' or ')} job.`;
  const unfinished = jobs.filter((job) => !job.finished);
  const finished = jobs.filter((job) => job.finished).sort(newestFirst);
  const failed = finished.filter((job) => job.status === 'failed');
  const others = finished.filter((job) => job.status !== 'failed');
  // The shown jobs keep their order, so that a button does not move when its job changes.
  const urgent = new Set([...unfinished].sort(byUrgency).slice(0, SHOWN_UNFINISHED));
  const first = [...unfinished.filter((job) => urgent.has(job)), ...failed.slice(0, SHOWN_FAILED), ...others.slice(0, SHOWN_FINISHED)];
  const list = (shown: Job[]) => shown.length > 0 && (
    <div role="list" class={problem ? 'checks stale' : 'checks'}>{shown.map((job) => <Row key={job.id} job={job} onChange={ask} />)}</div>
  );
  const folded = (label: string, rest: Job[]) => rest.length > 0 && (
    <details><summary>{label} ({rest.length})</summary>{list(rest)}</details>
  );
  return jobs.length === 0 && !showsEmpty ? null : (
    <section class="card" aria-label={title || 'Jobs'}>
      <h2>{title || 'Jobs'}</h2>
      <Problem text={problem} />
      {jobs.length === 0 && !problem && <p class="faint">{reply ? none : 'Loading…'}</p>}
      {list(first)}
      {folded('More unfinished jobs', unfinished.filter((job) => !urgent.has(job)))}
      {folded('Older failed jobs', failed.slice(SHOWN_FAILED))}
      {folded('Older jobs', others.slice(SHOWN_FINISHED))}
      {dialog}
    </section>
  );
}
