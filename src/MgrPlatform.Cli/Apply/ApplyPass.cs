using System.Diagnostics;
using System.Text.Json.Nodes;

namespace MgrPlatform.Cli.Apply;

/// <summary>
/// One pass over the file's modules. Every step follows from the host's current state, so a pass that was interrupted can be repeated.
/// </summary>
/// <param name="isDryRun">The pass only reports its steps, and continues after a mistake to find the others.</param>
internal sealed class ApplyPass(ModuleClient client, ApplyReport report, bool isDryRun, bool grants)
{
    /// <summary>A module is running before its <c>serve</c> has begun, and that is where a wrong port or address fails.</summary>
    private static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(3);

    private readonly HashSet<string> _pending = [];
    private readonly List<(WantedModule Module, int Restarts)> _started = [];

    public async Task RunAsync(IEnumerable<WantedModule> modules)
    {
        foreach (var wanted in modules)
        {
            try
            {
                await ApplyAsync(wanted);
            }
            catch (ApplyException problem) when (isDryRun)
            {
                report.Problems.Add(problem);
            }
        }

        await WatchStartedAsync();
    }

    private static bool IsEnabled(JsonNode? info) => (bool?)info?["enabled"] == true;

    private async Task ApplyAsync(WantedModule wanted)
    {
        var info = await client.FindSettledAsync(wanted);
        var package = await PackageStep.PlanAsync(client, wanted, info, grants, _pending);
        if (isDryRun && wanted.IsEnabled && (package is not null || !IsEnabled(info)))
        {
            _pending.Add(wanted.Name);
        }

        // What restricts the module comes first, so that neither new code nor new options act when the file forbids that.
        var observesFirst = ModuleClient.HasCode(info) && wanted.Mode == "observe";
        if (!wanted.IsEnabled)
        {
            await SetEnabledAsync(wanted, info);
        }

        if (observesFirst)
        {
            await SetModeAsync(wanted, info);
        }

        if (package is not null)
        {
            await InstallAsync(wanted, package);
            info = await client.FindSettledAsync(wanted);
        }

        if (wanted.Options.Count > 0)
        {
            var current = info is null && isDryRun ? null : await client.ReadOptionsAsync(wanted);
            await SetOptionsAsync(wanted, current, isReplaced: isDryRun && package is not null);
        }

        if (!observesFirst)
        {
            await SetModeAsync(wanted, info);
        }

        if (wanted.IsEnabled)
        {
            await SetEnabledAsync(wanted, info);
            await CheckRunningAsync(wanted);
        }
    }

    private async Task InstallAsync(WantedModule wanted, PackageStep package)
    {
        var output = isDryRun ? "" : (await client.RunAsync(wanted.Line, package.Command, package.Input)).OutputText;
        var remarks = output.Split('\n').Where(static line => line.Split(':')[0] is "warning" or "error");
        report.Add(wanted.Name, package.Description, [.. package.Notes, .. remarks]);
    }

    /// <param name="current">Null if the module is not installed yet.</param>
    /// <param name="isReplaced">The package that declares the options is not installed yet.</param>
    private async Task SetOptionsAsync(WantedModule wanted, CurrentOptions? current, bool isReplaced)
    {
        var changes = FindChanges(wanted, current, isReplaced);
        foreach (var (option, value) in changes)
        {
            // The value has passed the module's declaration, which the monitors learn only some time after an installation.
            var command = new JsonObject
            {
                ["prefix"] = "config set", ["who"] = "mgr", ["name"] = KeyOf(option), ["value"] = value, ["force"] = true,
            };
            await ChangeAsync(wanted, command, current!.Describe(option, value));
        }

        if (!isDryRun && changes.Count > 0)
        {
            current = await client.PollAsync(() => client.ReadOptionsAsync(wanted), options => FindDifferent(options) is null);
            if (FindDifferent(current) is { } overridden)
            {
                throw new ApplyException(
                    overridden.Line, $"the manager still has another value; look for {KeyOf(overridden)} in 'ceph config dump'");
            }

            // A failed module restarts at the first changed option, and so may be starting without the others.
            await client.FindSettledAsync(wanted);
            current = await client.ReadOptionsAsync(wanted);
        }

        if (wanted.IsEnabled && !isReplaced && wanted.Options.Any(current!.NeedsReload))
        {
            await ChangeAsync(wanted, ModuleClient.Command("module reload", wanted), "reload for the new options");
        }

        string KeyOf(FileNode option) => $"mgr/{wanted.Name}/{option.Key}";

        FileNode? FindDifferent(CurrentOptions options) => wanted.Options.FirstOrDefault(option => options.FindChange(option) is not null);
    }

    /// <summary>Checks all of a module's options before one is set.</summary>
    private List<(FileNode Option, string Value)> FindChanges(WantedModule wanted, CurrentOptions? current, bool isReplaced)
    {
        List<(FileNode Option, string Value)> changes = [];
        foreach (var option in wanted.Options)
        {
            try
            {
                if (current is null)
                {
                    ReportUnchecked(option);
                }
                else if (current.FindChange(option) is { } value)
                {
                    changes.Add((option, value));
                }
            }
            catch (ApplyException) when (isReplaced && !current!.IsSecret(option))
            {
                ReportUnchecked(option); // The new version may accept it.
            }
            catch (ApplyException problem) when (isDryRun)
            {
                report.Problems.Add(problem);
            }
        }

        return changes;

        void ReportUnchecked(FileNode option) => report.Add(wanted.Name, $"set {option.Key}, if the new package accepts it", []);
    }

    private async Task SetModeAsync(WantedModule wanted, JsonNode? info)
    {
        if (wanted.Mode is not null && wanted.Mode != (string?)info?["mode"])
        {
            var command = ModuleClient.Command("module mode", wanted);
            command["mode"] = wanted.Mode;
            await ChangeAsync(wanted, command, $"switch to {wanted.Mode} mode");
        }
    }

    private async Task SetEnabledAsync(WantedModule wanted, JsonNode? info)
    {
        if (IsEnabled(info) == wanted.IsEnabled)
        {
            return;
        }

        var action = wanted.IsEnabled ? "enable" : "disable";
        var command = ModuleClient.Command($"mgr module {action}", wanted);
        if (wanted.IsEnabled && info?["package"] is not null)
        {
            command["force"] = "--force"; // As in 'module install': a standby may not have fetched the package yet.
        }

        await ChangeAsync(wanted, command, action);
        if (!isDryRun && !IsDone(await client.PollAsync(() => client.FindAsync(wanted), IsDone)))
        {
            throw new ApplyException(wanted.Line, $"the manager did not {action} {wanted.Name}; see the command 'module ls'");
        }

        bool IsDone(JsonNode? now) => IsEnabled(now) == wanted.IsEnabled;
    }

    /// <summary>A module that does not run fails the command, but does not keep the next entries from being applied.</summary>
    private async Task CheckRunningAsync(WantedModule wanted)
    {
        if (isDryRun)
        {
            return;
        }

        var info = await client.FindSettledAsync(wanted);
        if (!IsRunning(info) && report.HasChanged(wanted.Name))
        {
            // The change may have removed the cause, but a failed module is not always restarted at once.
            await client.SendAsync(ModuleClient.Command("module reload", wanted));
            info = await client.FindSettledAsync(wanted);
        }

        if (!IsRunning(info))
        {
            report.Problems.Add(new ApplyException(wanted.Line, $"{wanted.Name} does not run ({info?["state"]}): {info?["reason"]}"));
        }
        else if (report.HasChanged(wanted.Name))
        {
            _started.Add((wanted, (int)info!["restarts"]!));
        }

        static bool IsRunning(JsonNode? info) => (string?)info?["state"] == "running";
    }

    private async Task WatchStartedAsync()
    {
        var watch = Stopwatch.StartNew();
        foreach (var (wanted, restarts) in _started)
        {
            bool HasFailed(JsonNode? info) => (int?)info?["restarts"] > restarts;
            var info = await client.PollAsync(() => client.FindAsync(wanted), now => HasFailed(now) || watch.Elapsed >= WatchTime);
            if (HasFailed(info))
            {
                report.Problems.Add(new ApplyException(wanted.Line, $"{wanted.Name} failed after its start: {info!["last_error"]}"));
            }
        }
    }

    private async Task ChangeAsync(WantedModule wanted, JsonObject command, string description)
    {
        var status = isDryRun ? "" : (await client.RunAsync(wanted.Line, command)).Status;
        report.Add(wanted.Name, description, status.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
