using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Commands;

/// <summary>Logs allowed changes and denied commands with their callers, in the format of the monitors' audit lines.</summary>
internal sealed class CommandAudit(Action<string> write)
{
    private const int MaxArguments = 16;

    /// <summary>Wraps the request so that its first permission check is audited, before any handler acts on it.</summary>
    public CommandRequest Watch(CommandRequest request)
    {
        var checks = 0;
        return request with { Caller = request.Caller with { IsAllowed = Check } };

        bool Check(CommandPermission asked)
        {
            var isAllowed = request.Caller.IsAllowed(asked);
            if (Interlocked.Increment(ref checks) == 1 && (!isAllowed || asked.Permission != "r"))
            {
                // A client of the admin socket has not authenticated as any entity. Ceph's daemons name it in the same way.
                var (entity, origin) = (request.Caller.Entity, request.Caller.Origin);
                var sender = origin is null ? $"entity='{entity}'" : $"from='{origin}' entity='admin socket'";
                write($"{sender} cmd=[{Shown(request, asked)}]: {(isAllowed ? "dispatch" : "access denied")}");
            }

            return isAllowed;
        }
    }

    private static string Shown(CommandRequest request, CommandPermission asked)
    {
        var shown = new JsonObject { ["prefix"] = request.Prefix };
        foreach (var (name, value) in request.Command.Where(static pair => SecretArguments.IsPlain(pair.Key)).Take(MaxArguments))
        {
            var isShown = !asked.SecretNames.Contains(name) && SecretArguments.IsHarmless(request.Prefix, name, value);
            shown.TryAdd(name, isShown ? value!.DeepClone() : SecretArguments.Mask);
        }

        return CommandEncoder.Encode(shown);
    }
}
