using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The result of the runner protocol's <c>command</c>.</summary>
internal static class CommandOutcome
{
    public static JsonObject Of(CommandReply reply)
    {
        var result = new JsonObject { ["retval"] = reply.Code, ["stdout"] = reply.Output, ["stderr"] = reply.Status };
        if (reply.Findings is { } findings)
        {
            result["findings"] = findings.ToJson();
        }
        else if (reply.Table is { } table)
        {
            result["stdout"] = "";
            result["table"] = table.ToJson();
        }

        return result;
    }

    public static JsonObject Of(ResultTables tables)
    {
        var result = Of(CommandReply.Success());
        result["tables"] = tables.ToJson();
        return result;
    }

    /// <summary>The module's code has failed. The host logs and counts that, unlike a deliberate error.</summary>
    public static JsonObject Failed(string message, string? trace = null)
    {
        var result = Of(CommandReply.Failure(ErrorCode.Invalid, trace ?? message));
        result["failure"] = message;
        return result;
    }
}
