using MgrPlatform.Commands;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Auth;

public sealed class AuthWriteTests
{
    private static readonly EntityName App = new(EntityType.Client, "app");

    private readonly TestQuorum _cluster = new TestQuorum(1, KeyType.Aes).Start();

    [Theory]
    [InlineData("auth get-or-create", "mon", "allow r", 0)]
    [InlineData("auth get-or-create-key", "mon", "allow r", 0)]
    [InlineData("auth get-or-create", "mon", "allow rw", Errno.Invalid)]
    [InlineData("auth get-or-create", "osd", "allow r", Errno.Invalid)]
    [InlineData("auth add", "mon", "allow r", Errno.Invalid)]
    public void Only_auth_add_compares_caps_that_were_not_requested(string prefix, string service, string grant, int errno)
    {
        var admin = _cluster.Connect("a");
        string[] caps = ["mon", "allow r", "mgr", "allow r"];
        admin.Run(new { prefix = "auth add", entity = "client.app", caps });

        Assert.Equal(-errno, admin.Run(new { prefix, entity = "client.app", caps = new[] { service, grant } }).Code);
        Assert.Equal(2, _cluster.Leader.Core.Keys.Entities[App].Caps.Count);
    }

    [Fact]
    public void Fs_authorize_can_be_repeated_after_the_key_gained_caps_for_another_service()
    {
        var admin = _cluster.Connect("a");
        var first = admin.Type("fs authorize all client.app / rw");
        var granted = _cluster.Leader.Core.Keys.Entities[App].Caps.SelectMany(static cap => new[] { cap.Key, cap.Value });
        string[] caps = [.. granted, "mgr", "allow r"];
        Assert.Equal(0, admin.Run(new { prefix = "auth caps", entity = "client.app", caps }).Code);

        Assert.Equal(first, admin.Type("fs authorize all client.app / rw"));
    }

    [Fact]
    public void Fs_authorize_finds_a_file_system_that_is_not_committed_yet()
    {
        _cluster.Connect("a").TypeAll("osd pool create m 1", "osd pool create d 1");

        Pipeline("fs new f m d", "fs authorize f client.app / rw");

        Assert.Equal("allow rw fsname=f", _cluster.Leader.Core.Keys.Entities[App].Caps["mds"]);
    }

    [Fact]
    public void New_keys_follow_cipher_settings_of_the_same_proposal()
    {
        Pipeline(
            "auth add client.busy",
            "mon set auth_allowed_ciphers aes,aes256k",
            "mon set auth_preferred_cipher aes256k",
            "mon set auth_service_cipher aes256k",
            "auth wipe-rotating-service-keys",
            "auth add client.app");

        var keys = _cluster.Leader.Core.Keys;
        Assert.Equal(KeyType.Aes256k, keys.Entities[App].Key.Type);
        Assert.All(keys.Rotating[EntityType.Osd].Keys.Values, static key => Assert.Equal(KeyType.Aes256k, key.Key.Type));
    }

    private void Pipeline(params string[] commands)
    {
        var admin = _cluster.Connect("a");
        var requests = commands.Select(command => admin.Start(command)).ToList();
        _cluster.Until(() => requests.TrueForAll(request => admin.Reply(request) is not null));
        Assert.All(requests, request => Assert.Equal(0, admin.Reply(request)!.Result));
    }
}
