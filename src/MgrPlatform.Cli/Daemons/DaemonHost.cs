namespace MgrPlatform.Cli.Daemons;

/// <summary>Runs the daemon of this process, reports its state to systemd, and warns if its last run crashed.</summary>
internal static class DaemonHost
{
    /// <param name="serve">Runs the daemon until its token is cancelled, and returns the exit code.</param>
    public static async Task<int> RunAsync(
        RunMarker marker, Func<ServiceNotices, CancellationToken, Task<int>> serve, CancellationToken cancellationToken)
    {
        marker.Start();
        using var notices = new ServiceNotices(marker.ConfirmStart);
        using var stopping = new CancellationTokenSource();
        await notices.StartAsync(CancellationToken.None);
        var serving = Task.Run(() => serve(notices, stopping.Token), CancellationToken.None);
        await Task.WhenAny(serving.WaitAsync(cancellationToken));
        if (cancellationToken.IsCancellationRequested)
        {
            ServiceNotices.Notify("STOPPING=1");
        }

        await stopping.CancelAsync();
        return await serving;
    }
}
