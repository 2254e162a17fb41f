// The API of docs/start/build-an-api.md, without its health check.
import { CommandError, RouteError, defineModule } from 'mgrp';

const quota = { type: 'object', properties: { gib: { type: 'integer', minimum: 1, maximum: 10000 } }, required: ['gib'] };

export default defineModule({
  routes: {
    'GET /requests': {
      desc: 'List the open requests',
      schema: { responses: { 200: { type: 'object', additionalProperties: { type: 'integer' } } } },
      handler: (request, mgr) => Object.fromEntries(mgr.store.keys()
        .filter((team) => request.keyKind === 'full' || team === request.caller)
        .map((team) => [team, Number(mgr.store.get(team))])),
    },
    'POST /requests': {
      desc: 'Request a quota for your pool',
      schema: { body: quota, responses: { 204: null } },
      async handler(request, mgr) {
        await mgr.store.set(request.caller, String(request.json().gib));
      },
    },
    'POST /requests/{team}/approve': {
      perm: 'admin',
      schema: { body: quota, responses: { 204: null } },
      async handler(request, mgr) {
        const [{ team }, { gib }] = [request.params, request.json()];
        if (mgr.store.get(team) !== String(gib)) {
          throw new RouteError(404, `${team} has not requested ${gib} GiB`);
        }
        const reply = await mgr.sendCommand({ prefix: 'osd pool set-quota', pool: team, field: 'max_bytes', val: String(gib * 2 ** 30) });
        if (reply.retval !== 0) {
          throw new CommandError(reply.retval, reply.stderr);
        }
        await mgr.store.delete(team);
      },
    },
  },
});
