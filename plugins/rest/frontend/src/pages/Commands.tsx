import { useContext, useState } from 'preact/hooks';
import { get } from '../api';
import { ClusterContext } from '../clusterState';
import type { Command } from '../commandModel';
import { search } from '../commandSearch';
import { useLive, useRepeat } from '../hooks';
import { LongList } from '../parts/LongList';
import { Problem } from '../parts/Notes';
import { CommandForm } from './CommandForm';

export const linkTo = (prefix: string) => `#commands/${prefix.replaceAll(' ', '+')}`;

const REFRESH_SECONDS = 60;
const COMMON = ['status', 'health', 'diagnose', 'checkup', 'preview', 'df', 'osd tree', 'osd df', 'osd pool ls', 'pg stat', 'module ls'];

/** Common commands come first, and those that the console cannot run come last. */
function byUsefulness(commands: Command[]): Command[] {
  const common = COMMON.flatMap((wanted) => commands.filter(({ prefix }) => prefix === wanted));
  const others = commands.filter(({ prefix }) => !COMMON.includes(prefix));
  return [...common, ...others.filter((one) => !one.shell_only), ...others.filter((one) => one.shell_only)];
}

/** Without the monitors' list, the commands of the manager and its modules still work. */
function useCommands(): [Command[] | undefined, string] {
  const [all, failure] = useLive<Command[]>('cluster/command', REFRESH_SECONDS);
  const [own, setOwn] = useState<Command[]>();
  const outage = useContext(ClusterContext).problem;
  const problem = failure || (all ? '' : outage);
  const needsOwn = !all && problem !== '';
  useRepeat(String(needsOwn), async () => setOwn(needsOwn ? await get<Command[]>('command') : undefined), REFRESH_SECONDS);
  return [all ?? own, own && !all ? `${problem}\nOnly the commands of the manager and its modules are listed.` : problem];
}

export function Commands({ chosen }: { chosen?: string }) {
  const [loaded, problem] = useCommands();
  const commands = loaded ?? [];
  const [text, setText] = useState('');
  const found = text.trim() ? search(commands, text) : byUsefulness(commands);
  const command = commands.find(({ prefix }) => prefix === chosen);
  function openFirst(event: Event) {
    event.preventDefault();
    location.hash = found[0] ? linkTo(found[0].prefix) : location.hash;
  }
  return (
    <div class="stack">
      <Problem text={problem} />
      <h1>Commands</h1>
      <div class="split">
        <form class="card" onSubmit={openFirst}>
          <input type="search" aria-label="Search commands" placeholder={loaded ? `Search ${commands.length} commands` : 'Loading…'}
            onInput={(event) => setText(event.currentTarget.value)} />
          <LongList key={text} label="Commands" items={found} rowHeight={50} row={(one) => (
            <a key={one.prefix} class="choice" href={linkTo(one.prefix)} aria-current={one === command}>
              {one.prefix}<br /><small class="faint">{one.help}</small>
            </a>
          )} />
        </form>
        {command ? <CommandForm key={chosen} command={command} /> : <p class="faint">Select a command, or search and press Enter.</p>}
      </div>
    </div>
  );
}
