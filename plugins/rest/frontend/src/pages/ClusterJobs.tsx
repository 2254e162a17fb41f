import { useContext } from 'preact/hooks';
import type { ProgressEvents } from '../clusterState';
import { percent } from '../format';
import { PagesContext, useLive } from '../hooks';
import { linkToJob } from '../pageModel';
import { JobBadge, JobMeter, byUrgency, moodOf, newestFirst, progressOf, type Job } from '../parts/JobState';

const SHOWN_ENTRIES = 4;

function JobEntry({ job }: { job: Job }) {
  const link = linkToJob(useContext(PagesContext), job.module, job.name);
  const note = job.waiting_for ? `waiting for ${job.waiting_for}` : job.error || job.message;
  return (
    <div class={`entry brief ${moodOf(job)}`} role="listitem">
      <div class="bar apart">
        <p><a href={link}><b>{job.title || job.id}</b></a> <JobBadge job={job} /></p>
        <small class="faint">{[job.module, ...job.finished ? [] : progressOf(job)].join(' · ')}</small>
      </div>
      <JobMeter job={job} />
      {note && <small title={note}>{note}</small>}
    </div>
  );
}

/** A progress event of Ceph's has no state, so its entry has no color. */
function EventEntry({ message, progress }: ProgressEvents[string]) {
  const [title, ...details] = message.split('\n');
  const note = details.join(' ').replace(/\[[=.]+\]/, '').trim();
  return (
    <div class="entry brief" role="listitem">
      <div class="bar apart"><b>{title}</b><small class="faint">{percent(progress)}</small></div>
      <div class="meter"><i style={{ width: `${100 * progress}%` }} /></div>
      {note && <small title={note}>{note}</small>}
    </div>
  );
}

/** The unfinished jobs of all modules, the most urgent first, then the failed ones and the other progress events of 'ceph -s'. */
export function ClusterJobs({ events }: { events: ProgressEvents }) {
  const [reply, problem] = useLive<{ output: Job[] }>('command/module/job/ls', 5, ['health']);
  const all = reply?.output ?? [];
  const failed = all.filter((job) => job.status === 'failed').sort(newestFirst);
  const jobs = [...all.filter((job) => !job.finished).sort(byUrgency), ...failed];
  const entries = [
    ...jobs.map((job) => <JobEntry key={`job/${job.module}/${job.id}`} job={job} />),
    ...Object.entries(events).filter(([id]) => !id.startsWith('job/')).map(([id, event]) => <EventEntry key={id} {...event} />),
  ];
  const more = entries.slice(SHOWN_ENTRIES);
  return entries.length === 0 && !problem ? null : (
    <section class="checks" aria-label="Jobs">
      {problem && <p class="note warn">The state of the jobs is unknown: {problem}</p>}
      <div role="list" class={problem ? 'checks stale' : 'checks'}>{entries.slice(0, SHOWN_ENTRIES)}</div>
      {more.length > 0 && <details><summary>{more.length} more</summary><div role="list" class="checks">{more}</div></details>}
    </section>
  );
}
