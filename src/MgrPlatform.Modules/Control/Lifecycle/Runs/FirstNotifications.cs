using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// Lets a new run catch up with the cluster. A module that keeps state or raises health checks in <c>notify</c> would otherwise report its
/// initial state until the next change.
/// </summary>
internal static class FirstNotifications
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The types that announce a state and not a single event. Each is also the name of a document.</summary>
    private static readonly string[] Types =
    [
        NotifyTypes.MonMap, NotifyTypes.MonStatus, NotifyTypes.OsdMap, NotifyTypes.FsMap, NotifyTypes.ServiceMap, NotifyTypes.PgSummary,
        NotifyTypes.Health,
    ];

    /// <summary>Notifies a run of each document that it has declared. A module for ceph-mgr does not expect that.</summary>
    public static void Send(ModuleRun run, IModuleBackend backend)
    {
        foreach (var type in TypesOf(run))
        {
            // The backend announces a missing document when it arrives.
            var version = backend.FindDocument(type)?.Version;
            run.Notifications.CatchUp(type, version is null ? null : new BackendEvent.Notified(type, JsonValue.Create(""), version.Value));
        }
    }

    public static IEnumerable<string> TypesOf(ModuleRun run) =>
        run.Plugin.IsCephPlugin ? [] : Types.Intersect(run.Declarations.NotifyTypes);

    /// <summary>Whether a run has yet to reply to what <see cref="Send"/> sends.</summary>
    public static bool AreUnanswered(ModuleRun run) => !TypesOf(run).All(type => run.Notifications.HasCaughtUp(type, mustSucceed: false));

    /// <summary>Whether the module has yet to handle them without an error. Code that has never loaded here may declare any type.</summary>
    public static bool AreDue(ModuleAgent? agent) => agent?.Current is { } run
        ? !TypesOf(run).All(type => run.Notifications.HasCaughtUp(type, mustSucceed: true))
        : agent?.Plugin?.IsCephPlugin != true
            && (agent?.Declarations is not { Json.IsEmpty: false } known || Types.Intersect(known.NotifyTypes).Any());

    /// <summary>Waits for them before a command, because <c>mgrp run</c> sends that as soon as the module has started.</summary>
    /// <returns>The declared types of which the module has handled no notification.</returns>
    public static async Task<IReadOnlyList<string>> DeliverAsync(
        ModuleAgent agent, Func<string, bool> hasDocument, CancellationToken cancellationToken)
    {
        string[] Declared() => [.. Types.Intersect(agent.Current?.Declarations.NotifyTypes ?? [])];
        if (Declared().Length == 0)
        {
            return [];
        }

        // Only an open run gets notifications. The current one may never open, for example if it migrates the stored data.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        return await agent.Gate.CallAsync(
            static _ => false, run => DeliverToAsync(run, hasDocument, cancellationToken), Declared, limit.Token);
    }

    private static async Task<string[]> DeliverToAsync(
        ModuleRun run, Func<string, bool> hasDocument, CancellationToken cancellationToken)
    {
        var declared = Types.Intersect(run.Declarations.NotifyTypes).ToList();
        var handled = await Task.WhenAll(declared.Select(
            async type => hasDocument(type) && await run.Notifications.WhenFirstHandledAsync(type, Timeout, cancellationToken)));
        return [.. declared.Where((_, index) => !handled[index])];
    }
}
