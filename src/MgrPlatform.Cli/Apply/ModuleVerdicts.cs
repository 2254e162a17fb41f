using System.Diagnostics;
using System.Text.Json.Nodes;

namespace MgrPlatform.Cli.Apply;

/// <summary>Finds out whether the enabled modules work. One that does not fails the command, but not the entries after it.</summary>
internal sealed class ModuleVerdicts(ModuleClient client, ApplyReport report)
{
    /// <summary>A module is running before its <c>serve</c> has begun, and that is where a wrong port or address fails.</summary>
    private static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(3);

    private readonly List<WantedModule> _awaited = [];
    private readonly List<(WantedModule Module, int Restarts)> _watched = [];

    /// <summary>Waits only for the module's start, so that the modules prove themselves at the same time.</summary>
    public async Task AddAsync(WantedModule wanted)
    {
        var info = await client.FindSettledAsync(wanted);
        if ((!IsRunning(info) || (string?)info!["condition"] == "outdated") && report.HasChanged(wanted.Name))
        {
            // The change may have removed the cause, but a failed module is not always loaded again at once.
            await client.SendAsync(ModuleClient.Command("module reload", wanted));
            info = await client.FindSettledAsync(wanted);
        }

        if (!ModuleClient.IsOldHost(info))
        {
            _awaited.Add(wanted);
        }
        else if (!IsRunning(info))
        {
            report.Problems.Add(new ApplyException(wanted.Line, $"{wanted.Name} does not run ({info?["state"]}): {info?["reason"]}"));
        }
        else if (report.HasChanged(wanted.Name))
        {
            _watched.Add((wanted, (int)info!["restarts"]!));
        }
    }

    public async Task ConcludeAsync()
    {
        foreach (var wanted in _awaited)
        {
            if (await client.SendAsync(ModuleClient.Command("module wait", wanted)) is { IsSuccess: false } verdict)
            {
                report.Problems.Add(new ApplyException(wanted.Line, verdict.Status.TrimEnd()));
            }
        }

        await WatchOnOldHostAsync();
    }

    private static bool IsRunning(JsonNode? info) => (string?)info?["state"] == "running";

    private async Task WatchOnOldHostAsync()
    {
        var watch = Stopwatch.StartNew();
        foreach (var (wanted, restarts) in _watched)
        {
            bool HasFailed(JsonNode? info) => (int?)info?["restarts"] > restarts;
            var info = await client.PollAsync(() => client.FindAsync(wanted), now => HasFailed(now) || watch.Elapsed >= WatchTime);
            if (HasFailed(info))
            {
                report.Problems.Add(new ApplyException(wanted.Line, $"{wanted.Name} failed after its start: {info!["last_error"]}"));
            }
        }
    }
}
