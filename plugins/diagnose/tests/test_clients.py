"""Settings that refuse clients, on real Ceph: a client fails, the finding names the setting, and its command lets the client in."""

import shlex

from staging import IncidentTests, eventually, full_tier

CLIENTS = ["clients"]
WRITE = "rados --id user -k user.keyring -p fsdata put object ceph.conf"
MOUNT = "/usr/bin/python3 -c " + shlex.quote("import cephfs; fs = cephfs.LibCephFS(conffile='ceph.conf'); fs.mount(); fs.shutdown()")


@full_tier
class RefusedClientTests(IncidentTests):
    RELEASE = "20.2"
    HOSTS = [0, 1, 2]
    ENVIRONMENT = {"NO_MDS": ""}

    def test_each_setting_is_named_and_its_command_cures(self):
        self.cluster.ceph("fs authorize cephfs client.user / rw -o user.keyring", "mgr fail")
        eventually(lambda: self.succeeds(WRITE) and self.succeeds(MOUNT))
        self.assertTrue(self.cluster.json("osd dump")["blocklist"])
        self.assertEqual([], self.cluster.diagnose(*CLIENTS)["findings"])

        # The blocklist comes last, because it also ends the MDS on this host.
        for command, client, cause in [
            ("fs set cephfs refuse_client_session true", MOUNT, ("FS_REFUSES_CLIENTS", "cephfs")),
            ("osd pool application rm fsdata cephfs data", WRITE, ("FS_POOL_TAG", "fsdata")),
            ("osd pool set fsdata eio true", WRITE, ("POOL_EIO", "fsdata")),
            ("osd blocklist add 127.0.0.1", WRITE, ("CLIENT_BLOCKLISTED", "127.0.0.1:0/0")),
            ("osd blocklist range add 127.0.0.0/8", WRITE, ("CLIENT_BLOCKLISTED", "127.0.0.0:0/8")),
        ]:
            self.cluster.ceph(command)
            eventually(lambda: not self.succeeds(client))
            report = self.cluster.diagnose(*CLIENTS)
            self.show(*CLIENTS)
            self.assertEqual([cause], [(finding["id"], finding["subject"]) for finding in report["findings"]])
            finding = report["findings"][0]
            if finding["id"] == "CLIENT_BLOCKLISTED":
                self.assertIsNone(finding["fix"])
                self.cluster.ceph(command.replace(" add ", " rm "))
            else:
                self.fix(finding)
            eventually(lambda: self.succeeds(client))

    def succeeds(self, client):
        return self.cluster.shell(f"timeout 20 {client} >&2 || echo failed") == ""
