using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Simulation.Model;

namespace MgrPlatform.Modules.Simulation;

/// <summary>What people do to modules.</summary>
internal sealed class Operator(World world)
{
    private readonly Dictionary<string, int> _packageCommands = [];
    private readonly List<string> _purging = [];
    private readonly Dictionary<string, byte[]> _exports = [];

    /// <summary>The values that it has given to options without an upgrade. A purge resets an option.</summary>
    private readonly HashSet<(string Module, string? Value)> _options = [];

    /// <summary>The requests that must end.</summary>
    private readonly List<(string What, Task Reply)> _requests = [];
    private int _lastId;

    /// <summary>The number of package commands in progress for a module.</summary>
    public int CommandsFor(string module) => _packageCommands.GetValueOrDefault(module);

    public bool IsPurging(string module) => _purging.Contains(module);

    /// <summary>Whether code may see this value, which is true for its own and for one that an operator has chosen.</summary>
    public bool MayHaveOption(Code code, string? value) => value == code.Option || _options.Contains((code.Name, value));

    public void RequireReplies()
    {
        foreach (var (what, reply) in _requests)
        {
            world.History.Require(reply.IsCompletedSuccessfully, "a call does not end", $"{what} {reply.Exception}");
        }

        _requests.Clear();
    }

    /// <summary>Makes a version known, so that it can be saved or sent.</summary>
    public Code Register(Code code)
    {
        world.History.Note($"publishing {code}");
        world.Versions[$"{code.Version}"] = code;
        world.Upgrades.NoteActivity();
        if (code.Has(Traits.MigratesStore))
        {
            world.Models.TryAdd(code.Name, new OperatorModel(world, code.Name));
        }

        return code;
    }

    /// <summary>Saves a new version on all managers, or applies it as a package.</summary>
    public void Publish(Code code)
    {
        Register(code);
        if (code.Has(Traits.Package))
        {
            Track($"apply {code.Name} {code.Version}", ApplyAsync(code));
        }
        else
        {
            world.Wanted[code.Name] = code;
            world.Models.GetValueOrDefault(code.Name)?.Saved(code);
            world.Managers.ForEach(manager => manager.Disk.Save(code));
        }
    }

    public Task<CommandResult> SendAsync(Order order)
    {
        var reply = ChangeAsync(order);
        Track(order.ToJson().ToJsonString(), reply);
        return reply;
    }

    /// <summary>Like <c>ceph config set</c>. The monitors cannot order it with a package command, so none may be in progress.</summary>
    public void SetOption(string module, string value)
    {
        _options.Add((module, value));
        world.Models[module].OptionSet(value);
        world.Monitors.SetOption(StoreKey.Of(module, Code.OptionName), value);
        world.Monitors.Acknowledged = world.Monitors.Commits;
    }

    /// <summary>Imports the module's last export, or makes a new one.</summary>
    public void TransferData(string module)
    {
        if (_exports.TryGetValue(module, out var file) && !world.OneIn(3))
        {
            _ = SendAsync(new Order.Import(module, [.. file]));
        }
        else
        {
            Track($"module export {module}", ExportAsync(module));
        }
    }

    public void Disable(string module)
    {
        world.Runners.FindAll(runner => runner.Code.Name == module).ForEach(static runner => runner.IsDisabledByOperator = true);
        world.Upgrades.NoteDisabled(module);
        world.Monitors.SetEnabled(module, isEnabled: false);
    }

    public void Enable(string module) => world.Monitors.SetEnabled(module, isEnabled: true);

    /// <summary>Disables the module, purges it, and enables it again.</summary>
    public async Task PurgeAsync(string module)
    {
        if (world.Monitors.Outage.IsDown || IsPurging(module))
        {
            return;
        }

        var isInStep = world.Runners.Exists(static run => run.Steps.Count > 0);
        Disable(module);
        if ((await SendAsync(new Order.Purge(module))).IsSuccess && module == JobOperator.Module)
        {
            world.History.Count(isInStep ? "purges during a step" : "purges between steps");
        }

        await world.Monitors.CommitAsync(() => Enable(module));
    }

    public Task<string?> ReloadAsync(Term term, string module)
    {
        var reply = term.Host.ReloadAsync(module, CancellationToken.None);
        Track($"module reload {module}", reply);
        return reply;
    }

    public Task<CommandResult> CallAsync(Term term, string prefix) => CallAsync(term, new JsonObject { ["prefix"] = prefix });

    public Task<CommandResult> CallAsync(Term term, JsonObject command)
    {
        var reply = term.ExecuteAsync(command);
        Track(command.ToJsonString(), reply);
        return reply;
    }

    /// <summary>Sends the commands of <c>mgrp module apply</c>.</summary>
    private async Task ApplyAsync(Code code)
    {
        var isFirst = world.Monitors.FindInstallation(code.Name) is null;
        var seconds = !isFirst && world.OneIn(2) ? world.AnyOf(0L, 1L, 20L) : (long?)null;
        if ((await ChangeAsync(new Order.Upgrade(code) { IsFirst = isFirst, WatchSeconds = seconds })).IsSuccess
            && (await SendAsync(new JsonObject { ["prefix"] = "module wait", ["module"] = code.Name, ["timeout"] = 30L })).IsSuccess)
        {
            world.Upgrades.CheckSuccessfulWait(code.Name);
        }
    }

    private async Task ExportAsync(string module)
    {
        if (await SendAsync(new JsonObject { ["prefix"] = "module export", ["module"] = module }) is { IsSuccess: true } result)
        {
            world.Models[module].Exported(StoreContent.OfExport(result.Output.Span));
            _exports[module] = result.Output.ToArray();
        }
    }

    private async Task<CommandResult> ChangeAsync(Order order)
    {
        var module = order.Module;
        var input = (order as Order.Import)?.File;
        if (order is Order.Upgrade upgrade)
        {
            world.History.Jobs.UpgradeRequested(upgrade.Code);
            input = upgrade.Code.Pack(world.Scratch);
        }
        else if (order is Order.Purge)
        {
            _purging.Add(module);
            _options.Add((module, null));
        }

        world.History.HasForcedData |= order.IsForced;
        _packageCommands[module] = CommandsFor(module) + 1;
        var result = await SendAsync(order.ToJson(), input, order);
        _packageCommands[module]--;
        if (order is Order.Purge && _purging.Remove(module) && result.IsSuccess && module == JobOperator.Module)
        {
            world.History.Jobs.PurgeSucceeded();
        }

        return result;
    }

    /// <summary>Like Ceph's clients, it sends the command again if the manager is replaced before it has replied.</summary>
    private async Task<CommandResult> SendAsync(JsonObject command, byte[]? input = null, Order? order = null)
    {
        var model = order is null ? null : world.Models.GetValueOrDefault(order.Module);
        var id = $"{++_lastId}";
        while (true)
        {
            if (world.Monitors.Active is { IsEnding: false } term)
            {
                if (order is Order.Rollback { From: null } rollback)
                {
                    var seen = Inspector.VersionOf(await Inspector.ReadInfoAsync(term, order.Module));
                    order = rollback with { From = world.Versions.GetValueOrDefault($"{seen}") };
                    command = order.ToJson();
                }

                var attempt = new Attempt(order!, term);
                world.History.Note($"sending {command.ToJsonString()}");
                model?.Sent(attempt);
                var reply = term.ExecuteAsync(command, input, id, term.Ending);
                term.Commands.Add(reply);
                await Task.WhenAny(reply, term.Ended);
                if (!term.IsEnding && term.IsActive)
                {
                    world.History.Require(!reply.IsFaulted, "a command has an internal error", reply.Exception);
                    var result = reply.IsFaulted ? CommandResult.Failure(Errno.InputOutput, "internal error") : await reply;
                    world.History.Note($"{command.ToJsonString()} returns {result.Code}: {result.OutputText.Trim()} {result.Status}");
                    if (result.Code == -Errno.Busy && result.Status.Contains("no code for", StringComparison.Ordinal))
                    {
                        world.History.Count("upgrades refused for a job");
                    }

                    model?.Replied(attempt, result);
                    return result;
                }

                if (order is { IsSentOnce: true })
                {
                    return CommandResult.Failure(Errno.Canceled, "the client has given up");
                }

                await world.Breakpoints.PassAsync("client: resend");
            }

            await world.DelayUpToAsync(4);
        }
    }

    private void Track(string what, Task reply) => _requests.Add(($"'{what}' of {world.Time.Now.TotalSeconds:0.000} s", reply));
}
