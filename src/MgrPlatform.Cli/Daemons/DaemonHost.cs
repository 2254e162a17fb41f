namespace MgrPlatform.Cli.Daemons;

/// <summary>Runs the daemon of this process and reports its state to systemd.</summary>
internal static class DaemonHost
{
    /// <param name="serve">Runs the daemon until its token is cancelled, and returns the exit code.</param>
    public static async Task<int> RunAsync(Func<ServiceNotices, CancellationToken, Task<int>> serve, CancellationToken cancellationToken)
    {
        using var notices = new ServiceNotices();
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
