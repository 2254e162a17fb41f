namespace MgrPlatform.DevHost;

/// <summary>Fails a dev cluster's manager over to a standby.</summary>
public static class DevFailover
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <returns>The name of the new active manager, once its modules have settled.</returns>
    /// <exception cref="CommandLineException">There is no standby.</exception>
    public static Task<string> RunAsync(LocalCluster cluster, CancellationToken cancellationToken) => cluster.StartupWaiter.AwaitAsync(
        token => FailAsync(cluster.Managers, cluster.Admin, token), static () => "a standby manager to become active", cancellationToken);

    private static async Task<string> FailAsync(DevManagers managers, DevAdmin admin, CancellationToken cancellationToken)
    {
        if (managers.Names.Count(managers.IsRunning) < 2 || managers.Active is not { } former)
        {
            throw new CommandLineException("a failover needs an active manager and a standby; see 'mgr stat'");
        }

        await admin.WhenManagersAsync(static map => map.Standbys.Count > 0, cancellationToken);
        var gid = admin.MgrMap!.ActiveGid;
        await admin.AskAsync("""{"prefix":"mgr fail"}""", cancellationToken);
        await admin.WhenManagersAsync(map => map.Available && map.ActiveGid != gid, cancellationToken);
        var name = $"mgr.{admin.MgrMap!.ActiveName}";
        while (managers.Names.Contains(name) && (managers.Active ?? former) == former)
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        await (managers.Active?.WhenSettledAsync(cancellationToken) ?? Task.CompletedTask);
        return name;
    }
}
