using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Manager.Commands;

/// <summary>Runs the manager's built-in commands (<c>pg dump</c>, <c>osd df</c> …) and carries out their effects.</summary>
/// <param name="connectionsOf">The connections of an OSD.</param>
/// <param name="sendFenced">Runs an action that sends to OSDs, unless this manager is no longer active.</param>
internal sealed class BuiltInCommandExecutor(
    PgDocumentSource pgs,
    Func<PgMapSnapshot, BuiltInContext> context,
    Func<int, IEnumerable<PeerConnection>> connectionsOf,
    Func<Action, CancellationToken, Task<CommandResult>> sendFenced,
    Func<string, CancellationToken, Task<CommandResult>> askMonitors,
    Func<string, CancellationToken, Task<DaemonOptions?>> fetchMonitorOptions)
{
    // Listings of all PGs take hundreds of megabytes each in a large cluster, so they are built one at a time.
    private readonly TaskScheduler _listings = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

    public Action? ScrubOrderSent { get; init; }

    public async Task<CommandResult> ExecuteAsync(CommandEntry entry, CommandRequest request, CancellationToken cancellationToken)
    {
        if (CommandAdmission.Refuse(entry, request, out var admitted) is { } refusal)
        {
            return refusal;
        }

        var reply = await ReplyAsync(admitted, cancellationToken)
            ?? throw new InvalidOperationException($"'{request.Prefix}' is in the table and has no answer");
        BuiltInEffect.Send[] orders = [.. reply.Effects.OfType<BuiltInEffect.Send>()];
        if (orders.Length > 0 && await sendFenced(() => Send(orders), cancellationToken) is { IsSuccess: false } fenced)
        {
            return fenced;
        }

        var result = reply.Result;
        foreach (var effect in reply.Effects)
        {
            result = effect switch
            {
                BuiltInEffect.Send => result, // These were sent together, above.
                BuiltInEffect.AskMonitors ask => await AskMonitorsAsync(ask, cancellationToken),
                BuiltInEffect.FetchMonitorOptions fetch => await fetchMonitorOptions(fetch.Monitor, cancellationToken) is { } options
                    ? BuiltInCommands.Reply(admitted.Command, context(pgs.Map) with { OptionsOf = (_, _) => options })?.Result
                    : result,
            };
        }

        return result ?? throw new InvalidOperationException($"'{request.Prefix}' has neither an answer nor an effect that brings one");
    }

    private async Task<CommandResult> AskMonitorsAsync(BuiltInEffect.AskMonitors ask, CancellationToken cancellationToken)
    {
        var result = await askMonitors(ask.Command, cancellationToken);
        return result with
        {
            Output = (byte[])[.. ask.Output.Span, .. result.Output.Span],
            Status = ask.IsSilent && result.IsSuccess ? "" : result.Status,
        };
    }

    private void Send(BuiltInEffect.Send[] orders)
    {
        foreach (var order in orders)
        {
            foreach (var connection in connectionsOf(order.Osd))
            {
                if (connection.Send(order.Message) && order.Message is MOSDScrub2)
                {
                    ScrubOrderSent?.Invoke();
                }
            }
        }
    }

    private Task<BuiltInReply?> ReplyAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        return request.Prefix switch
        {
            // These usually take less CPU time than waking another thread.
            "pg stat" or "pg debug" or "pg dump_pools_json" or "osd pool stats" or "osd blocked-by" or "osd safe-to-destroy"
                or "service dump" or "service status" or "config show" or "device info" or "device ls-by-daemon" or "device ls-by-host" =>
                Task.FromResult(Reply()),
            "pg dump" or "pg dump_json" or "pg getmap" or "pg ls" or "pg ls-by-pool" =>
                Task.Factory.StartNew(ReplyIfWanted, cancellationToken, TaskCreationOptions.DenyChildAttach, _listings),
            _ => Task.Run(Reply, cancellationToken),
        };

        BuiltInReply? Reply()
        {
            using var lease = pgs.Borrow(); // So that later reports can reuse the snapshot's storage.
            return BuiltInCommands.Reply(request.Command, context(lease.Map));
        }

        BuiltInReply? ReplyIfWanted() =>
            request.HasClientGone() ? BuiltInReply.Refuse(Errno.Canceled, "the client has disconnected") : Reply();
    }
}
