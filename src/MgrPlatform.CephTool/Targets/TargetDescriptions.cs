using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Targets;

/// <summary>Fetches the descriptions of a daemon's commands.</summary>
internal static class TargetDescriptions
{
    public static Task<CommandResult> RequestAsync(ICluster cluster, CommandTarget target, CancellationToken cancellationToken) =>
        cluster.SendAsync(target, new JsonObject { ["prefix"] = "get_command_descriptions" }, default, cancellationToken);

    /// <exception cref="CommandLineException">The daemon did not return valid descriptions.</exception>
    public static async Task<CommandTable> GetTableAsync(ICluster cluster, CommandTarget target, CancellationToken cancellationToken)
    {
        var described = await RequestAsync(cluster, target, cancellationToken);
        if (!described.IsSuccess)
        {
            throw new CommandLineException(
                $"ceph: couldn't get command descriptions for {target.Type}.{target.Id}: {described.Status} ({described.Code})",
                Math.Abs(described.Code) & 0xff);
        }

        using var descriptions = Parse(described);
        return CommandDescriptions.FromJson(descriptions.RootElement).Table;
    }

    /// <exception cref="CommandLineException">The reply is not valid JSON.</exception>
    public static JsonDocument Parse(CommandResult described)
    {
        try
        {
            return JsonDocument.Parse(described.Output);
        }
        catch (JsonException error)
        {
            throw new CommandLineException($"ceph: cannot parse the daemon's command descriptions: {error.Message}", ExitCode.Failure);
        }
    }
}
