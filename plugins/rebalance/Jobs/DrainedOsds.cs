using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>
/// The OSDs that plans must not fill. They are marked in the cluster's configuration, which every manager, sidecar and <c>mgrp run</c>
/// can read. This record, in the module's own store, has only those whose mark is not there yet or cannot be set.
/// </summary>
/// <param name="Osds">The end of each OSD's UUID, because a replacement gets the same ID. Whole UUIDs would fill the value.</param>
internal sealed record DrainedOsds(int Format, Dictionary<int, string> Osds)
{
    private const string Key = "drained";
    private const string Mark = "mgrp_drained";
    private const int CurrentFormat = 1;

    public static async Task<HashSet<int>> ReadAsync(ModuleHost host, PlacementModel model, CancellationToken cancellationToken) =>
        [.. await ReadLocalAsync(host, cancellationToken), .. MarkedIn(model)];

    public static async Task AddAsync(ModuleHost host, IEnumerable<int> osds, CancellationToken cancellationToken) =>
        await WriteLocalAsync(host, osds.Union(await ReadLocalAsync(host, cancellationToken)), cancellationToken);

    /// <summary>Call it before a new drain replaces the record of a cancelled one.</summary>
    public static Task ForgetCancelledAsync(ModuleHost host, CancellationToken cancellationToken) =>
        host.Store.Get(Key) is null ? Task.CompletedTask : AddAsync(host, [], cancellationToken);

    /// <summary>Tries to mark the OSDs that only this module knows to be drained. <c>rebalance status</c> reports a failure.</summary>
    /// <param name="isDrain">Only the drain marks the OSDs that it is draining, because it may have run in observe mode.</param>
    public static async Task ShareAsync(ModuleHost host, bool isDrain, CancellationToken cancellationToken)
    {
        var local = await ReadLocalAsync(host, cancellationToken);
        local.ExceptWith(isDrain ? [] : await AddedByDrainAsync(host, static job => !job.IsFinished, cancellationToken));
        var osds = await ListAsync(host, local, cancellationToken);
        var commands = osds.Select(static osd => new JsonObject
        {
            ["prefix"] = "config set",
            ["who"] = $"osd.{osd.Id}",
            ["name"] = Mark,
            ["value"] = osd.Uuid,
            ["force"] = true,
        });
        await MonitorCommands.SendAsync(host, commands, cancellationToken);
    }

    /// <summary>Drops marked OSDs from the module's store, so that it does not keep them drained after an undrain elsewhere.</summary>
    public static async Task ForgetSharedAsync(ModuleHost host, PlacementModel model, CancellationToken cancellationToken)
    {
        var local = await ReadLocalAsync(host, cancellationToken);
        if (local.Overlaps(MarkedIn(model)))
        {
            await WriteLocalAsync(host, local.Except(MarkedIn(model)), cancellationToken);
        }
    }

    /// <returns>How many of the OSDs were drained.</returns>
    public static async Task<int> ReleaseAsync(
        ModuleHost host, PlacementModel model, IEnumerable<int> osds, CancellationToken cancellationToken)
    {
        var local = await ReadLocalAsync(host, cancellationToken);
        var released = local.Union(MarkedIn(model)).Intersect(osds).ToList();
        var marked = released.Intersect(MarkedIn(model)).ToList();
        var commands = marked.Select(static osd => new JsonObject { ["prefix"] = "config rm", ["who"] = $"osd.{osd}", ["name"] = Mark });
        await MonitorCommands.SendAsync(host, commands, cancellationToken);

        // The commands can fail, and observe mode holds them back.
        var left = marked.Count > 0 ? marked.Intersect(MarkedIn(await host.GetPlacementModelAsync(cancellationToken))).ToList() : [];
        if (left.Count > 0)
        {
            var lines = string.Join(" && ", left.Select(UnmarkCommand));
            throw new CommandException(ErrorCode.AccessDenied, $"the cluster still marks the OSDs as drained; run: {lines}");
        }

        await WriteLocalAsync(host, local.Except(released), cancellationToken);
        return released.Count;
    }

    /// <summary>The commands that mark those of the OSDs that the cluster does not mark yet.</summary>
    public static async Task<List<string>> MarkCommandsAsync(
        ModuleHost host, PlacementModel model, IEnumerable<int> osds, CancellationToken cancellationToken)
    {
        var unmarked = await ListAsync(host, [.. osds.Except(MarkedIn(model))], cancellationToken);
        return [.. unmarked.Select(static osd => $"ceph config set osd.{osd.Id} {Mark} {osd.Uuid} --force")];
    }

    public static string UnmarkCommand(int osd) => $"ceph config rm osd.{osd} {Mark}";

    public HashSet<int> FindIn(OsdMapDocument map) => Format == CurrentFormat
        ? [.. map.Osds.Where(osd => Osds.GetValueOrDefault(osd.Id) == TagOf(osd)).Select(static osd => osd.Id)]
        : throw new CommandException(ErrorCode.NotSupported, $"the list of drained OSDs has format {Format}; upgrade this manager");

    private static IEnumerable<int> MarkedIn(PlacementModel model) =>
        model.Osds.Values.Where(static osd => osd.IsDrained).Select(static osd => osd.Id);

    /// <summary>A cancelled drain leaves its OSDs in the record if its clean-up was skipped, as for one that ran in observe mode.</summary>
    private static async Task<HashSet<int>> ReadLocalAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        if (host.Store.GetJson<DrainedOsds>(Key) is not { } stored)
        {
            return [];
        }

        var osds = stored.FindIn(await host.GetAsync<OsdMapDocument>(cancellationToken));
        osds.ExceptWith(osds.Count == 0 ? [] : await AddedByDrainAsync(host, static job => job.Status == "cancelled", cancellationToken));
        return osds;
    }

    private static async Task<IEnumerable<int>> AddedByDrainAsync(
        ModuleHost host, Func<Job, bool> isMeant, CancellationToken cancellationToken) =>
        (await host.Jobs.ListAsync(cancellationToken)).Where(job => job.Name == RebalanceModule.DrainJob && isMeant(job))
            .Select(JobRunner.StateOf).SelectMany(static state => state.Drain!.Except(state.DrainedBefore));

    private static async Task WriteLocalAsync(ModuleHost host, IEnumerable<int> osds, CancellationToken cancellationToken)
    {
        var tags = (await ListAsync(host, [.. osds], cancellationToken)).ToDictionary(static osd => osd.Id, TagOf);
        await host.Store.SetJsonAsync(Key, new DrainedOsds(CurrentFormat, tags), cancellationToken);
    }

    private static async Task<IEnumerable<Osd>> ListAsync(ModuleHost host, HashSet<int> ids, CancellationToken cancellationToken) =>
        ids.Count == 0 ? [] : (await host.GetAsync<OsdMapDocument>(cancellationToken)).Osds.Where(osd => ids.Contains(osd.Id));

    private static string TagOf(Osd osd) => osd.Uuid[^8..];
}
