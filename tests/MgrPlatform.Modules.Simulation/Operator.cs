using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Simulation;

/// <summary>What people do to modules.</summary>
internal sealed class Operator(World world)
{
    /// <summary>The requests that must end.</summary>
    public List<(string What, Task Reply)> Requests { get; } = [];

    public void Publish(Code code, bool isBroken = false)
    {
        var next = code with
        {
            Version = world.Versions.Count + 1,
            IsBroken = isBroken,
            Standby = code.Has(Traits.ChangesStandbyMode) ? world.AnyOf("warm", "warm", "cold", "serve") : code.Standby,
            StoreVersion = code.StoreVersion + (code.Has(Traits.DeclaresStoreVersion) && world.OneIn(2) ? 1 : 0),
        };
        world.Versions[$"{next.Version}"] = next;
        world.Wanted[code.Name] = next;
        if (code.Has(Traits.Package))
        {
            world.Monitors.Install(next, isRollback: false);
        }
        else
        {
            world.Managers.ForEach(manager => manager.Disk.Save(next));
        }
    }

    /// <returns>False if the command would refuse.</returns>
    public bool RollBack(Code code)
    {
        if (world.Monitors.FindInstallation(code.Name)?.Previous is not { } package
            || world.Versions[package.Version].StoreVersion != code.StoreVersion)
        {
            return false;
        }

        world.Wanted[code.Name] = world.Versions[package.Version];
        world.Monitors.Install(world.Wanted[code.Name], isRollback: true);
        return true;
    }

    public void Disable(string module)
    {
        world.Runners.FindAll(runner => runner.Code.Name == module).ForEach(static runner => runner.IsDisabledByOperator = true);
        world.Monitors.SetEnabled(module, isEnabled: false);
    }

    public Task<string?> ReloadAsync(Term term, string module) =>
        Track($"module reload {module}", term.Host.ReloadAsync(module, CancellationToken.None));

    public Task<CommandResult> CallAsync(Term term, string prefix)
    {
        var request = new CommandRequest(new JsonObject { ["prefix"] = prefix }, default, CommandCaller.Local);
        return Track(prefix, term.Host.ExecuteAsync(request, CancellationToken.None));
    }

    private Task<T> Track<T>(string what, Task<T> reply)
    {
        Requests.Add(($"'{what}' of {world.Time.Now.TotalSeconds:0.000} s", reply));
        return reply;
    }
}
