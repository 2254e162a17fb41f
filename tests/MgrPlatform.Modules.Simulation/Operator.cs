using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Simulation;

/// <summary>What people do to modules.</summary>
internal sealed class Operator(World world)
{
    private readonly Dictionary<string, int> _packageCommands = [];
    private readonly HashSet<string> _purging = [];
    private readonly List<string> _restoring = [];
    private readonly List<string> _rollingBack = [];
    private readonly Dictionary<string, byte[]> _exports = [];

    /// <summary>The requests that must end.</summary>
    public List<(string What, Task Reply)> Requests { get; } = [];

    /// <summary>The number of package commands in progress for a module.</summary>
    public int CommandsFor(string module) => _packageCommands.GetValueOrDefault(module);

    public bool IsPurging(string module) => _purging.Contains(module);

    public bool IsRollingBack(string module) => _rollingBack.Contains(module);

    public bool IsRestoring(string module) => _restoring.Contains(module);

    /// <summary>Saves a new version on all managers, or applies it as a package.</summary>
    public void Publish(Code code)
    {
        world.History.Note($"publishing {code}");
        world.Versions[$"{code.Version}"] = code;
        world.Upgrades.NoteActivity();
        if (code.Has(Traits.Package))
        {
            world.History.Jobs.UpgradeRequested(code);
            Track($"apply {code.Name} {code.Version}", ApplyAsync(code));
        }
        else
        {
            world.Wanted[code.Name] = code;
            world.Managers.ForEach(manager => manager.Disk.Save(code));
        }
    }

    public void RollBack(string module, bool restoresData) => Track($"module rollback {module}", RollBackAsync(module, restoresData));

    /// <summary>Imports the module's last export, or makes a new one.</summary>
    public void TransferData(string module)
    {
        if (_exports.TryGetValue(module, out var file) && !world.OneIn(3))
        {
            Track($"module import {module}", ChangePackageAsync(module, new JsonObject { ["prefix"] = "module import" }, file));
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

    /// <summary>An operator who is purging a module enables it only afterwards.</summary>
    public void Enable(string module) => world.Monitors.SetEnabled(module, isEnabled: !IsPurging(module));

    /// <summary>Disables the module, purges it, and enables it again.</summary>
    public async Task PurgeAsync(string module)
    {
        if (world.Monitors.Outage.IsDown || !_purging.Add(module))
        {
            return;
        }

        var isInStep = world.Runners.Exists(static run => run.IsInStep);
        Disable(module);
        var reply = SendAsync(new JsonObject { ["prefix"] = "module purge", ["module"] = module, ["yes_i_really_mean_it"] = true });
        Track($"module purge {module}", reply);
        if ((await reply).IsSuccess)
        {
            world.History.Count(isInStep ? "purges during a step" : "purges between steps");
            world.History.Jobs.PurgeSucceeded();
        }

        _purging.Remove(module);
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
        var reply = term.Host.ExecuteAsync(ToRequest(command, input: null), CancellationToken.None);
        Track(command.ToJsonString(), reply);
        return reply;
    }

    private static CommandRequest ToRequest(JsonObject command, byte[]? input) =>
        new(JsonNode.Parse(command.ToJsonString())!.AsObject(), input, CommandCaller.Local);

    /// <summary>Sends the commands of <c>mgrp module apply</c>.</summary>
    private async Task ApplyAsync(Code code)
    {
        var isInstalled = world.Monitors.FindInstallation(code.Name) is not null;
        var command = new JsonObject { ["prefix"] = isInstalled ? "module upgrade" : "module install" };
        if (isInstalled && world.OneIn(2))
        {
            command["watch_seconds"] = world.AnyOf(0L, 1L, 20L);
        }

        if (code.Option is null)
        {
            command["reset_option"] = new JsonArray(Code.OptionName);
        }
        else
        {
            command["option"] = new JsonArray($"{Code.OptionName}={code.Option}");
        }

        if ((await ChangePackageAsync(code.Name, command, code.Pack(world.Scratch))).IsSuccess
            && (await SendAsync(new JsonObject { ["prefix"] = "module wait", ["module"] = code.Name, ["timeout"] = 30L })).IsSuccess)
        {
            world.Upgrades.CheckSuccessfulWait(code.Name);
        }
    }

    private async Task RollBackAsync(string module, bool restoresData)
    {
        var command = new JsonObject { ["prefix"] = "module rollback" };
        if (restoresData)
        {
            command["restore_data"] = true;
            _restoring.Add(module);
        }

        _rollingBack.Add(module);
        await ChangePackageAsync(module, command);
        _rollingBack.Remove(module);
        if (restoresData)
        {
            _restoring.Remove(module);
        }
    }

    private async Task ExportAsync(string module)
    {
        if (await SendAsync(new JsonObject { ["prefix"] = "module export", ["module"] = module }) is { IsSuccess: true } result)
        {
            world.History.Data.CheckExport(result.Output);
            _exports[module] = result.Output.ToArray();
        }
    }

    private async Task<CommandResult> ChangePackageAsync(string module, JsonObject command, byte[]? input = null)
    {
        command["module"] = module;
        _packageCommands[module] = CommandsFor(module) + 1;
        var result = await SendAsync(command, input);
        _packageCommands[module]--;
        return result;
    }

    /// <summary>Like Ceph's clients, it sends the command again if the manager is replaced before it has replied.</summary>
    private async Task<CommandResult> SendAsync(JsonObject command, byte[]? input = null)
    {
        while (true)
        {
            if (world.Monitors.Active is { IsEnding: false } term)
            {
                world.History.Note($"sending {command.ToJsonString()}");
                var reply = term.Host.ExecuteAsync(ToRequest(command, input), term.Ending);
                term.Commands.Add(reply);
                await Task.WhenAny(reply, term.Ended);
                if (!term.IsEnding && term.IsActive)
                {
                    var result = await reply;
                    world.History.Note($"{command.ToJsonString()} returns {result.Code}: {result.OutputText.Trim()} {result.Status}");
                    if (result.Code == -Errno.Busy && result.Status.Contains("no code for", StringComparison.Ordinal))
                    {
                        world.History.Count("upgrades refused for a job");
                    }

                    return result;
                }
            }

            await world.DelayUpToAsync(4);
        }
    }

    private void Track(string what, Task reply) => Requests.Add(($"'{what}' of {world.Time.Now.TotalSeconds:0.000} s", reply));
}
