"""Random faults on real Ceph OSDs, under a client that checks every read. See README.md."""
