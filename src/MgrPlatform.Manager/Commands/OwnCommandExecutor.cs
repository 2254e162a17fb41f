using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Manager.Commands;

/// <summary>Runs the manager's built-in commands (<c>pg dump</c>, <c>osd df</c> …) and carries out their effects.</summary>
/// <param name="connectionsOf">The connections of an OSD.</param>
/// <param name="sendFenced">Runs an action that sends to OSDs, unless this manager is no longer active.</param>
internal sealed class OwnCommandExecutor(
    PgDocumentSource pgs,
    Func<PgMapSnapshot, OwnContext> context,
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

        var answer = await AnswerAsync(admitted, cancellationToken)
            ?? throw new InvalidOperationException($"'{request.Prefix}' is in the table and has no answer");
        OwnEffect.Send[] orders = [.. answer.Effects.OfType<OwnEffect.Send>()];
        if (orders.Length > 0 && await sendFenced(() => Send(orders), cancellationToken) is { IsSuccess: false } fenced)
        {
            return fenced;
        }

        var result = answer.Result;
        foreach (var effect in answer.Effects.Where(static effect => effect is not OwnEffect.Send))
        {
            switch (effect)
            {
                case OwnEffect.AskMonitors ask:
                    result = await askMonitors(ask.Command, cancellationToken);
                    result = result with { Output = (byte[])[.. ask.Output.Span, .. result.Output.Span] };
                    break;
                case OwnEffect.FetchMonitorOptions fetch:
                    if (await fetchMonitorOptions(fetch.Monitor, cancellationToken) is { } options)
                    {
                        result = OwnCommands.Answer(admitted.Command, context(pgs.Map) with { OptionsOf = (_, _) => options })?.Result;
                    }

                    break;
                default:
                    throw new InvalidOperationException($"the manager does not know {effect.GetType().Name}");
            }
        }

        return result ?? throw new InvalidOperationException($"'{request.Prefix}' has neither an answer nor an effect that brings one");
    }

    private void Send(OwnEffect.Send[] orders)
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

    private Task<OwnAnswer?> AnswerAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        return request.Prefix switch
        {
            // These usually take less CPU time than waking another thread.
            "pg stat" or "pg debug" or "pg dump_pools_json" or "osd pool stats" or "osd blocked-by" or "osd safe-to-destroy"
                or "service dump" or "service status" or "config show" or "device info" or "device ls-by-daemon" or "device ls-by-host" =>
                Task.FromResult(Answer()),
            "pg dump" or "pg dump_json" or "pg getmap" or "pg ls" or "pg ls-by-pool" =>
                Task.Factory.StartNew(AnswerIfWanted, cancellationToken, TaskCreationOptions.DenyChildAttach, _listings),
            _ => Task.Run(Answer, cancellationToken),
        };

        OwnAnswer? Answer()
        {
            using var lease = pgs.Borrow(); // So that later reports can reuse the snapshot's storage.
            return OwnCommands.Answer(request.Command, context(lease.Map));
        }

        OwnAnswer? AnswerIfWanted() => request.HasClientGone() ? OwnAnswer.Refuse(Errno.Canceled, "the client has disconnected") : Answer();
    }
}
