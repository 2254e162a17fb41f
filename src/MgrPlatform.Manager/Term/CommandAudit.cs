using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Term;

/// <summary>Writes who may change something through the manager, and who was refused, in the form of the monitors' audit lines.</summary>
internal sealed partial class CommandAudit(Action<string> write)
{
    private const int MostValues = 16;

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
                write($"entity='{request.Caller.Entity}' cmd=[{Shown(request)}]: {(isAllowed ? "dispatch" : "access denied")}");
            }

            return isAllowed;
        }
    }

    /// <summary>Modules do not declare which arguments are secrets, so only what looks like a name or a number is shown.</summary>
    private static string Shown(CommandRequest request)
    {
        var shown = new JsonObject { ["prefix"] = request.Prefix };
        foreach (var (name, value) in request.Command.Where(static pair => Plain().IsMatch(pair.Key)).Take(MostValues))
        {
            var values = value is JsonArray list ? [.. list] : new[] { value };
            var isPlain = !Secret().IsMatch($"{request.Prefix} {name}")
                && values.Length <= MostValues && values.All(static one => one is JsonValue && Plain().IsMatch(one.ToString()));
            shown.TryAdd(name, isPlain ? value!.DeepClone() : "***");
        }

        return shown.ToJsonString();
    }

    [GeneratedRegex(@"^[\w./*-]{0,64}\z")]
    private static partial Regex Plain();

    [GeneratedRegex("pass|secret|key|token|cred|cert|auth|login|user|value|header|community", RegexOptions.IgnoreCase)]
    private static partial Regex Secret();
}
