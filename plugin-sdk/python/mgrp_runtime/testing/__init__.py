"""The parts of `mgr_testing` that stand in for the host: its calls into a module, its checks, its scheduler and its snapshot reader."""
