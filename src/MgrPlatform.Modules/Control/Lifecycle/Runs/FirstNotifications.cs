using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// Lets a module catch up with the cluster before a command. A module that keeps state in <c>notify</c> would otherwise report its initial
/// state, because <c>mgrp run</c> sends the command as soon as the module has started.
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
