using System.Globalization;

namespace MgrPlatform.DevHost;

/// <summary>
/// Runs each wait of a cluster's start. A wait may take minutes on a busy machine, so the timeout is long, and a wait of more than a few
/// seconds is reported.
/// </summary>
public sealed class StartupWaiter(Action<string> report, TimeProvider time)
{
    /// <summary>Long enough for any machine that still makes progress.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Repetition = TimeSpan.FromSeconds(30);

    /// <summary>Runs the work. Reports what it waits for after a few seconds, whenever that changes, and every 30 s.</summary>
    /// <param name="what">Called repeatedly for a description, such as <c>osd.1 to be up</c>.</param>
    /// <exception cref="CommandLineException">The limit was exceeded.</exception>
    public async Task<T> AwaitAsync<T>(Func<CancellationToken, Task<T>> work, Func<string> what, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        var began = time.GetTimestamp();
        var doing = work(either.Token);
        var (reported, reportedAt) = ("", TimeSpan.Zero);
        while (await Task.WhenAny(doing, Task.Delay(Silence, time, CancellationToken.None)) != doing)
        {
            var now = time.GetElapsedTime(began);
            if (what() is var text && (text != reported || now - reportedAt >= Repetition))
            {
                (reported, reportedAt) = (text, now);
                report(string.Create(CultureInfo.InvariantCulture, $"waiting for {text} ({now.TotalSeconds:0} s)"));
            }
        }

        try
        {
            return await doing;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new CommandLineException(
                $"timed out after {Limit.TotalMinutes:0} minutes waiting for {what()}; "
                    + "see the daemons' logs, then run the same command to continue",
                ExitCode.Failure);
        }
    }

    public Task AwaitAsync(Func<CancellationToken, Task> work, Func<string> what, CancellationToken cancellationToken) => AwaitAsync(
        async token =>
        {
            await work(token);
            return true;
        },
        what, cancellationToken);
}
