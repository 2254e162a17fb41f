using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Services.CallParameters;

namespace MgrPlatform.Modules.Services;

/// <summary>The calls by which a run can change something outside its own module: commands, remote calls and options.</summary>
internal sealed class ChangeCalls(HostContext context, CapabilityGuard guard, ModuleAgent agent, Plugin plugin, int run)
{
    private const string NotInManifest = "the manifest does not allow it";

    private readonly ActionGate _gate = new(context, agent, run);

    public async Task<Action<Utf8JsonWriter>> SendCommandAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var request = ReadRequest(parameters);
        var target = new CommandTarget(OptionalText(parameters, "target") ?? "mon", OptionalText(parameters, "id") ?? "");
        var entry = ChangeRules.IsForDaemon(target) ? null : context.Commands.Table.Find(request.Prefix);
        var (declared, owner) = (entry?.Declaration, context.FindModule(entry?.Module ?? ""));
        if (owner is not null && _gate.IsObserved)
        {
            // The command is sent only if it reads, so a reload must not turn it into one that writes.
            request = request with { ExpectedDeclaration = request.ExpectedDeclaration ?? DeclarationTag.Of(entry!, owner.HasManifest) };
        }

        var isChange = ChangeRules.IsChange(context, target, request);
        ActionText Describe() =>
            ActionText.Of(target, request, (name, value) => declared?.SecretNames.Contains(name) == true || agent.Secrets.IsIn(value));
        if (!plugin.Capabilities.AllowsCommand(request.Prefix))
        {
            if (isChange)
            {
                _gate.RecordDenied(Describe(), parameters, NotInManifest);
            }

            throw guard.Deny($"send '{request.Prefix}'", $"\"commands\": [\"{request.Prefix}\"]");
        }

        if (isChange && ProtectedState.FindRefusal(request) is { } refusal)
        {
            _gate.RecordDenied(Describe(), parameters, refusal);
            throw new ModuleCallException(-Errno.AccessDenied, $"module '{agent.Name}' may not send this '{request.Prefix}': {refusal}");
        }

        owner?.ReceiveSecrets(agent, MessageTexts.Of(parameters));

        // Ceph's monitors log the commands that they relay to the manager.
        var hasSecret = declared is not null && SecretArguments.AreGiven(declared, request.Command);
        Task<CommandResult> SendAsync() => target.Type == "mgr" || hasSecret
            ? context.ExecuteAsync(request, cancellationToken)
            : context.Backend.SendCommandAsync(target, request.Command, request.Input, cancellationToken);
        var result = isChange ? await _gate.PassAsync(Describe(), parameters, SendAsync) : await SendAsync();
        result = ProtectedState.HideSecrets(request, result);
        if (owner is not null)
        {
            agent.ReceiveSecrets(owner, MessageTexts.Of(result.Output));
        }

        return writer => Write(writer, result);
    }

    public async Task<Action<Utf8JsonWriter>?> SetModuleOptionAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var (module, name, value) = (Text(parameters, "module"), Text(parameters, "name"), OptionalText(parameters, "value"));
        var localized = Flag(parameters, "localized");
        if (module == agent.Name)
        {
            // Like its store, these are the module's own state: 'balancer on' must work in observe mode.
            var isLoading = agent.Current?.Number != run;
            var stored = await context.SetOptionAsync(module, name, value, localized, isLoading, cancellationToken);
            return writer => writer.WriteString("value", stored);
        }

        var text = DescribeOptionChange($"mgr/{module}/{(localized ? $"{context.Backend.Identity.ManagerId}/" : "")}{name}", value);
        if (!plugin.Capabilities.AllowsOptionsOf(module))
        {
            _gate.RecordDenied(text, parameters, NotInManifest);
            throw guard.Deny($"change options of module '{module}'", $"\"options\": [\"{module}\"]");
        }

        await _gate.PassAsync(text, parameters, async () =>
        {
            await context.SetOptionAsync(module, name, value, localized, isLoading: false, cancellationToken);
            return CommandResult.Done;
        });
        return null;
    }

    /// <summary>A call that is carried out is not recorded: the commands that it causes are, in the log of the called module.</summary>
    public async Task<Action<Utf8JsonWriter>> RemoteAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var (module, method) = (Text(parameters, "module"), Text(parameters, "method"));
        if (!plugin.Capabilities.AllowsRemote(module, method))
        {
            _gate.RecordDenied(ActionText.OfRemoteCall(module, method), parameters, NotInManifest);
            throw guard.Deny($"call {module}.{method}", $"\"remote\": [\"{module}.{method}\"]");
        }

        var callee = context.FindModule(module);
        if (callee is null || callee.State == ModuleState.Disabled)
        {
            throw new ModuleCallException(-Errno.NotFound, $"there is no module '{module}', or it is not enabled");
        }

        if (_gate.IsObserved && ChangeRules.IsChange(agent.Name, callee.Plugin, method))
        {
            _gate.RecordObserved(ActionText.OfRemoteCall(module, method), parameters);
            return static writer => writer.WriteNull("value");
        }

        callee.ReceiveSecrets(agent, MessageTexts.Of(parameters));
        var answer = await CallAsync(callee, method, parameters, cancellationToken);
        agent.ReceiveSecrets(callee, MessageTexts.Of(answer));
        if (answer.ValueKind != JsonValueKind.Object)
        {
            throw new ModuleCallException(-Errno.InputOutput, $"module '{module}' returned an invalid response to {method}");
        }

        return writer =>
        {
            foreach (var property in answer.EnumerateObject())
            {
                property.WriteTo(writer);
            }
        };
    }

    private static ActionText DescribeOptionChange(string key, string? value)
    {
        var command = new JsonObject { ["prefix"] = value is null ? "config rm" : "config set", ["who"] = "mgr", ["name"] = key };
        if (value is not null)
        {
            command["value"] = value;
        }

        return ActionText.Of(new CommandTarget("mon", ""), new CommandRequest(command, default, CommandCaller.Local));
    }

    private static void Write(Utf8JsonWriter writer, CommandResult result)
    {
        writer.WriteNumber("retval", result.Code);
        if (System.Text.Unicode.Utf8.IsValid(result.Output.Span))
        {
            writer.WriteString("stdout", result.Output.Span);
        }
        else
        {
            writer.WriteBase64String("stdout_base64", result.Output.Span);
        }

        writer.WriteString("stderr", result.Status);
    }

    private CommandRequest ReadRequest(JsonElement parameters)
    {
        var command = JsonNode.Parse(parameters.GetProperty("cmd").GetRawText()) as JsonObject
            ?? throw new ModuleCallException(-Errno.Invalid, "'cmd' must be an object with a 'prefix'");
        if (CommandShape.FindProblem(command) is { } problem)
        {
            throw new ModuleCallException(-Errno.Invalid, problem);
        }

        var input = parameters.TryGetProperty("inbuf_base64", out var encoded) && encoded.ValueKind == JsonValueKind.String
            ? encoded.GetBytesFromBase64()
            : System.Text.Encoding.UTF8.GetBytes(OptionalText(parameters, "inbuf") ?? "");
        var request = new CommandRequest(command, input, context.CallerFor(agent.Name, plugin.Capabilities))
        {
            ExpectedDeclaration = command[DeclarationTag.Member]?.ToString(),
        };
        command.Remove(DeclarationTag.Member);
        return request.Prefix.Length > 0 ? request : throw new ModuleCallException(-Errno.Invalid, "'cmd' has no 'prefix'");
    }

    private async Task<JsonElement> CallAsync(
        ModuleAgent callee, string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        context.Triggers.BeginRemoteCall(agent.Name, callee.Name);
        try
        {
            return await callee.RemoteAsync(WriteCall, cancellationToken);
        }
        finally
        {
            context.Triggers.EndRemoteCall(agent.Name, callee.Name);
        }

        void WriteCall(Utf8JsonWriter writer)
        {
            writer.WriteString("caller", agent.Name);
            writer.WriteString("method", method);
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
                    writer.WritePropertyName(name);
                    value.WriteTo(writer);
                }
            }
        }
    }
}
