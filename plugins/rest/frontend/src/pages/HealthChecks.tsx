import { blocksIo, MOODS, sortedChecks, type Check } from '../healthModel';
import { ShellLine } from '../parts/Notes';
import { useHealthLinks, type HealthLink } from './healthLinks';

const OPEN_CHECKS = 3;

function HealthCheck({ code, check, isOpen, links }: { code: string; check: Check; isOpen: boolean; links: HealthLink[] }) {
  const [first, ...more] = (check.detail ?? []).map((line) => line.message).filter((line) => line !== check.summary.message);
  return (
    <details class={`card check ${blocksIo(code, check) ? 'bad' : MOODS[check.severity]}`} open={isOpen}>
      <summary><b>{check.summary.message}</b> <small class="faint">{code}{check.muted && ', muted'}</small></summary>
      <div class="advice">
        {more.length === 0 ? first && <p>{first}</p> : (
          <details><summary>{first}, and {more.length} more</summary><pre>{more.join('\n')}</pre></details>
        )}
        {check.explanation && <p class="faint">{check.explanation}</p>}
        {check.remedy ? <p><b>Remedy:</b> {check.remedy}</p> : <ShellLine line={check.command} />}
        {links.map(({ title, href }) => <p key={href}><a href={href}>Open in {title}</a></p>)}
        {check.module && <small class="faint">Advice from the module <a href={`#modules/${check.module}`}>{check.module}</a></small>}
      </div>
    </details>
  );
}

/** Only the first few are expanded, or none if a diagnosis must fit below them. */
export function HealthChecks({ checks, isCompact }: { checks: Record<string, Check>; isCompact: boolean }) {
  const sorted = sortedChecks(checks);
  const linksFor = useHealthLinks();
  return sorted.length === 0 ? null : (
    <section class="checks" aria-label="Health checks">
      {sorted.map(([code, check], index) => (
        <HealthCheck key={code} code={code} check={check} isOpen={!isCompact && index < OPEN_CHECKS} links={linksFor(code)} />
      ))}
    </section>
  );
}
