"""The parts of `mgr_testing` that stand in for the host: its checks, its scheduler and its snapshot reader."""
