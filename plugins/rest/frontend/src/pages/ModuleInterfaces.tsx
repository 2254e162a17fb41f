import type { ComponentChildren } from 'preact';
import { linkToPage, type Page } from '../pageModel';
import type { ModuleInfo, ModuleRoute } from '../replies';
import { linkTo } from './Commands';

/** The reply of 'module info', with the members that rest adds. */
export interface ModuleDetails extends ModuleInfo { address: string; pages: Page[] }

const OPEN_UP_TO = 8;

/** The least that a route's permission needs. */
const KEYS: Record<string, string | undefined> = { r: 'read-only key', rw: 'key with write access', admin: "administrator's key" };

const prefixOf = (signature: string) => signature.split(/\s+/).filter((word) => word && !word.includes('=')).join(' ');

function List({ title, children }: { title: string; children: ComponentChildren[] }) {
  return children.length === 0 ? null : (
    <>
      <dt>{title}</dt>
      <dd>{children.length <= OPEN_UP_TO ? children : <details><summary>Show all {children.length}</summary>{children}</details>}</dd>
    </>
  );
}

/** A mounted application has an entry for each method, and is shown once, for GET. */
function routeRows(root: string, routes: ModuleRoute[]): ComponentChildren[] {
  const keyOf = ({ perm }: ModuleRoute) => KEYS[perm] ?? perm;
  return routes.filter(({ mount, method }) => mount === undefined || method === 'GET').map((route) => {
    const { method, path, desc, mount, openapi } = route;
    if (mount === undefined) {
      return <p><code>{method} {root}{path}</code> <span class="faint">{desc} ({keyOf(route)})</span></p>;
    }
    const change = routes.find((other) => other.mount === mount && other.method !== 'GET') ?? route;
    return (
      <p>
        <code>{root}{mount.replace(/\/$/, '')}/…</code>{' '}
        <span class="faint">{desc} (reads: {keyOf(route)}; changes: {keyOf(change)})</span>
        {openapi && <> <span class="faint">OpenAPI:</span> <code>{root}{openapi}</code></>}
      </p>
    );
  });
}

export function ModuleInterfaces({ module, info }: { module: string; info: ModuleDetails }) {
  const { address, pages = [], commands = [], routes = [] } = info;
  const root = new URL(`../api/v2/module/${module}/routes`, location.href).pathname;
  // A module chooses its address, which could be a javascript: URL.
  const link = address && /^https?:\/\//.test(address) ? <a href={address} target="_blank" rel="noreferrer">{address}</a> : address;
  return !address && pages.length + commands.length + routes.length === 0 ? null : (
    <section class="card" aria-label="Interfaces">
      <h2>Interfaces</h2>
      <dl class="facts">
        {address && <><dt>Address</dt><dd><p>{link}</p></dd></>}
        <List title="Pages">{pages.map(({ title }, index) => <p><a href={linkToPage(module, pages, index)}>{title}</a></p>)}</List>
        <List title="Commands">
          {commands.map(({ cmd, desc }) => <p><a href={linkTo(prefixOf(cmd))}>{prefixOf(cmd)}</a> <span class="faint">{desc}</span></p>)}
        </List>
        <List title="Routes">{routeRows(root, routes)}</List>
      </dl>
    </section>
  );
}
