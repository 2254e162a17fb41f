import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { events, get, hasKey, KeyError, listen, setKey, type Session } from './api';
import { ClusterContext, DownContext, useDown, useStatus } from './clusterState';
import { PagesContext, SessionContext, useLive } from './hooks';
import { RatiosContext, type FullRatios } from './limits';
import { HostContext, MANAGER, withHints, type ModuleHost } from './moduleHost';
import { linkToPage, type PagesByModule } from './pageModel';
import { Cluster } from './pages/Cluster';
import { Commands } from './pages/Commands';
import { Login } from './pages/Login';
import { Logs } from './pages/Logs';
import { Module } from './pages/Module';
import { ModulePages } from './pages/ModulePages';
import { Modules } from './pages/Modules';
import { Osds } from './pages/Osds';
import { Pools } from './pages/Pools';
import { Health } from './parts/Health';
import { Problem } from './parts/Notes';
import { ObserveNote } from './parts/ObserveNote';
import { DEFAULT_RANGE, RangeContext } from './parts/TimeRange';

const PAGES = { cluster: 'Cluster', osds: 'OSDs', pools: 'Pools', modules: 'Modules', commands: 'Commands', logs: 'Logs' };

function switchTheme() {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  localStorage.setItem('theme', (dataset.theme = isDark ? 'light' : 'dark'));
}

interface NavigationProps { page?: string; module?: string; modulePages?: PagesByModule; onChoose: () => void }

function Navigation({ page, module, modulePages = {}, onChoose }: NavigationProps) {
  const added = Object.entries(modulePages)
    .sort(([, [one]], [, [other]]) => one.title.localeCompare(other.title, 'en', { numeric: true }));
  return (
    <nav onClick={onChoose}>
      {Object.entries(PAGES).map(([id, title]) => <a href={`#${id}`} aria-current={id === page && 'page'}>{title}</a>)}
      {added.length > 0 && <hr />}
      {added.map(([owner, pages]) => (
        <a key={owner} href={linkToPage(owner, pages, 0)} title={`${pages[0].title} (module ${owner})`}
          aria-current={owner === module && 'page'}>{pages[0].title}</a>
      ))}
    </nav>
  );
}

function Shell({ session, onLeave }: { session: Session; onLeave: () => void }) {
  const [hash, setHash] = useState(location.hash);
  const range = useState(Number(sessionStorage.getItem('range')) || DEFAULT_RANGE);
  useEffect(() => sessionStorage.setItem('range', String(range[0])), [range[0]]);
  const [modulePages] = useLive<PagesByModule>('page', 3, ['changed']);
  const [host, hostProblem] = useLive<ModuleHost>('module_host', 3, ['changed']);
  const [ratios = {}] = useLive<FullRatios>('cluster/full_ratios', 30, ['osd_map']);
  const cluster = useStatus();
  const down = useDown(cluster.status);
  const [isMenuOpen, setMenuOpen] = useState(false);
  const [, asked, name, tab, query = ''] = /^#(\w+)(?:\/([\w+.-]+))?(?:\/([\w-]+))?(?:\?(.*))?$/.exec(hash) ?? [];
  const module = asked === 'pages' ? name : undefined;
  const page = module ? undefined : (Object.hasOwn(PAGES, asked) ? asked : 'cluster') as keyof typeof PAGES;
  useEffect(() => {
    const ending = new AbortController();
    addEventListener('hashchange', () => setHash(location.hash), ending);
    setHash(location.hash);
    void listen(ending.signal);
    return () => ending.abort();
  }, []);
  useEffect(() => void (page && (document.title = `${PAGES[page]} · MgrPlatform`)), [page]);
  useEffect(() => {
    setMenuOpen(false);
    scrollTo(0, 0);
  }, [page, module]);
  return (
    <SessionContext.Provider value={session}>
      <DownContext.Provider value={down}>
        <header class={isMenuOpen ? 'open' : ''}>
          <b class="brand"><img src="icon.svg" alt="" /><span class="wide">MgrPlatform</span></b>
          <Health {...cluster} problem={withHints(host ?? MANAGER, cluster.problem)} />
          <button class="menu" aria-expanded={isMenuOpen} onClick={() => setMenuOpen(!isMenuOpen)}>Menu</button>
          <Navigation {...{ page, module, modulePages }} onChoose={() => setMenuOpen(false)} />
          <div class="bar account">
            {host && host.cli !== MANAGER.cli && <span class="badge info">sidecar</span>}
            <span class="faint grow">{session.name}{session.read_only && ' (read-only)'}</span>
            <button onClick={switchTheme} aria-label="Switch between light and dark theme">◐</button>
            {session.name && <button onClick={onLeave}>Log out</button>}
          </div>
        </header>
        <main>
          {/* Without the host, a sidecar's pages would show lines that change the cluster's manager. */}
          {!host ? <Problem text={hostProblem} /> : (
            <HostContext.Provider value={host}>
              <ClusterContext.Provider value={cluster}>
                <ObserveNote module={module} />
                <RangeContext.Provider value={range}>
                  <RatiosContext.Provider value={ratios}>
                    {page === 'cluster' && (
                      <PagesContext.Provider value={modulePages ?? {}}><Cluster {...cluster} /></PagesContext.Provider>
                    )}
                    {page === 'osds' && <Osds {...cluster} />}
                    {page === 'pools' && <Pools {...cluster} />}
                    {page === 'modules' && (name ? <Module key={name} name={name} /> : <Modules />)}
                    {page === 'commands' && <Commands chosen={name?.replaceAll('+', ' ')} />}
                    {page === 'logs' && <Logs />}
                    {module && <ModulePages key={module} module={module} id={tab} query={query} all={modulePages} />}
                  </RatiosContext.Provider>
                </RangeContext.Provider>
              </ClusterContext.Provider>
            </HostContext.Provider>
          )}
        </main>
      </DownContext.Provider>
    </SessionContext.Provider>
  );
}

const noticeOf = ({ expiry }: KeyError) => expiry ?? 'Your key is no longer valid. It may have been deleted.';

interface Start { session?: Session; notice: string }

/** The key of this tab can have become invalid while the console was not loaded. */
async function resume(): Promise<Start> {
  const hadKey = hasKey();
  try {
    return { session: await get<Session>('session'), notice: '' };
  } catch (error) {
    return { notice: hadKey && error instanceof KeyError ? noticeOf(error) : '' };
  }
}

function Console({ start }: { start: Start }) {
  const [session, setSession] = useState(start.session);
  const [notice, setNotice] = useState(start.notice);
  function leave() {
    setKey('');
    setSession(undefined);
  }
  useEffect(() => {
    function refuse(event: Event) {
      // Later requests have no key, so only the first refusal has the reason.
      setNotice((shown) => shown || (session?.name ? noticeOf((event as CustomEvent<KeyError>).detail) : ''));
      leave();
    }
    events.addEventListener('refused', refuse);
    return () => events.removeEventListener('refused', refuse);
  }, [session]);
  function enter(entered: Session) {
    setNotice('');
    setSession(entered);
  }
  return session ? <Shell session={session} onLeave={leave} /> : <Login notice={notice} onEnter={enter} />;
}

document.documentElement.dataset.theme = localStorage.getItem('theme') ?? '';
render(<Console start={await resume()} />, document.body);
