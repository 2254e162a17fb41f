using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Commands;

/// <summary>Writes who may change something through the manager, and who was refused, in the form of the monitors' audit lines.</summary>
internal sealed class CommandAudit(Action<string> write)
{
    private const int MostArguments = 16;

    /// <summary>The request with a caller whose first check is written down: before anything is done, whoever answers it.</summary>
    public CommandRequest Watch(CommandRequest request)
    {
        var checks = 0;
        return request with { Caller = request.Caller with { IsAllowed = Check } };

        bool Check(CommandPermission asked)
        {
            var isAllowed = request.Caller.IsAllowed(asked);
            if (Interlocked.Increment(ref checks) == 1 && (!isAllowed || asked.Permission != "r"))
            {
                var from = request.Caller.Origin is { } origin ? $"from='{origin}' " : "";
                var verdict = isAllowed ? "dispatch" : "access denied";
                write($"{from}entity='{request.Caller.Entity}' cmd=[{Shown(request, asked)}]: {verdict}");
            }

            return isAllowed;
        }
    }

    private static string Shown(CommandRequest request, CommandPermission asked)
    {
        var shown = new JsonObject { ["prefix"] = request.Prefix };
        foreach (var (name, value) in request.Command.Where(static pair => SecretArguments.IsPlain(pair.Key)).Take(MostArguments))
        {
            var isShown = !asked.SecretNames.Contains(name) && SecretArguments.IsHarmless(request.Prefix, name, value);
            shown.TryAdd(name, isShown ? value!.DeepClone() : SecretArguments.Mask);
        }

        return shown.ToJsonString();
    }
}
