from mgr_module import MgrModule, MgrStandbyModule


class Module(MgrModule):
    def serve(self):
        query = self.add_osd_perf_query({'key_descriptor': [{'type': 'pool_id', 'regex': '(.*)'}],
                                         'performance_counter_descriptors': ['read_ops']})
        row, = self.get_osd_perf_counters(query)['counters']
        self.log.warning('pool %s: %d', row['k'][0][0], row['c'][0][0])


class StandbyModule(MgrStandbyModule):
    def serve(self):
        self.log.warning('go to %s', self.get_active_uri())
