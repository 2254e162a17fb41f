from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIReadCommand("count osds")
    def count_osds(self) -> HandleCommandResult:
        """Count the OSDs"""
        return HandleCommandResult(stdout=str(len(self.get("osd_map")["osds"])))

    @CLIReadCommand("count pgs")
    def count_pgs(self) -> HandleCommandResult:
        """Count the PGs"""
        return HandleCommandResult(stdout=str(len(self.get("pg_stats")["pg_stats"])))
