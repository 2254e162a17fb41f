using MgrPlatform.Commands;
using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Connections;

public sealed class MonitorKeyRotationTests
{
    [Fact]
    public void A_monitor_uses_the_newer_key_and_accepts_an_older_one_only_from_its_own_file()
    {
        var cluster = new TestQuorum(1).Start();
        var database = cluster.Leader.Core.Keys;
        var stored = database.Entities[MonitorMkfs.MonitorsName].Key;
        var older = CephxKey.Create(KeyType.Aes, stored.Created with { Seconds = 1 }, static bytes => bytes.Fill(1));
        var newer = older with { Created = stored.Created with { Seconds = stored.Created.Seconds + 1 } };

        Assert.Equal([stored, older], new PeerKeys(older, () => database).Accepted);
        Assert.Equal(stored, new PeerKeys(older, () => database).CurrentKey(EntityType.Monitor).Key);
        Assert.Equal([newer], new PeerKeys(newer, () => database).Accepted);
    }

    [Fact]
    public void The_key_is_not_rotated_while_a_monitor_could_miss_it()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Kill("c");
        cluster.Until(() => cluster.Monitors["a"].Context is { Quorum.Count: 2, IsWriteable: true });

        cluster.Connect("a").Type("auth rotate mon.", Errno.Busy);
    }
}
