using System.CommandLine;
using MgrPlatform.Modules.Runs.Processes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Daemons;

/// <summary>The options shared by all subcommands that run modules.</summary>
internal sealed class RunOptions
{
    private readonly Option<string> _python = new("--python")
    {
        Description = "The Python interpreter, 3.9 or later", HelpName = "path", DefaultValueFactory = static _ => "python3",
    };

    private readonly Option<string> _node = new("--node")
    {
        Description = "The Node.js interpreter, 26 or later", HelpName = "path", DefaultValueFactory = static _ => "node",
    };

    private readonly Option<LogLevel> _logLevel = new("--log-level")
    {
        Description = "Minimum level in the log files", HelpName = "level", DefaultValueFactory = static _ => LogLevel.Information,
    };

    private readonly Option<bool> _hold = new("--hold")
    {
        Description = "Pause the simulated counters and traffic, so that they are the same at every start",
    };

    public void AddTo(Command command)
    {
        AddInterpreters(command);
        AddLogLevel(command);
    }

    public void AddLogLevel(Command command) => command.Options.Add(_logLevel);

    /// <summary>For subcommands whose cluster has recorded daemons.</summary>
    public void AddHold(Command command) => command.Options.Add(_hold);

    public void AddInterpreters(Command command)
    {
        command.Options.Add(_python);
        command.Options.Add(_node);
    }

    /// <summary>A daemon starts without them, and would show a mistyped path only in the states of its modules.</summary>
    public void WarnOfMissingInterpreters(ParseResult parsed)
    {
        foreach (var option in (Option<string>[])[_python, _node])
        {
            var program = parsed.GetRequiredValue(option);
            if (parsed.GetResult(option) is { Implicit: false } && ProgramPath.Resolve(program) is null)
            {
                parsed.InvocationConfiguration.Error.WriteLine(
                    $"mgrp: warning: '{program}' was not found, so the modules that need it cannot run; check {option.Name}");
            }
        }
    }

    public LogLevel LogLevelOf(ParseResult parsed) => parsed.GetValue(_logLevel);

    public string PythonOf(ParseResult parsed) => parsed.GetRequiredValue(_python);

    public string NodeOf(ParseResult parsed) => parsed.GetRequiredValue(_node);

    public bool IsHeld(ParseResult parsed) => parsed.GetValue(_hold);
}
