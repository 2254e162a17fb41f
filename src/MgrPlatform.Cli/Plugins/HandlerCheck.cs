using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.DevHost.Replay;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins;

/// <summary>Runs each handler of a module that needs no input once, in observe mode and without the network.</summary>
/// <param name="warnings">Receives the host's warnings about the module, which include the tracebacks.</param>
internal sealed class HandlerCheck(
    ModuleHost host, Plugin plugin, OtherModules others, OfflineMode offline, CommandReplay replay, ConcurrentQueue<string> warnings)
{
    private static readonly TimeSpan HandlerTimeout = TimeSpan.FromSeconds(25);

    /// <summary>What was run, and what was not.</summary>
    public List<string> Lines { get; } = [];

    public List<string> Problems { get; } = [];

    private ModuleStatus Status => host.Modules.Single(module => module.Name == plugin.Name);

    /// <param name="whenIdle">Waits until a reloaded module has finished starting.</param>
    public async Task RunAsync(Func<CancellationToken, Task> whenIdle, CancellationToken cancellationToken)
    {
        List<Handler> handlers = [.. await FindSchedulesAsync(cancellationToken), .. FindRoutes(), .. FindCommands(), .. FindPages()];
        var obstacle = handlers.Exists(static handler => handler.Skip is null) ? await IsolateAsync(whenIdle, cancellationToken) : null;
        foreach (var handler in handlers)
        {
            if ((handler.Skip ?? obstacle ?? (Status.Restarts > 0 ? "the module has exited" : null)) is { } reason)
            {
                Print("skipped", $"{handler.Name}: {reason}");
            }
            else
            {
                await TryAsync(handler, cancellationToken);
            }
        }
    }

    /// <returns>Why the handlers cannot be run safely, or null.</returns>
    private async Task<string?> IsolateAsync(Func<CancellationToken, Task> whenIdle, CancellationToken cancellationToken)
    {
        if (plugin.Manifest is { Capabilities.Rados: true })
        {
            return "the module uses librados, which needs a real cluster";
        }

        // A handler can reach the network or change the cluster through the modules that it calls.
        foreach (var module in others.Plugins.Append(plugin).Select(static each => each.Name))
        {
            if (await IsolateAsync(module, whenIdle, cancellationToken) is { } obstacle)
            {
                return obstacle;
            }
        }

        return null;
    }

    private async Task<string?> IsolateAsync(string module, Func<CancellationToken, Task> whenIdle, CancellationToken cancellationToken)
    {
        var observe = new JsonObject { ["prefix"] = "module mode", ["module"] = module, ["mode"] = "observe" };
        if (await ExecuteAsync(observe, cancellationToken) is { IsSuccess: false } refused)
        {
            return refused.Status;
        }

        if (host.IsOffline(module))
        {
            return null;
        }

        offline.IsOn = true;
        var problem = await host.ReloadAsync(module, cancellationToken);
        await whenIdle(cancellationToken);
        var subject = module == plugin.Name ? "the module" : $"the module {module}";
        if (problem is not null || host.Modules.Single(status => status.Name == module).Restarts > 0)
        {
            return $"{subject} does not start in observe mode without the network";
        }

        return host.IsOffline(module) ? null : $"{subject} cannot be sandboxed, so it could reach the network";
    }

    private async Task TryAsync(Handler handler, CancellationToken cancellationToken)
    {
        var (before, denials) = (Status, offline.Denials);
        var heldBefore = await FindLastHeldAsync(cancellationToken);
        warnings.Clear();
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(HandlerTimeout);
        ConcurrentQueue<string> missing = new();
        replay.ReplyMissing += missing.Enqueue;
        var result = await handler.Run(timeout.Token);
        replay.ReplyMissing -= missing.Enqueue;
        cancellationToken.ThrowIfCancellationRequested();

        var after = Status;
        var hasThrown = after.LastErrorTime != before.LastErrorTime;
        var isDenied = after.Denied > before.Denied;
        if (!isDenied && timeout.IsCancellationRequested)
        {
            Print("note", $"{handler.Name} did not finish within {HandlerTimeout.TotalSeconds:0} s");
        }
        else if (!isDenied && (hasThrown || !result.IsSuccess) && FindMissingModule(result) is { } required)
        {
            Print("note", $"{handler.Name} can be checked only with the module {required}");
        }
        else if (!isDenied && (hasThrown || !result.IsSuccess) && missing.TryPeek(out var reason))
        {
            ReportMissingReply(handler, reason);
        }
        else if (!isDenied && (hasThrown || !result.IsSuccess) && await FindLastHeldAsync(cancellationToken) > heldBefore)
        {
            Print("note", $"{handler.Name} failed after a change to the cluster, which this check holds back");
        }
        else if (!isDenied && !hasThrown)
        {
            // An error that the module returns on purpose, such as "not configured", is not a fault.
            Print(result.IsSuccess ? "ran" : "note", result.IsSuccess ? handler.Name : $"{handler.Name} returned: {result.Status}");
        }
        else if (!isDenied && offline.Denials > denials)
        {
            Print("note", $"{handler.Name} needs access that this check withholds, such as the network");
        }
        else
        {
            var text = warnings.IsEmpty ? result.Status : string.Join('\n', warnings);
            var advice = text.Contains("there is no module '", StringComparison.Ordinal)
                ? "\nAdd that module to requires.modules in the manifest, and pass '--with PATH' to check both together."
                : "";
            Problems.Add($"{handler.Name}: {text}{advice}");
        }
    }

    /// <summary>The required module whose absence has failed the handler. Any other failure is still a problem.</summary>
    private string? FindMissingModule(CommandResult result) => others.Missing.FirstOrDefault(name =>
        warnings.Append(result.Status).Any(text => text.Contains($"there is no module '{name}'", StringComparison.Ordinal)));

    /// <returns>The number of the last action that failed because observe mode held it back, or 0.</returns>
    private async Task<long> FindLastHeldAsync(CancellationToken cancellationToken)
    {
        if (plugin.Manifest is not { FailsHeldChanges: true })
        {
            return 0;
        }

        var list = new JsonObject { ["prefix"] = "module actions", ["module"] = plugin.Name, ["format"] = "json" };
        var actions = JsonNode.Parse((await ExecuteAsync(list, cancellationToken)).Output.Span)!.AsArray();
        return (long?)actions.LastOrDefault(static action => $"{action!["result"]}" == "observed")?["number"] ?? 0;
    }

    /// <summary>Without a recording, the check cannot know whether the handler works on Ceph.</summary>
    private void ReportMissingReply(Handler handler, string reason)
    {
        if (replay.HasRecording)
        {
            Problems.Add($"{handler.Name}: {reason}");
        }
        else
        {
            Print("note", $"{handler.Name} can be checked only with --from FILE: {reason}");
        }
    }

    private void Print(string verdict, string text) => Lines.Add($"  {verdict,-8} {ControlCharacters.Replace(text.TrimEnd())}");

    private async Task<IEnumerable<Handler>> FindSchedulesAsync(CancellationToken cancellationToken)
    {
        var list = new JsonObject { ["prefix"] = "module schedule ls", ["module"] = plugin.Name, ["format"] = "json" };
        return from schedule in JsonNode.Parse((await ExecuteAsync(list, cancellationToken)).Output.Span)!.AsArray()
               let name = $"{schedule["name"]}"
               let run = new JsonObject { ["prefix"] = "module schedule run", ["module"] = plugin.Name, ["schedule"] = name }
               select new Handler($"schedule {name}", Skip: null, token => ExecuteAsync(run, token));
    }

    private IEnumerable<Handler> FindRoutes() =>
        from route in ModuleRoute.All(host, plugin.Name)
        where route.Mount is null || route.Method == "GET"
        let isReadOnly = route is { Method: "GET", Permission: "r" }
        let skip = ReasonToSkip(isReadOnly, needsArguments: route.Mount is null && route.Path.Contains('{', StringComparison.Ordinal))
        let name = route.Mount is null ? $"route {route.Method} {route.Path}" : $"mount {route.Mount}"
        select new Handler(name, skip, token => RouteTrial.RunAsync(host, plugin.Name, route, token));

    private static string? ReasonToSkip(bool isReadOnly, bool needsArguments)
    {
        if (!isReadOnly)
        {
            return "it makes changes";
        }

        return needsArguments ? "it needs arguments" : null;
    }

    private IEnumerable<Handler> FindCommands() => host.Commands.Entries
        .Where(entry => entry.Owner == plugin.Name)
        .Select(entry => ForCommand($"command {entry.Prefix}", entry, []));

    private IEnumerable<Handler> FindPages()
    {
        foreach (var page in plugin.Manifest?.Pages ?? [])
        {
            foreach (var section in page.Sections.Where(static section => section.IsPolled))
            {
                // The host has already warned about a command that the module does not have.
                if (host.Commands.Find(section.Command) is { } entry)
                {
                    var arguments = section.Arguments.Select(static pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value));
                    yield return ForCommand($"page {page.Title} ({entry.Prefix})", entry, new(arguments) { ["format"] = "table-json" });
                }
            }
        }
    }

    private Handler ForCommand(string name, CommandEntry entry, JsonObject command)
    {
        var needsArguments = entry.Signature.Arguments.Any(argument => argument.IsRequired && !command.ContainsKey(argument.Name));
        var skip = ReasonToSkip(isReadOnly: entry.Declaration.Permission == "r", needsArguments);
        command["prefix"] = entry.Prefix;
        return new Handler(name, skip, token => ExecuteAsync(command, token));
    }

    private Task<CommandResult> ExecuteAsync(JsonObject command, CancellationToken cancellationToken) =>
        host.ExecuteAsync(new CommandRequest(command, default, CommandCaller.Local), cancellationToken);

    /// <param name="Skip">Why it is not run, or null.</param>
    private sealed record Handler(string Name, string? Skip, Func<CancellationToken, Task<CommandResult>> Run);
}
