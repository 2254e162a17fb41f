import { useState } from 'preact/hooks';
import { run, type Answer } from '../api';
import { useRepeat } from '../hooks';
import { HintedTable, isTable } from '../parts/HintedTable';
import { Problem } from '../parts/Notes';
import { linkTo } from './Commands';

/** An entry of "pages" in a module's manifest. */
export interface Page { title: string; command: string; refresh_s?: number }

const DEFAULT_REFRESH_SECONDS = 10;
const LONGEST_TEXT = 100_000;

export function ModulePage({ page: { title, command, refresh_s: refresh } }: { page: Page }) {
  const [answer, setAnswer] = useState<Answer>();
  const seconds = Math.max(1, refresh ?? DEFAULT_REFRESH_SECONDS);
  const read = async () => setAnswer(await run(command, { format: 'table-json' }, true));
  const problem = useRepeat(command, read, seconds, ['changed']);
  return (
    <section class="card">
      <h2>{title} <small class="faint"><a href={linkTo(command)}>ceph {command}</a>, every {seconds} s</small></h2>
      <Problem text={problem} />
      {answer && (
        <div class={problem && 'stale'}>
          {isTable(answer.output)
            ? <HintedTable label={title} table={answer.output} />
            : <pre>{(answer.stdout || answer.stderr).slice(0, LONGEST_TEXT)}</pre>}
        </div>
      )}
    </section>
  );
}
