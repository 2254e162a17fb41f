using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;

namespace MgrPlatform.Cli.Apply;

/// <summary>
/// One pass over the file's modules. Every step follows from the host's current state, so a pass that was interrupted can be repeated.
/// </summary>
/// <param name="isDryRun">The pass only reports its steps, and continues after a mistake to find the others.</param>
internal sealed class ApplyPass(ModuleClient client, ApplyReport report, bool isDryRun, bool grants)
{
    private readonly PlannedModules _planned = new();
    private readonly ModuleVerdicts _verdicts = new(client, report);

    public async Task RunAsync(IEnumerable<WantedModule> modules)
    {
        foreach (var wanted in modules.TakeWhile(_ => !isDryRun || report.Problems.Count < ApplyReport.MaxProblems))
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

        await _verdicts.ConcludeAsync();
    }

    private static bool IsEnabled(ModuleInfoReader? info) => info is { Enabled: true };

    private static string KeyOf(WantedModule wanted, FileNode option) => $"mgr/{wanted.Name}/{option.Key}";

    private async Task ApplyAsync(WantedModule wanted)
    {
        var info = await client.FindSettledAsync(wanted);
        var package = await PackageStep.PlanAsync(client, wanted, info, grants || wanted.IsGranted, _planned, report.Warnings);
        if (isDryRun && (package is not null || IsEnabled(info) != wanted.IsEnabled))
        {
            _planned.Add(wanted, package is null ? info?.Version : package.Version);
        }

        // An always-on module that has no code yet is unknown to the host, and would start as soon as it is installed.
        if (isDryRun && !wanted.IsEnabled && (info is null || IsEnabled(info)))
        {
            await MonitorRefusals.CheckDisableAsync(client, wanted);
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

        if (package is not null && isDryRun)
        {
            report.Add(wanted.Name, package.Description, package.Notes);
        }
        else if (package is not null)
        {
            info = await InstallAsync(wanted, package, info);
        }

        var changesBeforeOptions = report.Count;
        if (wanted.Options.Count > 0)
        {
            var current = info is null && isDryRun ? null : await client.ReadOptionsAsync(wanted);
            await SetOptionsAsync(wanted, current, isReplaced: isDryRun && package is not null);
        }

        var changesOptions = report.Count > changesBeforeOptions;
        if (!observesFirst)
        {
            await SetModeAsync(wanted, info);
        }

        if (wanted.IsEnabled && isDryRun)
        {
            await PredictEnabledAsync(wanted, info, package, changesOptions);
            await SetEnabledAsync(wanted, info);
        }
        else if (wanted.IsEnabled)
        {
            await SetEnabledAsync(wanted, info);
            await _verdicts.AddAsync(wanted);
        }
    }

    /// <returns>The output of <c>module info</c> afterwards.</returns>
    private async Task<ModuleInfoReader?> InstallAsync(WantedModule wanted, PackageStep package, ModuleInfoReader? before)
    {
        var oldOptions = before is null || wanted.Options.Count == 0 ? null : await client.ReadOptionsAsync(wanted);
        var result = await SendChangeAsync(wanted, package.Command, package.Input, package.Description);
        if (result.IsSuccess)
        {
            var remarks = result.OutputText.Split('\n').Where(static line => line.Split(':')[0] is "warning" or "error");
            report.Add(wanted.Name, package.Description, [.. package.Notes, .. remarks]);
        }
        else
        {
            // Only the host knows whether it has undone the step.
            var left = await client.FindAsync(wanted);
            if (left?.Package?.Sha256 != before?.Package?.Sha256)
            {
                ReportFailedStep(wanted, package, left);
                await ReportArrivedOptionsAsync(wanted, oldOptions);
            }

            throw StepFailure.Of(wanted.Line, package.Command, result);
        }

        var after = await client.FindSettledAsync(wanted);
        await ReportArrivedOptionsAsync(wanted, oldOptions);
        return after;
    }

    private void ReportFailedStep(WantedModule wanted, PackageStep package, ModuleInfoReader? info)
    {
        if (info?.Package?.Sha256 == package.Sha256)
        {
            report.Add(wanted.Name, package.Description, [.. package.Notes, "warning: the step failed, but this package stays installed"]);
        }
        else
        {
            var version = info?.Package?.Version;
            report.Add(wanted.Name, version is null ? "lose its package" : $"return to {version}", []);
        }
    }

    /// <summary>Reports the options that the host has set together with the code.</summary>
    private async Task ReportArrivedOptionsAsync(WantedModule wanted, CurrentOptions? before)
    {
        if (wanted.Options.Count == 0)
        {
            return;
        }

        var after = await client.ReadOptionsAsync(wanted);
        var overrides = await OptionOverrides.ReadAsync(client);
        foreach (var option in wanted.Options.Where(option => !overrides.Contains(KeyOf(wanted, option))))
        {
            if (after.FindStored(option) is { } value && value != before?.FindStored(option))
            {
                report.Add(wanted.Name, after.Describe(option, value), []);
            }
        }
    }

    /// <param name="current">Null if the module is not installed yet.</param>
    /// <param name="isReplaced">The package that declares the options is not installed yet.</param>
    private async Task SetOptionsAsync(WantedModule wanted, CurrentOptions? current, bool isReplaced)
    {
        var changes = FindChanges(wanted, current, isReplaced);
        var overrides = changes.Count > 0 ? await OptionOverrides.ReadAsync(client) : OptionOverrides.None;
        foreach (var (option, value) in changes)
        {
            var key = KeyOf(wanted, option);
            if (overrides.Contains(key))
            {
                report.Warnings.Add(overrides.Describe(key));
                if (current!.Normalize(option, overrides.FindShared(key)) == value)
                {
                    continue;
                }
            }

            // The value has passed the module's declaration, which the monitors learn only some time after an installation.
            var command = new JsonObject
            {
                ["prefix"] = "config set", ["who"] = "mgr", ["name"] = key, ["value"] = value, ["force"] = true,
            };
            await ChangeAsync(wanted, command, current!.Describe(option, value));
        }

        if (!isDryRun && changes.Count > 0)
        {
            current = await client.PollAsync(() => client.ReadOptionsAsync(wanted), options => FindDifferent(options) is null);
            if (FindDifferent(current) is { } overridden)
            {
                throw new ApplyException(
                    overridden.Line, $"the manager still has another value; look for {KeyOf(wanted, overridden)} in 'ceph config dump'");
            }

            // A failed module restarts at the first changed option, and so may be starting without the others.
            await client.FindSettledAsync(wanted);
            current = await client.ReadOptionsAsync(wanted);
        }

        if (wanted.IsEnabled && !isReplaced && wanted.Options.Any(current!.NeedsReload))
        {
            await ChangeAsync(wanted, ModuleClient.Command("module reload", wanted), "reload for the new options");
        }

        FileNode? FindDifferent(CurrentOptions options) =>
            wanted.Options.FirstOrDefault(option => !overrides.Contains(KeyOf(wanted, option)) && options.FindChange(option) is not null);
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

    private async Task SetModeAsync(WantedModule wanted, ModuleInfoReader? info)
    {
        if (wanted.Mode is not null && wanted.Mode != info?.Mode)
        {
            var command = ModuleClient.Command("module mode", wanted);
            command["mode"] = wanted.Mode;
            await ChangeAsync(wanted, command, $"switch to {wanted.Mode} mode");
        }
    }

    private async Task SetEnabledAsync(WantedModule wanted, ModuleInfoReader? info)
    {
        if (IsEnabled(info) == wanted.IsEnabled)
        {
            return;
        }

        var action = wanted.IsEnabled ? "enable" : "disable";
        var command = ModuleClient.Command($"mgr module {action}", wanted);
        if (wanted.IsEnabled && info?.Package is not null)
        {
            command["force"] = "--force"; // As in 'module install': a standby may not have fetched the package yet.
        }

        await ChangeAsync(wanted, command, action);
        if (!isDryRun && !IsDone(await client.PollAsync(() => client.FindAsync(wanted), IsDone)))
        {
            throw new ApplyException(wanted.Line, $"the manager did not {action} {wanted.Name}; see the command 'module ls'");
        }

        bool IsDone(ModuleInfoReader? now) => IsEnabled(now) == wanted.IsEnabled;
    }

    /// <summary>Only a module from a directory is checked by the monitors, because a package is enabled with <c>--force</c>.</summary>
    private async Task PredictEnabledAsync(WantedModule wanted, ModuleInfoReader? info, PackageStep? package, bool changesOptions)
    {
        if (!IsEnabled(info) && package is null && info?.Package is null)
        {
            await MonitorRefusals.CheckEnableAsync(client, wanted, changesOptions);
        }
        else if (info is { Enabled: true, Works: false } && !report.HasChanged(wanted.Name))
        {
            report.Warnings.Add($"the file changes nothing for {wanted.Name}, which does not work now: {info.NotWorking}");
        }
    }

    private async Task ChangeAsync(WantedModule wanted, JsonObject command, string description)
    {
        var result = isDryRun ? CommandResult.Done : await SendChangeAsync(wanted, command, default, description);
        if (!result.IsSuccess)
        {
            throw StepFailure.Of(wanted.Line, command, result);
        }

        report.Add(wanted.Name, description, result.Status.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    private async Task<CommandResult> SendChangeAsync(
        WantedModule wanted, JsonObject command, ReadOnlyMemory<byte> input, string description)
    {
        try
        {
            return await client.SendAsync(command, input);
        }
        catch (Exception error) when (error is TimeoutException or IOException or CommandLineException)
        {
            report.Add(wanted.Name, description, ["warning: there was no reply, so this change may or may not have been made"]);
            throw;
        }
    }
}
