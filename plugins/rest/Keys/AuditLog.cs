using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Names the API key in the cluster's audit log. The monitors see only the manager, which sends the command.</summary>
internal sealed class AuditLog(ModuleHost host)
{
    private const int MaxValueLength = 200;

    /// <summary>The client of a request, as the audit log names it.</summary>
    public static string NameOf(HttpContext context) =>
        Caller.Of(context).Name is { Length: > 0 } name ? $"key '{name}'" : $"unauthenticated client {context.Connection.RemoteIpAddress}";

    /// <exception cref="ProblemException">401: the key was deleted while the request's body was still arriving.</exception>
    public static void RequireValidKey(HttpContext context)
    {
        if (!Caller.Of(context).IsValid())
        {
            throw Gatekeeper.Unauthorized(context, "Access was revoked during this request.");
        }
    }

    /// <summary>A command on one line, such as <c>'osd pool rm' pool=scratch</c>.</summary>
    /// <param name="isShown">Whether the value of the argument with this name is no secret.</param>
    public static string Describe(JsonObject command, IEnumerable<string> arguments, Func<string, bool> isShown)
    {
        var given = arguments.Where(name => command[name] is not null);
        return $"'{command["prefix"]}'{string.Concat(given.Select(name => $" {name}={(isShown(name) ? Format(command[name]!) : "***")}"))}";
    }

    /// <summary>Call it right before the command is sent.</summary>
    /// <param name="command">From <see cref="Describe"/>.</param>
    /// <inheritdoc cref="RequireValidKey" path="/exception"/>
    public async Task<AuditedCommand> RecordAsync(HttpContext context, string command)
    {
        RequireValidKey(context);
        await WriteAsync($"{NameOf(context)} sends {command}", context.RequestAborted);
        return new AuditedCommand(this, command, NameOf(context));
    }

    public async Task WriteAsync(string text, CancellationToken cancellationToken) =>
        await host.ClusterLogAsync(ClusterLogLevel.Info, $"rest: {text}", cancellationToken, "audit");

    /// <summary>Anything but a plain word is quoted, so that a value cannot pose as another part of the line.</summary>
    private static string Format(JsonNode value)
    {
        var text = value is JsonArray list ? string.Join(',', list) : $"{value}";
        return text.Length <= MaxValueLength && text.Split(',').All(SecretClassifier.IsPlain)
            ? text
            : $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text[..Math.Min(text.Length, MaxValueLength)])}\""
                + (text.Length > MaxValueLength ? "…" : "");
    }
}
