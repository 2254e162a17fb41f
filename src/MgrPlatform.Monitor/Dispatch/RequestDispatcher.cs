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
/// after every state change.
/// </summary>
internal sealed class RequestDispatcher(
    MonitorContext monitor, LeaderForwarder forward, ManagerForwarder managers, Proposer proposals, CommandDispatcher commands,
    ReplyCache replies)
{
    private readonly SortedDictionary<MessageType, MonitorService> _byType = [];
    private readonly WaitingRequests _waiting = new(monitor);
    private readonly SlowReads _slowReads = new(monitor);

    public int Waiting => _waiting.Count;

    /// <summary>Requests wait only because an earlier step had no time for them.</summary>
    public bool HasBacklog => _waiting.HasReady;

    /// <summary>A request has arrived. It does not overtake earlier ones of its client that only wait for time.</summary>
    public void Take(MonitorOperation operation)
    {
        // Forwarded requests share a connection with the peon's heartbeats, which must not wait until all of them are served.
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

    /// <summary>Something has changed: all that wait are tried again, in their order.</summary>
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

    /// <summary>Not now, but as soon as something has changed.</summary>
    public void TakeLater(MonitorOperation operation) => Wait(operation);

    /// <summary>Not in this step, but in one of the next.</summary>
    public void Defer(MonitorOperation operation) => _waiting.Defer(operation);

    public void OnRoute(Wire.Messages.Quorum.MRoute route)
    {
        if (forward.OnRoute(route) is { } owedMaps)
        {
            Dispatch(owedMaps);
        }
    }

    public void OnComputed(CommandResult result)
    {
        var operation = _slowReads.Finish();
        Reply(operation, (MMonCommand)operation.Message, result);
        _waiting.Unblock();
    }

    /// <summary>What the last leader owed is asked of the next one.</summary>
    public void TakeForwardedAgain()
    {
        foreach (var operation in forward.TakeAll())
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
            return; // Its monitor sends it again.
        }

        switch (operation.Message)
        {
            case MMonCommand command:
                Serve(operation, command);
                break;
            case MCommand command:
                monitor.Reply(operation, commands.Tell(operation.Session, command));
                break;
            case MMonGetVersion question:
                ServeVersion(operation, question);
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
        switch (commands.Judge(operation, message))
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
            case CommandVerdict.Write write when write.IsOsdStartup && !monitor.IsReadable:
                Wait(operation);
                break;
            case CommandVerdict.Write write when write.IsOsdStartup && commands.RunIfRedundant(operation, message, write) is { } result:
                Reply(operation, message, result);
                break;
            case CommandVerdict.Write write when monitor.IsInQuorum && !monitor.IsLeader:
                forward.Forward(operation);
                break;
            case CommandVerdict.Write write when monitor.IsLeader && write.Service.IsWriteable && proposals.HasRoom:
                Serve(operation, message, write);
                break;
            case CommandVerdict.Write write:
                _waiting.Block(operation, write.Service);
                break;
            case CommandVerdict.HandOn handOn when monitor.IsInQuorum:
                commands.AuditHandedOn(operation, message, handOn);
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
        if (IsDone(identity, again => Reply(operation, message, again)))
        {
            return;
        }

        if (IsInFlight(identity))
        {
            Wait(operation);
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
                Wait(operation);
                break;
        }
    }

    private CommandOutcome? Fence(MMonCommand message) =>
        ManagerTerm.Split(string.Concat(message.Command)).Term is { } term ? monitor.Service<MgrService>().Fence(term) : null;

    private void ServeMessage(MonitorOperation operation)
    {
        if (!FindService(operation.Message.Kind.Type, out var service))
        {
            monitor.NoReply(operation); // Nobody here knows it; Ceph's monitors say nothing, either.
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
        else if (service is not PaxosService stored)
        {
            monitor.NoReply(operation); // The leader could do no more.
        }
        else if (!monitor.IsLeader)
        {
            forward.Forward(operation);
        }
        else if (!stored.IsWriteable || !proposals.HasRoom)
        {
            _waiting.Block(operation, stored);
        }
        else
        {
            Prepare(operation, stored);
        }
    }

    private void Prepare(MonitorOperation operation, PaxosService service)
    {
        var identity = RequestIdentity.Of(operation);
        if (IsDone(identity, again => service.ReplyAgain(operation, again)))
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

    /// <summary>It was done before, here or at another leader: it is answered, and not done again.</summary>
    private bool IsDone(RequestIdentity? request, Action<CommandResult> replyAgain)
    {
        if (request is not { } known || replies.Find(known) is not { } reply)
        {
            return false;
        }

        replyAgain(reply);
        return true;
    }

    /// <summary>Another copy of it is on its way: by the time this one is tried again its answer is known.</summary>
    private bool IsInFlight(RequestIdentity? request) => request is { } known && proposals.IsAwaited(known);

    private static RecordedReply? Recorded(RequestIdentity? request, CommandResult? reply) =>
        request is { } known && reply is not null ? new RecordedReply(known, reply) : null;

    private void ServeVersion(MonitorOperation operation, MMonGetVersion question)
    {
        if (!monitor.IsReadable)
        {
            Wait(operation);
            return;
        }

        var name = question.What switch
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

        monitor.Reply(operation, new MMonGetVersionReply(question.Handle, service.LastCommitted, service.FirstCommitted));
    }

    private void WaitForCommit(MonitorOperation operation, PaxosService service, RecordedReply? reply, Action finish) =>
        proposals.WaitFor(service, operation.Size, reply, WhenCommitted(operation, finish));

    /// <summary>The answer is committed all the same: a copy may wait at a monitor that leads when it would change something.</summary>
    private void FinishUnchanged(MonitorOperation operation, PaxosService service, RecordedReply? reply, Action finish)
    {
        if (service is { IsPaced: true, ProposeAt: not null })
        {
            // The answer may rest on pending changes ("it is set already"), and a proposal of answers would not take those along.
            service.Propose(cause: operation);
            WaitForCommit(operation, service, reply, finish);
        }
        else if (reply is null)
        {
            finish();
        }
        else
        {
            proposals.Record(reply, WhenCommitted(operation, finish));
        }
    }

    private Action<bool> WhenCommitted(MonitorOperation operation, Action finish) =>
        isCommitted =>
        {
            if (isCommitted)
            {
                finish();
            }
            else
            {
                Wait(operation); // From the beginning, at whatever monitor leads then; it may be committed all the same.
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
