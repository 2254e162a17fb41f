using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Runs;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>Turns a run's response to a command into its result, and counts a response that shows a failure.</summary>
internal static class CommandResponse
{
    public static CommandResult Read(ModuleRun run, CommandRequest request, HandlerName handler, JsonElement response)
    {
        var text = $"module '{run.Plugin.Name}' returned an invalid result for '{request.Prefix}'";
        try
        {
            var terminal = ClientTerminal.Of(request.Command);
            if (CommandMessages.Read(response, request.Format, run.Plugin.IsCephPlugin, terminal, run.Calls?.Agent) is { } result)
            {
                if (CommandMessages.FindFailure(response) is { } failure)
                {
                    run.Failures.Report(handler, failure, result.Status);
                }

                return result;
            }
        }
        catch (Exception error) when (error is FormatException or Commands.CommandException)
        {
            var what = response.TryGetProperty("findings", out _) ? "invalid findings" : "an invalid table";
            text = $"module '{run.Plugin.Name}' returned {what} for '{request.Prefix}': {error.Message}";
        }

        run.Failures.Report(handler, text);
        return CommandResult.Failure(Errno.Invalid, text);
    }
}
