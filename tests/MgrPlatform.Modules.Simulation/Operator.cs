using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Simulation;

/// <summary>What people do to modules.</summary>
internal sealed class Operator(World world)
{
    private readonly Dictionary<string, int> _packageCommands = [];

    /// <summary>The requests that must end.</summary>
    public List<(string What, Task Reply)> Requests { get; } = [];

    /// <summary>The number of package commands in progress for a module.</summary>
    public int CommandsFor(string module) => _packageCommands.GetValueOrDefault(module);

    /// <summary>Saves a new version on all managers, or applies it as a package.</summary>
    public void Publish(Code code)
    {
        world.History.Note($"publishing {code}");
        world.Versions[$"{code.Version}"] = code;
        world.Upgrades.NoteActivity();
        if (code.Has(Traits.Package))
        {
            Track($"apply {code.Name} {code.Version}", ApplyAsync(code));
        }
        else
        {
            world.Wanted[code.Name] = code;
            world.Managers.ForEach(manager => manager.Disk.Save(code));
        }
    }

    public void RollBack(string module) =>
        Track($"module rollback {module}", ChangePackageAsync(module, new JsonObject { ["prefix"] = "module rollback" }));

    public void Disable(string module)
    {
        world.Runners.FindAll(runner => runner.Code.Name == module).ForEach(static runner => runner.IsDisabledByOperator = true);
        world.Upgrades.NoteDisabled(module);
        world.Monitors.SetEnabled(module, isEnabled: false);
    }

    public Task<string?> ReloadAsync(Term term, string module)
    {
        var reply = term.Host.ReloadAsync(module, CancellationToken.None);
        Track($"module reload {module}", reply);
        return reply;
    }

    public Task<CommandResult> CallAsync(Term term, string prefix)
    {
        var request = new CommandRequest(new JsonObject { ["prefix"] = prefix }, default, CommandCaller.Local);
        var reply = term.Host.ExecuteAsync(request, CancellationToken.None);
        Track(prefix, reply);
        return reply;
    }

    /// <summary>Sends the commands of <c>mgrp module apply</c>.</summary>
    private async Task ApplyAsync(Code code)
    {
        var isInstalled = world.Monitors.FindInstallation(code.Name) is not null;
        var command = new JsonObject { ["prefix"] = isInstalled ? "module upgrade" : "module install" };
        if (isInstalled && world.OneIn(2))
        {
            command["watch_seconds"] = world.AnyOf(0L, 1L, 20L);
        }

        if ((await ChangePackageAsync(code.Name, command, code.Pack(world.Scratch))).IsSuccess)
        {
            await world.Monitors.CommitAsync(() => world.Monitors.SetOption($"mgr/{code.Name}/{Code.OptionName}", code.Option));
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
                var request = new CommandRequest(JsonNode.Parse(command.ToJsonString())!.AsObject(), input, CommandCaller.Local);
                var reply = term.Host.ExecuteAsync(request, term.Ending);
                await Task.WhenAny(reply, term.Ended);
                if (!term.IsEnding)
                {
                    var result = await reply;
                    world.History.Note($"{command.ToJsonString()} returns {result.Code}: {result.OutputText.Trim()} {result.Status}");
                    return result;
                }
            }

            await world.DelayUpToAsync(4);
        }
    }

    private void Track(string what, Task reply) => Requests.Add(($"'{what}' of {world.Time.Now.TotalSeconds:0.000} s", reply));
}
