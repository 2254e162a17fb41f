using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Routes requests to their handler: this monitor, a service, or the leader. A request that cannot be served yet is queued and retried
/// after every state change. The commands that one client sends to one service run in the order of their arrival.
/// </summary>
internal sealed class RequestDispatcher(
    MonitorContext monitor, LeaderForwarder forwarder, ManagerForwarder managers, Proposer proposals, CommandDispatcher commands,
    ReplyCache replies)
{
    private readonly SortedDictionary<MessageType, MonitorService> _byType = [];
    private readonly WaitingRequests _waiting = new(monitor);
    private readonly SlowReads _slowReads = new(monitor);
    private long _lastArrival;

    public int Waiting => _waiting.Count;

    /// <summary>True if some requests are waiting only because an earlier step ran out of time.</summary>
    public bool HasBacklog => _waiting.HasReady;

    /// <summary>Accepts a new request. It does not overtake requests of the same client that are in the backlog.</summary>
    public void Take(MonitorOperation operation)
    {
        operation.Arrival = ++_lastArrival;

        // Forwarded requests are queued while more monitor messages wait, so that they do not delay the peon's heartbeats, which
        // arrive on the same connection.
        var mustQueue = operation.Route is null
            ? HasBacklog && operation.Session.Waiting > 0
            : HasBacklog || monitor.Budget.Pressure?.HasMonitorInputs == true;
        if (mustQueue)
        {
            _waiting.Defer(operation);
        }
        else
        {
            Dispatch(operation);
        }
    }

    /// <summary>Retries the waiting requests in order, after a state change.</summary>
    public void Retry()
    {
        _waiting.Unblock();
        ServeBacklog();
    }

    /// <summary>Serves at least one request of the backlog, and more as long as the step's budget lasts.</summary>
    public void ServeBacklog()
    {
        while (_waiting.Take(proposals.HasRoom) is { } operation)
        {
            Dispatch(operation);
            if (monitor.Budget.IsSpent)
            {
                return;
            }
        }
    }

    /// <summary>Queues the request until the next state change, such as a commit or an election.</summary>
    public void RetryLater(MonitorOperation operation) => Wait(operation);

    /// <summary>Adds the request to the backlog, which a later step serves without waiting for a state change.</summary>
    public void Defer(MonitorOperation operation) => _waiting.Defer(operation);

    public void OnRoute(Wire.Messages.Quorum.MRoute route)
    {
        if (forwarder.OnRoute(route) is { } needsMaps)
        {
            Dispatch(needsMaps);
        }
    }

    public void OnComputed(CommandResult result)
    {
        var operation = _slowReads.Finish();
        Reply(operation, (MMonCommand)operation.Message, result);
        _waiting.Unblock();
    }

    /// <summary>Dispatches again, after an election, the requests that were forwarded to the previous leader and have no reply.</summary>
    public void RedispatchForwarded()
    {
        foreach (var operation in forwarder.TakeAll())
        {
            Dispatch(operation);
        }
    }

    public void Drop(MonitorSession session)
    {
        _waiting.Drop(session);
        managers.Drop(session);
    }

    private void Dispatch(MonitorOperation operation)
    {
        if (operation.HasReply || (operation.Route is not null && operation.ElectionEpoch != monitor.ElectionEpoch))
        {
            return; // A request that was forwarded before the last election is dropped, because the forwarding monitor resends it.
        }

        switch (operation.Message)
        {
            case MMonCommand command:
                Serve(operation, command);
                break;
            case MCommand command:
                monitor.Reply(operation, commands.Tell(operation.Session, command));
                break;
            case MMonGetVersion request:
                ServeVersion(operation, request);
                break;
            case MPing:
                monitor.Reply(operation, new MPing(MonitorStatus.PingJson(monitor)));
                break;
            default:
                ServeMessage(operation);
                break;
        }
    }

    private void Serve(MonitorOperation operation, MMonCommand message)
    {
        switch (commands.Classify(operation, message))
        {
            case CommandVerdict.Reply reply:
                Reply(operation, message, reply.Result);
                break;
            case CommandVerdict.Read read when monitor.IsReadable && _slowReads.Accepts(read):
                ServeSlowRead(operation, read);
                break;
            case CommandVerdict.Read read when monitor.IsReadable:
                Reply(operation, message, CommandDispatcher.Run(read.Command, read.Call));
                break;
            case CommandVerdict.Write write when _waiting.HasBlockedCommand(operation, write.Service):
                _waiting.Block(operation, write.Service);
                break;
            case CommandVerdict.Write write when write.IsOsdStartup && !monitor.IsReadable:
                Wait(operation);
                break;
            case CommandVerdict.Write write when write.IsOsdStartup && commands.RunIfRedundant(operation, message, write) is { } result:
                Reply(operation, message, result);
                break;
            case CommandVerdict.Write write when monitor.IsInQuorum && !monitor.IsLeader:
                forwarder.Forward(operation);
                break;
            case CommandVerdict.Write write when monitor.IsLeader && write.Service.IsWriteable && proposals.HasRoom:
                Serve(operation, message, write);
                break;
            case CommandVerdict.Write write:
                _waiting.Block(operation, write.Service);
                break;
            case CommandVerdict.ForwardToManager forwarded when monitor.IsInQuorum:
                commands.AuditForwardedToManager(operation, message, forwarded);
                managers.Take(operation, message);
                break;
            default:
                Wait(operation);
                break;
        }
    }

    private void ServeSlowRead(MonitorOperation operation, CommandVerdict.Read read)
    {
        if (_slowReads.IsBusy)
        {
            Wait(operation);
        }
        else
        {
            _slowReads.Start(operation, read);
        }
    }

    private void Serve(MonitorOperation operation, MMonCommand message, CommandVerdict.Write write)
    {
        var identity = RequestIdentity.Of(operation);
        if (TryReplyFromCache(identity, recorded => Reply(operation, message, recorded)))
        {
            return;
        }

        if (IsInFlight(identity))
        {
            _waiting.Block(operation, write.Service);
            return;
        }

        switch (Fence(message) ?? commands.Run(operation, message, write))
        {
            case CommandOutcome.Now now:
                FinishUnchanged(operation, write.Service, Recorded(identity, now.Result), () => Reply(operation, message, now.Result));
                break;
            case CommandOutcome.Later later:
                write.Service.Propose(cause: operation);
                WaitForCommit(operation, write.Service, Recorded(identity, later.Result), () =>
                {
                    commands.AuditFinished(operation, message, write);
                    Reply(operation, message, later.Result);
                });
                break;
            default:
                _waiting.Block(operation, write.Service);
                break;
        }
    }

    private CommandOutcome? Fence(MMonCommand message) =>
        ManagerTerm.Split(string.Concat(message.Command)).Term is { } term ? monitor.Service<MgrService>().Fence(term) : null;

    private void ServeMessage(MonitorOperation operation)
    {
        if (!FindService(operation.Message.Kind.Type, out var service))
        {
            monitor.NoReply(operation); // No service handles this message type. ceph-mon does not reply either.
            return;
        }

        if (!monitor.IsInQuorum || !monitor.IsReadable)
        {
            Wait(operation);
        }
        else if (service.TryReply(operation))
        {
            return;
        }
        else if (service is not PaxosService paxosService)
        {
            monitor.NoReply(operation); // This service stores nothing, so forwarding to the leader would not help.
        }
        else if (!monitor.IsLeader)
        {
            forwarder.Forward(operation);
        }
        else if (!paxosService.IsWriteable || !proposals.HasRoom)
        {
            _waiting.Block(operation, paxosService);
        }
        else
        {
            Prepare(operation, paxosService);
        }
    }

    private void Prepare(MonitorOperation operation, PaxosService service)
    {
        var identity = RequestIdentity.Of(operation);
        if (TryReplyFromCache(identity, recorded => service.ReplyAgain(operation, recorded)))
        {
            return;
        }

        if (IsInFlight(identity))
        {
            Wait(operation);
            return;
        }

        var outcome = service.Prepare(operation);
        if (!outcome.Proposes)
        {
            if (outcome.Restarts)
            {
                Wait(operation);
            }
            else if (outcome.Finish is not null)
            {
                FinishUnchanged(operation, service, Recorded(identity, outcome.Reply), outcome.Finish);
            }

            return;
        }

        service.Propose(cause: operation);
        if (outcome.Restarts)
        {
            WaitForCommit(operation, service, null, () => Dispatch(operation));
        }
        else if (outcome.Finish is { } finish)
        {
            WaitForCommit(operation, service, Recorded(identity, outcome.Reply), finish);
        }
    }

    /// <summary>If this or an earlier leader has already committed the request, resends the recorded reply and returns true.</summary>
    private bool TryReplyFromCache(RequestIdentity? request, Action<CommandResult> replyAgain)
    {
        if (request is not { } known || replies.Find(known) is not { } reply)
        {
            return false;
        }

        replyAgain(reply);
        return true;
    }

    /// <summary>
    /// Whether an earlier copy of the request is waiting for its commit. The duplicate must wait for the recorded reply.
    /// </summary>
    private bool IsInFlight(RequestIdentity? request) => request is { } known && proposals.IsAwaited(known);

    private static RecordedReply? Recorded(RequestIdentity? request, CommandResult? reply) =>
        request is { } known && reply is not null ? new RecordedReply(known, reply) : null;

    private void ServeVersion(MonitorOperation operation, MMonGetVersion request)
    {
        if (!monitor.IsReadable)
        {
            Wait(operation);
            return;
        }

        var name = request.What switch
        {
            "fsmap" => "mdsmap",
            "mgrmap" => "mgr",
            var what => what,
        };
        if (monitor.PaxosServices.FirstOrDefault(service => service.Name == name) is not { } service)
        {
            monitor.NoReply(operation);
            return;
        }

        monitor.Reply(operation, new MMonGetVersionReply(request.Handle, service.LastCommitted, service.FirstCommitted));
    }

    private void WaitForCommit(MonitorOperation operation, PaxosService service, RecordedReply? reply, Action finish) =>
        proposals.WaitFor(service, operation.Size, reply, WhenCommitted(operation, service, finish));

    /// <summary>
    /// Finishes a request that changed nothing. Its reply is still committed, because a duplicate may be queued at another monitor
    /// and run later, when it would change something.
    /// </summary>
    private void FinishUnchanged(MonitorOperation operation, PaxosService service, RecordedReply? reply, Action finish)
    {
        if (service.ProposeAt is not null)
        {
            // The reply may depend on pending changes ("already set"), so it waits for the service's own proposal.
            service.Propose(cause: operation);
            WaitForCommit(operation, service, reply, finish);
        }
        else if (reply is null)
        {
            finish();
        }
        else
        {
            proposals.Record(reply, WhenCommitted(operation, service, finish));
        }
    }

    private Action<bool> WhenCommitted(MonitorOperation operation, PaxosService service, Action finish) =>
        isCommitted =>
        {
            if (isCommitted)
            {
                finish();
            }
            else
            {
                _waiting.Block(operation, service); // Retry from the start with the next leader, which may still commit this attempt.
            }
        };

    private void Wait(MonitorOperation operation) => _waiting.Block(operation);

    private bool FindService(MessageType type, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out MonitorService? service)
    {
        if (_byType.Count == 0)
        {
            foreach (var owner in monitor.Services)
            {
                foreach (var message in owner.Messages)
                {
                    _byType.Add(message, owner);
                }
            }
        }

        return _byType.TryGetValue(type, out service);
    }

    private void Reply(MonitorOperation operation, MMonCommand message, CommandResult result) => monitor.Reply(
        operation, new MMonCommandAck(0, result.Code, result.Status, message.Command) { Data = result.Output });
}
