using System.CommandLine;
using System.Globalization;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Cli;

/// <summary><c>--debug</c> and <c>--debug-port</c> of <c>mgrp module dev</c> and <c>mgrp run</c>.</summary>
internal sealed class DebugFlags
{
    private readonly Option<bool> _debug = new("--debug")
    {
        Description = "Let a debugger attach to the module, and turn off its sandbox and timeouts",
    };

    private readonly Option<string> _port = new("--debug-port")
    {
        Description = "The debugger's port on 127.0.0.1 [default: 5678 for Python, 9229 for Node.js]", HelpName = "port",
    };

    /// <returns>Null without <c>--debug</c>.</returns>
    public static DebugOptions? Read(bool isOn, string? port, string? module, bool waits)
    {
        if (!isOn)
        {
            return port is null ? null : throw new CommandLineException("--debug-port needs --debug");
        }

        return new DebugOptions(Console.Error.WriteLine) { Port = port is null ? null : ParsePort(port), Module = module, Waits = waits };
    }

    public DebugOptions? Read(ParseResult parsed, string module) =>
        Read(parsed.GetValue(_debug), parsed.GetValue(_port), module, waits: false);

    public void AddTo(Command command)
    {
        command.Add(_debug);
        command.Add(_port);
    }

    private static int ParsePort(string text) => ushort.TryParse(text, CultureInfo.InvariantCulture, out var port)
        ? port
        : throw new CommandLineException($"--debug-port {text} is not a port; use a number up to 65535, or 0 for any free port");
}
