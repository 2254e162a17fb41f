using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Replies;

/// <summary><c>module logs --follow</c>, which asks for the new lines until it is cancelled.</summary>
internal static class LogFollower
{
    private const int MaxLines = 500;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    public static bool IsRequested(JsonObject command) =>
        $"{command["prefix"]}" == "module logs" && command["follow"]?.GetValue<bool>() == true;

    /// <param name="send">Sends the command as it is then.</param>
    /// <returns>The failure that has ended it.</returns>
    public static async Task<CommandResult> RunAsync(
        JsonObject command,
        Func<Task<CommandResult>> send,
        Func<CommandResult, CancellationToken, Task<int>> print,
        CancellationToken cancellationToken)
    {
        command["after"] = 0;
        while (true)
        {
            var result = await send();
            if (!result.IsSuccess)
            {
                return result;
            }

            var news = JsonNode.Parse(result.Output.Span)!;
            if (news["lines"]!.AsArray() is { Count: > 0 } lines)
            {
                await print(CommandResult.Success(string.Concat(lines.Select(static line => $"{line}\n"))), cancellationToken);
            }

            command["after"] = news["next"]!.GetValue<long>();
            command["lines"] = MaxLines;
            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
