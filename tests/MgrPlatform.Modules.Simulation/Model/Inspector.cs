using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>Looks at one module with an operator's commands, and passes the result to its model.</summary>
internal sealed class Inspector(World world, string module)
{
    /// <summary>Longer than the longest delay before the host retries a module that has failed.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(20);

    private static readonly TimeSpan CalmPause = TimeSpan.FromSeconds(2);

    /// <summary>Longer than the delay before the host retries a failed change, plus the idle interval of its loop.</summary>
    private static readonly TimeSpan DisturbedPause = TimeSpan.FromSeconds(20);

    private OperatorModel Model => world.Models[module];

    public static async Task<JsonNode?> ReadInfoAsync(Term term, string module)
    {
        var reply = await term.ExecuteAsync(new JsonObject { ["prefix"] = "module info", ["module"] = module, ["format"] = "json" });
        return reply.IsSuccess ? JsonNode.Parse(reply.Output.Span) : null;
    }

    public static int? VersionOf(JsonNode? info, string field = "version") =>
        (string?)info?["package"]?[field] is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Advances the time until all commands have ended, and the module is disabled, runs, or has defective code.</summary>
    /// <param name="mayBeDown">An obstacle remains, so the module need not run.</param>
    /// <returns>Null if that never happens.</returns>
    public async Task<Observation?> SettleAsync(bool mayBeDown = false)
    {
        var start = world.Time.Now;
        while (world.Time.Now - start < Timeout)
        {
            await world.Time.AdvanceAsync(1 + ((world.Time.Now - start).TotalSeconds / 10));
            var lastChange = world.Monitors.LastChangeOf(module);
            var isQuiet = world.Time.Now - lastChange > (Model.IsCalm ? CalmPause : DisturbedPause);
            if (!isQuiet || world.Operator.CommandsFor(module) > 0 || world.Monitors.Active is not { IsEnding: false } term)
            {
                continue;
            }

            var observation = ObserveAsync(term, mayBeDown);
            await world.Time.AdvanceUntilAsync(() => observation.IsCompleted, seconds: 10);
            if (observation.IsCompleted && await observation is { } seen && world.Monitors.LastChangeOf(module) == lastChange)
            {
                world.History.Note($"{module} has {seen}");
                Model.Settled(seen);
                return seen;
            }
        }

        var status = world.Monitors.Active?.Host.FindAgent(module)?.Status();
        world.History.Require(false, "a module does not settle", $"{module} is {status?.State}: {status?.Reason}");
        return null;
    }

    private async Task<Observation?> ObserveAsync(Term term, bool mayBeDown)
    {
        if (await ReadInfoAsync(term, module) is not { } info || (bool?)info["package"]?["watched"] == true
            || term.Checks.ContainsKey("MGR_MODULE_CHANGE"))
        {
            return null;
        }

        var data = new StoreContent(world.Monitors.KeysOf(module), (int)info["store_version"]!, (int?)info["store_migrating_from"]);
        var code = VersionOf(info) is { } version ? world.Versions[$"{version}"] : world.Wanted[module];
        var isDefective = code.IsBroken || (code.CanFail && (data.MigratingFrom ?? data.Version) < code.StoreVersion);
        var serving = world.Runners.Find(run => run.Term == term && run.Code.Name == module && run.HasStarted);
        if (world.Monitors.Enabled.Contains(module) && serving?.Code != code && !isDefective && !mayBeDown)
        {
            return null;
        }

        // The options of an upgrade are stored only when its predecessor has exited, which broken code never causes.
        var working = serving ?? world.Runners.Find(run => run.Term == term && run.Code.Name == module && run.IsMigrating);
        if (!mayBeDown && working is not null && working.Code != code)
        {
            working.Crash();
            return null;
        }

        List<StoreContent> copies = [];
        while (copies.Count < info["store_copies"]!.AsArray().Count)
        {
            var command = new JsonObject { ["prefix"] = "module export", ["module"] = module, ["copy"] = copies.Count + 1L };
            var reply = await term.ExecuteAsync(command);
            world.History.Require(reply.Code is 0 or -Errno.Stale, "a listed copy cannot be exported", reply.Status);
            if (!reply.IsSuccess)
            {
                return null;
            }

            copies.Add(StoreContent.OfExport(reply.Output.Span));
        }

        var option = world.Monitors.Options.GetValueOrDefault(StoreKey.Of(module, Code.OptionName));
        return new Observation(VersionOf(info), VersionOf(info, "previous_version"), option, data, copies);
    }
}
