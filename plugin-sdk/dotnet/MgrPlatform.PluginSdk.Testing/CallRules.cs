using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The arguments and tables that the manager refuses (plugin-sdk/protocol/refusal-cases.json).</summary>
internal static partial class CallRules
{
    private const int TooLong = 7;

    /// <exception cref="ModuleCallException">The manager would refuse the call.</exception>
    public static void Check(string method, JsonObject parameters)
    {
        switch (method)
        {
            case "set_store":
                CheckLength("a key", (string?)parameters["key"], 512);
                break;
            case "set_health_checks":
                foreach (var (code, check) in parameters["checks"]!.AsObject())
                {
                    CheckLength("a health check code", code, 128);
                    CheckChoice($"{code}: severity", (string?)check!["severity"], ["warning", "error"]);
                }

                break;
            case "cluster_log":
                CheckChoice("level", (string?)parameters["level"], ["debug", "info", "sec", "warning", "error"]);
                CheckLength("a channel name", (string?)parameters["channel"], 128);
                break;
            case "set_uri" when (string?)parameters["uri"] is { Length: > 4096 }:
                throw new ModuleCallException(-TooLong, "a URI may have at most 4096 characters");
            case "set_uri" when (string?)parameters["name"] is { } name && !ServiceName().IsMatch(name):
                throw new ModuleCallException(-ErrorCode.Invalid, "a service name must be lowercase letters, digits and _");
            default:
                break;
        }
    }

    /// <summary>The reply of a command, or the error that replaces it.</summary>
    public static JsonObject Checked(JsonObject reply)
    {
        const string Problem = "a table must have 1 to 64 columns with distinct keys of 1 to 64 characters, and at most 500000 cells";
        if (reply["table"] is not { } table)
        {
            return reply;
        }

        var keys = table["columns"]!.AsArray().Select(static column => (string)column!["key"]!).ToList();
        var hasValidKeys = keys.Distinct().Count() == keys.Count && keys.TrueForAll(static key => key.Length is >= 1 and <= 64);
        return hasValidKeys && keys.Count is >= 1 and <= 64 && table["rows"]!.AsArray().Count <= 500_000 / keys.Count
            ? reply
            : new JsonObject { ["retval"] = -ErrorCode.Invalid, ["stdout"] = "", ["stderr"] = Problem };
    }

    private static void CheckLength(string what, string? text, int limit)
    {
        if (text?.Length == 0 || text?.Length > limit)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, $"{what} must have 1 to {limit} characters");
        }
    }

    private static void CheckChoice(string what, string? value, string[] choices)
    {
        if (value is not null && !choices.Contains(value))
        {
            throw new ModuleCallException(-ErrorCode.Invalid, $"{what} '{value}' is not one of {string.Join(", ", choices)}");
        }
    }

    [GeneratedRegex(@"^[a-z][a-z0-9_]{0,62}\z")]
    private static partial Regex ServiceName();
}
