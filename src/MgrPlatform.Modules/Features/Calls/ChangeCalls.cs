using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Secrets;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>The calls by which a run can change something outside its own module: commands and remote calls.</summary>
internal sealed class ChangeCalls(
    HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, CommandRouter router, CallerSessions sessions,
    ActionGate gate, ActionTriggers triggers, ModuleRegistry plugins, TransactionWaits waits) : IHostFeature
{
    private readonly ModuleArguments _arguments = new(env.Backend, modules, commands);
    private readonly CommandOrder _order = new();
    private readonly MonitorWindow _window = new();

    public void Register(FeatureRegistry registry)
    {
        registry.Calls.AddPlanned<ResolvedCommand>("send_command", CallEffect.Change, QueueCommandAsync, NeedsCommand, PlanCommand);
        registry.Calls.AddPlanned("remote", CallEffect.Change, NeedsRemote, PlanRemoteAsync);

        // It is about a command in progress, and a standby has none.
        registry.Calls.Add("is_authorized", CallEffect.Report, Needs.Nothing, IsAuthorized);
        registry.AfterCalls.Add("send_command", AnnounceTagged);
    }

    private MissingCapability? NeedsCommand(Plugin plugin, ResolvedCommand command)
    {
        var prefix = command.Request.Prefix;

        // A command that is not classified for its target counts as a change, unless the entry names exactly that command.
        if (plugin.Capabilities.EntriesFor(prefix).Any(named => !(command.IsChange ?? named != prefix) || !OnlyReads(named)))
        {
            return null;
        }

        return new($"send '{prefix}'", new("commands", prefix))
        {
            Action = command.IsChange == false ? null : command.Describe(),
            Problem = plugin.Capabilities.Commands.Contains(prefix)
                ? $"module '{command.Sender.Name}' may not send this '{prefix}', because these arguments make it a change"
                : null,
        };
    }

    /// <summary>Whether an entry of the manifest is itself a reading command. The declarations of Ceph's modules are unreliable.</summary>
    private bool OnlyReads(string named) => commands.Table.Find(named) is { } entry && modules.Find(entry.Module) is { HasManifest: true }
        ? entry.Declaration.Permission == "r"
        : CommandNames.AlwaysReads(named);

    private static MissingCapability? NeedsRemote(Plugin plugin, JsonElement parameters)
    {
        var (module, method) = (Text(parameters, "module"), Text(parameters, "method"));
        return plugin.Capabilities.AllowsRemote(module, method)
            ? null
            : new($"call {module}.{method}", new("remote", $"{module}.{method}")) { Action = ActionText.OfRemoteCall(module, method) };
    }

    private async Task<RpcReply> QueueCommandAsync(
        ModuleCalls caller, JsonElement parameters, Func<ResolvedCommand, Task<RpcReply>> next, CancellationToken cancellationToken)
    {
        var request = ReadRequest(caller, parameters);
        var target = new CommandTarget(OptionalText(parameters, "target") ?? "mon", OptionalText(parameters, "id") ?? "");
        var isLine = parameters.TryGetProperty("is_line", out var flag) && flag.ValueKind == JsonValueKind.True;
        try
        {
            target = isLine ? CommandLineBinder.TargetOf(request.Prefix) : target;
        }
        catch (Commands.CommandException error)
        {
            return Refuse(error);
        }

        return await _order.SendAsync(caller.Agent, target, async () =>
        {
            try
            {
                (target, request) = isLine ? await _arguments.BindLineAsync(target, request, cancellationToken) : (target, request);
            }
            catch (Commands.CommandException error)
            {
                return Task.FromResult(Refuse(error));
            }

            ModuleArguments.RestoreUndefined(target, request, parameters);
            var (converted, misfit) = await _arguments.ValidateAsync(caller, target, request, cancellationToken);
            Task<RpcReply> SendAsync() => next(Resolve(caller, target, converted, misfit, parameters));
            return IsForMonitors(target, converted) ? await _window.StartAsync(caller, SendAsync, cancellationToken) : SendAsync();
        });

        static RpcReply Refuse(Commands.CommandException error) => ToReply(CommandResult.Failure(error.Errno, error.Message));
    }

    private ResolvedCommand Resolve(
        ModuleCalls caller, CommandTarget target, CommandRequest request, string? misfit, JsonElement parameters)
    {
        var entry = target.IsDaemon ? null : commands.Table.Find(request.Prefix);
        return new ResolvedCommand(caller.Agent, parameters, target, request, misfit, entry, modules.Find(entry?.Module ?? ""));
    }

    private ValueTask<CallPlan> PlanCommand(ModuleCalls caller, ResolvedCommand command, CancellationToken cancellationToken)
    {
        var (agent, parameters, target, request, misfit, entry, owner) = command;
        var isChange = command.IsChange ?? true;
        if (isChange && ProtectedState.FindRefusal(request) is { } refusal)
        {
            gate.RecordDenied(caller, command.Describe(), parameters, refusal);
            throw new ModuleCallException(-Errno.AccessDenied, $"module '{agent.Name}' may not send this '{request.Prefix}': {refusal}");
        }

        if (misfit is not null)
        {
            if (isChange)
            {
                gate.RecordInvalid(caller, command.Describe(), parameters, misfit);
            }

            return new(CallPlan.Reply(ToReply(CommandResult.Failure(Errno.Invalid, misfit))));
        }

        var isObserved = gate.IsObserved(caller);
        if (owner is not null && isObserved)
        {
            // The command is sent only if it reads, so a reload must not turn it into one that writes.
            request = request with { ExpectedDeclaration = request.ExpectedDeclaration ?? DeclarationTag.Of(entry!, owner.HasManifest) };
        }

        owner?.ReceiveSecrets(agent, MessageTexts.Of(parameters));

        // The monitors would not pass on which transactions are waiting for the command.
        var outer = waits.FindOuter(caller, parameters);
        request = outer.Count == 0 ? request : request with { OuterTransactions = [.. outer.Select(static open => open.Id)] };

        // A module's declaration says nothing about a monitor command of the same name, so it must not let one pass as a read.
        var staysInHost = (isObserved || outer.Count > 0) && owner is not null && ChangeRules.IsBuiltInChange(target, request) is null;

        // Ceph's monitors log the commands that they relay to the manager.
        var hasSecret = entry is not null && SecretArguments.AreGiven(entry.Declaration, request.Command);
        var isLocal = target.Type == "mgr" || hasSecret || staysInHost || IsDeniedByMonitors(target, request);
        Task<CommandResult> ExecuteAsync(CancellationToken token) => isLocal
            ? router.ExecuteForModuleAsync(request, token)
            : env.Backend.SendCommandAsync(target, request.Command, request.Input, token);
        Task<CommandResult> DeliverAsync() => outer.Count > 0 && modules.Find(FindHandler(owner, request)?.Module ?? "") is { } handler
            ? DeliverWatchedAsync(
                outer, handler, owner is null ? $"{request.Command["schedule"]}" : null, ExecuteAsync, cancellationToken)
            : ExecuteAsync(cancellationToken);
        Task<CommandResult> SendAsync() => env.Options.Interceptor is { } interceptor
            ? interceptor.InterceptAsync(
                new(agent.Name, target, request, IsLocal: entry is not null, agent.Secrets.Apply, env.Backend.FindDocument), DeliverAsync)
            : DeliverAsync();
        Task<CommandResult> ForwardAsync() => FindHandler(owner, request) is (var module, var trigger)
            ? gate.ForwardAsync(caller, module, trigger, SendAsync)
            : SendAsync();
        Task<RpcReply> FinishAsync(Task<CommandResult> reply) => FinishCommandAsync(caller, command, reply);
        var unclassified = command.IsChange is null ? request.Prefix : null;
        return new(isChange
            ? new CallPlan.Change(command.Describe(), ForwardAsync, FinishAsync) { UnclassifiedPrefix = unclassified }
            : new CallPlan.Read(() => FinishAsync(ForwardAsync())));
    }

    private async Task<CommandResult> DeliverWatchedAsync(
        IReadOnlyList<OpenTransaction> outer, ModuleAgent handler, string? schedule, Func<CancellationToken, Task<CommandResult>> execute,
        CancellationToken cancellationToken)
    {
        try
        {
            return await waits.CallAsync(outer, handler, isQueued: schedule is null, schedule, execute, cancellationToken);
        }
        catch (ModuleCallException error) when (error.Errno == -Errno.Deadlock)
        {
            return CommandResult.Failure(Errno.Deadlock, error.Message);
        }
    }

    private async Task<RpcReply> FinishCommandAsync(ModuleCalls caller, ResolvedCommand command, Task<CommandResult> reply)
    {
        var (agent, _, target, request, _, entry, owner) = command;
        var result = await SuccessorWait.LimitAsync(reply, caller, owner, request, env.Time);
        if (result.Code == -Errno.AccessDenied && entry is null && env.Options.AdviseOnDenial is { } advise)
        {
            // An OSD refuses without a message.
            var reason = result.Status.TrimEnd() is { Length: > 0 } text ? text : $"access to '{request.Prefix}' was denied";
            result = result with { Status = $"{reason}\n{advise(caller.Plugin, target.IsDaemon ? target.Type : null)}" };
            agent.Log.Write(LogLevel.Warning, "host", result.Status); // The module may not pass the error on.
        }

        result = ProtectedState.HideSecrets(request, result);
        if (owner is not null)
        {
            agent.ReceiveSecrets(owner, MessageTexts.Of(result.Output));
        }

        return ToReply(result);
    }

    private async ValueTask<CallPlan> PlanRemoteAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var agent = caller.Agent;
        var (module, method) = (Text(parameters, "module"), Text(parameters, "method"));
        var callee = modules.Find(module);
        if (callee is { TakesCalls: false } && agent.Runs.TryFind(caller.Run, out _))
        {
            // A caller that is still loading does not wait, because the callee may be waiting for it or for its place among the starts.
            await plugins.WaitForStartAsync(callee, cancellationToken);
        }

        if (callee is null || callee.State == ModuleState.Disabled)
        {
            throw new ModuleCallException(-Errno.NotFound, $"there is no module '{module}', or it is not enabled");
        }

        if (method == "migrate_store" && callee.Plugin?.Manifest?.StoreVersion > 1)
        {
            throw new ModuleCallException(-Errno.AccessDenied, $"only the host may run the migration step of module '{module}'");
        }

        var mayChange = ChangeRules.IsChange(agent.Name, callee.Plugin, method);
        var isDeclaredRead = mayChange && callee.Declarations.ReadOnlyMethods.Contains(method);
        Task<RpcReply> RunAsync() => RemoteAsync(caller, callee, method, isDeclaredRead, parameters, cancellationToken);
        return mayChange && !isDeclaredRead
            ? new CallPlan.RemoteChange(module, method, RunAsync)
            : new CallPlan.Read(RunAsync);
    }

    private async Task<RpcReply> RemoteAsync(
        ModuleCalls caller, ModuleAgent callee, string method, bool mustBeReadOnly, JsonElement parameters,
        CancellationToken cancellationToken)
    {
        var agent = caller.Agent;
        callee.ReceiveSecrets(agent, MessageTexts.Of(parameters));
        var reply = await CallAsync(caller, callee, method, mustBeReadOnly, parameters, cancellationToken);
        agent.ReceiveSecrets(callee, MessageTexts.Of(reply));
        if (reply.ValueKind != JsonValueKind.Object)
        {
            throw new ModuleCallException(-Errno.InputOutput, $"module '{callee.Name}' returned an invalid response to {method}");
        }

        return new RpcReply(writer =>
        {
            foreach (var property in reply.EnumerateObject())
            {
                LongText.Copy(writer, property.Name, property.Value);
            }
        });
    }

    /// <summary>
    /// The monitors relay the manager's commands to it, except those for which <c>profile mgr</c> has no capability. A sidecar sends all of
    /// them to the manager itself, and a module must get the same result in both.
    /// </summary>
    private static bool IsDeniedByMonitors(CommandTarget target, CommandRequest request) =>
        !target.IsDaemon && CommandCatalog.Manager.Table.Find(request.Prefix)?.Declaration.Service is "pg" or "service";

    /// <summary>False for a command that the monitors pass on to a module, which may need hours for it.</summary>
    private bool IsForMonitors(CommandTarget target, CommandRequest request) =>
        target is { Type: "mon", IsDaemon: false } && commands.Table.Find(request.Prefix) is null;

    /// <summary>The module whose code runs for a command, and the trigger in its action log.</summary>
    private static (string Module, string Trigger)? FindHandler(ModuleAgent? owner, CommandRequest request)
    {
        if (request.Prefix == "module schedule run")
        {
            return ($"{request.Command["module"]}", $"schedule '{request.Command["schedule"]}' (manual)");
        }

        return owner is null ? null : (owner.Name, $"command '{request.Prefix}'");
    }

    private static RpcReply ToReply(CommandResult result) => new(writer =>
    {
        writer.WriteNumber("retval", result.Code);
        LongText.Write(writer, "stdout", result.Output.Span);
        writer.WriteString("stderr", result.Status);
    });

    private CommandRequest ReadRequest(ModuleCalls caller, JsonElement parameters)
    {
        var command = JsonNode.Parse(Required(parameters, "cmd").GetRawText()) as JsonObject
            ?? throw new ModuleCallException(-Errno.Invalid, "'cmd' must be an object with a 'prefix'");
        if (CommandShape.FindProblem(command) is { } problem)
        {
            throw new ModuleCallException(-Errno.Invalid, problem);
        }

        var input = parameters.TryGetProperty("inbuf_base64", out var encoded) && encoded.ValueKind == JsonValueKind.String
            ? encoded.GetBytesFromBase64()
            : System.Text.Encoding.UTF8.GetBytes(OptionalText(parameters, "inbuf") ?? "");
        var client = ApiCaller.Find(caller.Plugin, parameters);
        var sender = CallerFor(caller.Agent.Name, caller.Plugin.Capabilities);
        var request = new CommandRequest(command, input, sender with { Origin = client?.Name, ApiIdentity = client?.Identity })
        {
            ExpectedDeclaration = command[DeclarationTag.Member]?.ToString(),
        };
        command.Remove(DeclarationTag.Member);
        command.Remove(ApiCaller.Member);
        return request.Prefix.Length > 0
            ? request
            : throw new ModuleCallException(-Errno.Invalid, "the command is empty: 'cmd' has no 'prefix'");
    }

    private async Task<JsonElement> CallAsync(
        ModuleCalls caller, ModuleAgent callee, string method, bool mustBeReadOnly, JsonElement parameters,
        CancellationToken cancellationToken)
    {
        var (agent, plugin) = (caller.Agent, caller.Plugin);
        triggers.BeginRemoteCall(agent.Name, callee.Name);
        try
        {
            return await waits.CallAsync(
                waits.FindOuter(caller, parameters), callee, isQueued: false, schedule: null,
                token => callee.RemoteAsync(method, mustBeReadOnly, WriteCall, token), cancellationToken);
        }
        finally
        {
            triggers.EndRemoteCall(agent.Name, callee.Name);
        }

        void WriteCall(Utf8JsonWriter writer)
        {
            writer.WriteString("caller", agent.Name);
            writer.WriteString("method", method);
            OuterTransactions.Write(writer, OuterTransactions.Read(parameters));
            if (!plugin.Capabilities.IsUnrestricted && callee != agent)
            {
                // Every client of Ceph's orchestrator calls this one private method, through OrchestratorClientMixin.
                var called = $"{callee.Name}.{method}";
                var isNamed = plugin.Capabilities.Remote.Contains(called) || called == "orchestrator._select_orchestrator";
                writer.WriteString("scope", isNamed ? "own" : "public");
            }

            foreach (var name in (string[])["args", "kwargs", "pickle"])
            {
                if (parameters.TryGetProperty(name, out var value))
                {
                    LongText.Copy(writer, name, value);
                }
            }
        }
    }

    /// <summary>As in ceph-mgr, a tagged command is announced after its sender has the result, also when that is an error.</summary>
    private void AnnounceTagged(ModuleCalls caller, JsonElement parameters)
    {
        if (TextOrNull(parameters, "tag") is not { } tag)
        {
            return;
        }

        var (agent, run) = (caller.Agent, caller.Run);
        var completed = new BackendEvent.Notified(NotifyTypes.Command, JsonValue.Create(tag), 0);
        var prefix = parameters.TryGetProperty("cmd", out var command) ? TextOrNull(command, "prefix") : null;
        var wasAllowed = run != RunnerStart.DescribingRun && prefix is not null && caller.Plugin.Capabilities.AllowsCommand(prefix);
        if (wasAllowed)
        {
            modules.Notify(completed);
        }

        // Only one run of each module was notified above. During a reload, the other may be waiting for this to finish a command.
        if (!caller.IsStandbyRun && !agent.IsStandby && agent.Runs.TryFind(run, out var sender)
            && (!wasAllowed || sender != agent.NotifiedRun))
        {
            sender.Notifications.Offer(completed);
        }
    }

    private Action<Utf8JsonWriter> IsAuthorized(ModuleCalls caller, JsonElement parameters)
    {
        var request = sessions.Find(Number(parameters, "session"))
            ?? throw new ModuleCallException(-Errno.NotFound, "that command has finished; check authorization while it is running");
        var arguments = parameters.TryGetProperty("args", out var given) && given.ValueKind == JsonValueKind.Object
            ? given.EnumerateObject().ToDictionary(argument => argument.Name, argument => argument.Value.ToString(), StringComparer.Ordinal)
            : [];
        var needs = request.Declaration?.Permission ?? "rw"; // What the command itself needed.
        var allowed = request.Caller.IsAllowed(new CommandPermission(caller.Agent.Name, "", arguments, needs));
        return writer => writer.WriteBoolean("allowed", allowed);
    }

    /// <summary>Modules act for the manager: what they may send is what their manifest allows, but they install no code.</summary>
    /// <remarks>A rollback or a change of mode installs no code, so a manifest may name these; <c>*</c> does not grant them.</remarks>
    private CommandCaller CallerFor(string module, PluginCapabilities capabilities) => new(
        $"mgr.{env.Backend.Identity.ManagerId}.{module}",
        asked => asked.Permission != CommandPermission.Everything
            || asked.Module == module
            || (asked.Prefix is "module rollback" or "module mode" && capabilities.Commands.Contains(asked.Prefix)));
}
