using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Replies;

/// <summary>Describes the terminal to the manager, which then wraps and colors a module's findings.</summary>
internal static class OutputTerminal
{
    public static bool ShowsTextOf(CephArguments arguments) =>
        !Console.IsOutputRedirected && arguments is { OutputFile: null or "-", Format: null or "plain" };

    /// <summary>A command that changes something stays as Ceph's CLI sends it, because the audit log quotes it.</summary>
    public static void Describe(JsonObject command, CommandEntry entry)
    {
        if (entry.Declaration.Permission == "r")
        {
            var isPlain = Environment.GetEnvironmentVariable("NO_COLOR") is { Length: > 0 }
                || Environment.GetEnvironmentVariable("TERM") == "dumb";
            new ClientTerminal(TerminalSize.Columns, HasColor: !isPlain).AddTo(command);
        }
    }
}
