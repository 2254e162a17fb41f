using MgrPlatform.Commands;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Tests.Services.Auth;

public sealed class OldCephxPeersTests
{
    private const string Wipe = "auth wipe-rotating-service-keys";

    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(6);

    [Theory]
    [InlineData(Wipe, "16.2.15", Errno.PermissionDenied)]
    [InlineData(Wipe, "20.2.3", Errno.PermissionDenied)]
    [InlineData(Wipe, "unknown", Errno.PermissionDenied)]
    [InlineData(Wipe, "19.2.6", 0)]
    [InlineData(Wipe, "20.2.4", 0)]
    [InlineData("mon set auth_service_cipher aes256k", "18.2.7", Errno.PermissionDenied)]
    [InlineData("mon set auth_service_cipher aes256k", "20.2.4", 0)]
    [InlineData("mon set auth_service_cipher aes", "18.2.7", 0)]
    [InlineData("mon set auth_allowed_ciphers aes256k", "18.2.7", Errno.PermissionDenied)]
    [InlineData("mon set auth_allowed_ciphers aes,aes256k", "18.2.7", 0)]
    public void A_change_that_cuts_off_a_running_daemon_needs_confirmation(string command, string version, int errno)
    {
        var cluster = new TestQuorum(1, KeyType.Aes).Start();
        cluster.BootMds("m", 71, version);
        var admin = cluster.Connect("a");

        admin.Type(command, errno);
        admin.Type($"{command} --yes-i-really-mean-it");
    }

    [Theory]
    [InlineData("a", "client.vm")]
    [InlineData("c", "clients of mon.c")]
    public void A_wipe_needs_confirmation_while_an_old_client_is_connected_to_any_monitor(string monitor, string named)
    {
        var cluster = new TestQuorum(3, KeyType.Aes).Start();
        var admin = cluster.Connect("b", features: Features.Tentacle);
        var old = cluster.Connect(monitor, "client.vm", "profile rbd");
        cluster.Pass(ReportTime);

        Assert.Contains($": {named}. ", admin.Run(Wipe).Status, StringComparison.Ordinal);
        Assert.Equal(0U, cluster.Leader.Context.MonMap.AuthEpoch);

        old.Close();
        cluster.Pass(ReportTime);
        admin.Type(Wipe);
    }
}
