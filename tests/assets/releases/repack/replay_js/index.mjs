// Depends on every rule of a level that applies to JavaScript. replay_py and replay_cs have the same routes.
import { defineModule } from 'mgrp';

const EINVAL = -22;
const instance = Math.random();

export default defineModule({
  options: {
    bad_default: { type: 'int', default: 'many' },
  },
  commands: {
    'replay_js outer': { handler: () => '', lost_command: { handler: () => '' } },
  },
  routes: {
    'POST /tickets/{id}': {
      async handler({ params: { id } }, { store }) {
        await store.setJson(id, { is_open: true, note: 'approved' });
        return 'opened';
      },
    },
    'POST /tickets/{id}/close': {
      async handler({ params: { id } }, { store }) {
        await store.setJson(id, { ...store.getJson(id), is_open: false });
        return 'closed';
      },
    },
    'GET /tickets/{id}': { handler: ({ params: { id } }, { store }) => store.getJson(id) },
    'POST /send': { handler: async (request, mgr) => ((await mgr.sendCommand(request.json())).retval === EINVAL ? 'refused' : 'sent') },
    'GET /instance': { handler: () => instance },
  },
});
