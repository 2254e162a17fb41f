using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Services;

internal static class SampleCommand
{
    /// <summary>The JSON of a command with a valid value for each required argument.</summary>
    public static string Of(CommandTarget target, string prefix)
    {
        var signature = CephCommandTable.Find(target, prefix)?.Signature ?? CommandNames.FindBuiltIn(prefix)?.Signature;
        var command = new JsonObject { ["prefix"] = prefix };
        foreach (var argument in (signature?.Arguments ?? []).Where(static argument => argument.IsRequired))
        {
            command[argument.Name] = argument.Choices.FirstOrDefault(argument.Type == ArgumentType.Pgid ? "1.0" : "1");
        }

        return command.ToJsonString();
    }
}
