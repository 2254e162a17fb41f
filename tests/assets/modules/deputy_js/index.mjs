import { defineModule } from 'mgrp';

export default defineModule({
  async serve(mgr) {
    const query = { key_descriptor: [{ type: 'pool_id', regex: '(.*)' }], performance_counter_descriptors: ['read_ops'] };
    const { rows: [row] } = await mgr.takePerfQuery(await mgr.addPerfQuery('osd', query));
    mgr.log.warning(`pool ${row.key[0][0]}: ${row.counters[0][0]}`);
  },
  async serveStandby(mgr) {
    mgr.log.warning(`go to ${await mgr.activeUri()}`);
  },
});
