"""Calls every method of MgrModule and tells what came: the same files run in ceph-mgr and in ours."""
import json
import os
import threading

import mgr_module
from mgr_module import MgrModule, MgrStandbyModule

from .calls import calls_of, outcome, standby_calls_of

OPTIONS = [
    {'name': 'count', 'type': 'int', 'default': 3, 'max': 10},
    {'name': 'pause', 'type': 'secs', 'default': 5},
    {'name': 'flag', 'type': 'bool', 'default': False},
    {'name': 'text', 'default': 7},
]


def answers(base, calls):
    """A public name of the release's class that nobody calls here is an answer too, which the test refuses."""
    public = {name for name, value in vars(base).items()
              if name[0].islower() and (callable(value) or hasattr(value, '__get__'))}
    return dict({name: outcome(call) for name, call in calls.items() if name in public}, uncalled=sorted(public - set(calls)))


class Module(MgrModule):
    MODULE_OPTIONS = list(OPTIONS)
    NOTIFY_TYPES = ['command']
    SCHEMA = SCHEMA_VERSIONED = None
    COMMANDS = [{'cmd': 'methods', 'desc': 'Call every method', 'perm': 'rw'}]
    if hasattr(mgr_module, 'CLICommandBase'):
        CLICommand = mgr_module.CLICommandBase.make_registry_subtype('MethodsCommand')

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.notified = threading.Event()
        self.configured = threading.Event()
        self.asked = threading.Event()
        self.answers = None
        self.allowed = None

    def serve(self):
        """Not in the command: ceph-mgr tells a module of nothing while it answers one."""
        self.set_uri('http://active/')
        self.asked.wait()
        self.answers = answers(MgrModule, calls_of(self))

    def notify(self, notify_type, notify_id):
        if notify_id == 'tagged':
            self.notified.set()

    def config_notify(self):
        self.configured.set()

    def echo(self, *args, **kwargs):
        return args, kwargs, 1 / len(args)

    def handle_command(self, inbuf, cmd):
        self.allowed = self.is_authorized({'pool': 'fsdata'})
        self.asked.set()
        return (0, json.dumps(self.answers), '') if self.answers else (-11, '', 'not yet')


class StandbyModule(MgrStandbyModule):
    MODULE_OPTIONS = list(OPTIONS)

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.ended = threading.Event()

    def serve(self):
        while not self.get_active_uri():
            if self.ended.wait(0.2):
                return
        path = '%s/standby.%s' % (self.get_ceph_option('run_dir'), self.get_mgr_id())
        with open(path, 'w') as file:
            json.dump(answers(MgrStandbyModule, standby_calls_of(self)), file)
        os.rename(path, path + '.json')

    def shutdown(self):
        self.ended.set()
