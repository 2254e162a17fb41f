using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting.Frames;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Runs.Runtimes.Confined;

/// <summary>Checks a sandboxed module's calls to the manager for ways out of the sandbox, and its reports for denied operations.</summary>
internal sealed class ConfinedCalls(IRpcHandler calls, Confinement confinement) : IRpcHandler
{
    /// <summary>The parameter that marks a librados call from a sandbox. A module that sets it itself only loses access.</summary>
    public const string Marker = "confined";

    /// <summary>A result that only names a file is shorter than this.</summary>
    private const int MaxFileResultLength = 4096;

    public ValueTask<RpcReply> CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        switch (method)
        {
            case "get_ceph_option" when Text(parameters, "name") is var option && CephSecrets.IsSecret(option):
                throw Deny($"read the secret option '{Line(option)}'", "only an unconfined module can");
            case "get_rados" or "register_client" when confinement.Plugin.IsCephPlugin:
                throw Deny("connect to the cluster with librados", "in a sandbox, that needs a manifest with the capability \"rados\"");
            case "get_rados" or "register_client":
                parameters = parameters.ValueKind == JsonValueKind.Object
                    ? ConfinedReplies.With(parameters, Marker, static writer => writer.WriteBooleanValue(true))
                    : JsonElement.Parse($$"""{"{{Marker}}": true}""");
                break;
            case "set_module_option" when Text(parameters, "name") is var option && ChangesSandbox(Text(parameters, "module"), option):
                throw Deny($"change the option '{Line(option)}'", "it sets the sandbox or a limit, so only the operator can set it");
            case "remote":
                parameters = ConfinedReplies.WithoutPickle(parameters, "args", "arguments");
                break;
            case "get" when TextOrNull(parameters, "name") == "config":
                return GetConfigAsync(ConfinedReplies.With(parameters, "changes", null), cancellationToken);
            case var _ when method.StartsWith("get", StringComparison.Ordinal):
                return GetAsync(method, parameters, cancellationToken);
            default:
                break;
        }

        return calls.CallAsync(method, parameters, cancellationToken);
    }

    ValueTask<RpcReply> IRpcHandler.CallAsync(
        string method, JsonElement parameters, MessageBody body, CancellationToken cancellationToken) =>
        calls.CallAsync(method, parameters, body, cancellationToken); // Only call_route has a body, and the sandbox does not limit it.

    public void Notify(string method, JsonElement parameters)
    {
        if (method == "serve_ended" && Member(parameters, "error") is { ValueKind: JsonValueKind.Object } error
            && confinement.Diagnose($"{TextOrNull(error, "traceback")}\n{TextOrNull(error, "message")}") is { } advice)
        {
            var message = $"{TextOrNull(error, "message")}; {advice}";
            var explained = ConfinedReplies.With(error, "message", writer => writer.WriteStringValue(message));
            parameters = ConfinedReplies.With(parameters, "error", explained.WriteTo);
        }

        calls.Notify(method, parameters);
        if (method == "log" && Member(parameters, "lines") is { ValueKind: JsonValueKind.Array } lines)
        {
            foreach (var line in lines.EnumerateArray())
            {
                // A module that handles a denial and logs it as a detail is not at fault.
                if (TextOrNull(line, "level") is not ("debug" or "info") && TextOrNull(line, "message") is { } text)
                {
                    _ = confinement.Diagnose(text);
                }
            }
        }
    }

    public void OnResponseSent(string method, JsonElement parameters) => calls.OnResponseSent(method, parameters);

    public void OnDiscarded(string reason) => calls.OnDiscarded(reason);

    private static JsonElement Member(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var member) ? member : default;

    private async ValueTask<RpcReply> GetAsync(string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        var reply = await calls.CallAsync(method, parameters, cancellationToken);
        if (reply.LargeValue is not null)
        {
            return reply; // It names no shared file.
        }

        var json = JsonBytes.Write(reply.WriteTo);
        if (json.Length <= MaxFileResultLength && json.Span is [(byte)'{', ..] && json.Span.IndexOf("\"path\""u8) >= 0)
        {
            var named = JsonElement.Parse(json.Span);
            json = JsonBytes.Write(new RpcReply(writer => confinement.WriteWithLinks(writer, named)).WriteTo);
        }

        return new RpcReply(writer => writer.WriteRawValue(json.Span, skipInputValidation: true), IsWhole: true);
    }

    /// <summary>Returns the filtered <c>config</c> inline, because document files and differences are shared by all modules.</summary>
    private async ValueTask<RpcReply> GetConfigAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var reply = await calls.CallAsync("get", parameters, cancellationToken);
        var result = JsonElement.Parse(JsonBytes.Write(reply.WriteTo).Span);
        var options = TextOrNull(result, "path") is { } path
            ? JsonElement.Parse(await File.ReadAllBytesAsync(path, cancellationToken))
            : Member(result, "value");
        return options.ValueKind != JsonValueKind.Object ? reply : new RpcReply(writer =>
        {
            writer.WriteNumber("version", Number(result, "version"));
            writer.WritePropertyName("value");
            CephSecrets.WriteWithout(writer, options);
        });
    }

    private bool ChangesSandbox(string module, string option)
    {
        // The part before a slash selects a manager.
        var name = CephSecrets.NormalizeName(option[(option.LastIndexOf('/') + 1)..]);
        return name == OperatorSandbox.OptionName
            || OperatorLimits.Declarations.Any(limit => limit.Name == name)
            || (module == confinement.Plugin.Name && confinement.Policy.Options.Select(CephSecrets.NormalizeName).Contains(name));
    }

    private ModuleCallException Deny(string operation, string reason) => new(-Errno.AccessDenied, confinement.Report(operation, reason));
}
