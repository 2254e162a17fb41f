using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Waits until a module works, so that the next line of a script may be one of its commands.</summary>
internal sealed class ModuleArrival(HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands) : IHostFeature
{
    private const int DefaultTimeoutSeconds = 120;

    /// <summary>A step that keeps writing is never killed, so the wait for it needs its own end.</summary>
    private static readonly TimeSpan DataTimeout = TimeSpan.FromMinutes(15);

    /// <summary>The monitors confirm <c>mgr module enable</c> and <c>config set</c> a moment before the manager learns of it.</summary>
    private static readonly TimeSpan ChangeDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A command waits for the monitors as long as they are down, but the wait for a module must end at its timeout.</summary>
    private static readonly TimeSpan MonitorTimeout = TimeSpan.FromSeconds(10);

    public void Register(FeatureRegistry registry) => registry.AddCommands("module wait", WaitCommandAsync);

    /// <param name="duration">How long the module must have been serving.</param>
    /// <param name="timeout">The time in which its data is changed does not count.</param>
    /// <param name="wasEnabled">The caller has just enabled it, which this manager may not know yet.</param>
    /// <returns>Its readiness when it works, when it has failed, or after the timeout.</returns>
    public async Task<Readiness> WaitAsync(
        string module, TimeSpan duration, TimeSpan timeout, bool wasEnabled, CancellationToken cancellationToken)
    {
        var start = env.Clock();
        var end = start + timeout;
        if (modules.Find(module) is { } known)
        {
            await known.RequestAsync(new ModuleInput.Barrier(), cancellationToken); // A reload may be queued.
        }

        while (true)
        {
            var readiness = Readiness.Of(env, module, modules.Find(module));
            var now = env.Clock();
            end = readiness.IsChangingData && now - start < DataTimeout ? now + timeout : end;
            var isDisabled = !wasEnabled && !env.Backend.EnabledModules.Contains(module);
            if (readiness.HasFailed || ((isDisabled || readiness.HasInvalidOption) && now - start > ChangeDelay))
            {
                return readiness with { HasFailed = true };
            }

            if (now > end)
            {
                return readiness;
            }

            if (readiness.WorksAfter(duration) && await IsAnnouncedAsync(module, cancellationToken))
            {
                // The monitors may have taken several seconds to reply, and the module may have failed meanwhile.
                readiness = Readiness.Of(env, module, modules.Find(module));
                if (readiness.WorksAfter(duration))
                {
                    return readiness;
                }
            }

            await Task.Delay(PollInterval, env.Time, cancellationToken);
        }
    }

    private async Task<CommandResult> WaitCommandAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        // A manager that has just become active may still be fetching the package.
        var module = $"{request.Command["module"]}";
        if (!PackageRecords.Installations.Find(env.Backend.Store, module).Exists)
        {
            module = modules.NamedBy(request).Name;
        }

        var duration = Seconds(request, "seconds") ?? env.Options.Restarts.ProvenAfter;
        var timeout = Seconds(request, "timeout") ?? (TimeSpan.FromSeconds(DefaultTimeoutSeconds) + duration);
        await using var client = new ClientWatch(request, env.Time, cancellationToken);
        try
        {
            var readiness = await WaitAsync(module, duration, timeout, wasEnabled: false, client.Token);
            return readiness switch
            {
                _ when readiness.WorksAfter(duration) => CommandResult.Success($"module '{module}' works\n"),
                { HasFailed: true } => CommandResult.Failure(Errno.Invalid, readiness.Explain(module)),
                _ => CommandResult.Failure(Errno.TimedOut, $"the wait timed out: {readiness.Explain(module)}"),
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return CommandResult.Failure(Errno.Canceled, "the command was cancelled because its client disconnected");
        }
    }

    private static TimeSpan? Seconds(CommandRequest request, string name) =>
        request.Command[name] is { } seconds ? TimeSpan.FromSeconds(seconds.GetValue<long>()) : null;

    /// <summary>Tools look commands up with the monitors, which learn them a moment later.</summary>
    private async Task<bool> IsAnnouncedAsync(string module, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(MonitorTimeout, env.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        CommandResult reply;
        try
        {
            reply = await env.Backend.SendCommandAsync(
                new CommandTarget("mon", ""), new JsonObject { ["prefix"] = CommandDescriptions.Prefix }, default, limit.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return false;
        }

        if (!reply.IsSuccess)
        {
            return false;
        }

        using var described = JsonDocument.Parse(reply.Output);
        var known = CommandDescriptions.FromJson(described.RootElement).Table;
        return commands.Table.Entries.All(entry => entry.Owner != module || known.Find(entry.Prefix) is not null);
    }
}
