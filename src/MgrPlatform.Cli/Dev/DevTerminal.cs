using MgrPlatform.Commands;
using MgrPlatform.Linux;
using Microsoft.Extensions.Logging;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace MgrPlatform.Cli.Dev;

/// <summary>The output of <c>mgrp dev</c> and <c>mgrp module dev</c>: one line per event, in color if that is enabled.</summary>
internal sealed class DevTerminal
{
    private const string EraseRow = "\r\e[K";

    private readonly Lock _gate = new();
    private readonly IAnsiConsole _console;
    private readonly TimeProvider _time;

    /// <summary>The output that draws the line being edited; empty if there is none.</summary>
    private string _input = "";

    public DevTerminal(TimeProvider time)
    {
        _time = time;
        var isPlain = Console.IsOutputRedirected
            || Environment.GetEnvironmentVariable("NO_COLOR") is { Length: > 0 }
            || Environment.GetEnvironmentVariable("TERM") == "dumb";
        IsInteractive = !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb";
        _console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = IsInteractive ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isPlain ? ColorSystemSupport.NoColors : ColorSystemSupport.Detect,
        });
    }

    /// <summary>A user is at the terminal, so progress can be redrawn in place and commands can be typed.</summary>
    public bool IsInteractive { get; }

    public IStartProgress CreateProgress() =>
        IsInteractive && !JobControl.IsInBackground ? new LiveStartProgress(_console, this) : new PlainStartProgress(this);

    /// <summary>Shows the line that is being edited, which must fit in one row. Other lines are then printed above it.</summary>
    public void ShowInput(string beforeCursor, string afterCursor)
    {
        lock (_gate)
        {
            // Writing the first part again places the cursor, whatever the width of its characters.
            _input = afterCursor.Length == 0 ? beforeCursor : $"{beforeCursor}{afterCursor}\r{beforeCursor}";
            Console.Out.Write(EraseRow + _input);
        }
    }

    public void RedrawInput()
    {
        lock (_gate)
        {
            EraseInput();
            Console.Out.Write(_input);
        }
    }

    public void HideInput()
    {
        lock (_gate)
        {
            EraseInput();
            _input = "";
        }
    }

    public void Print(string line) => Write(line, Style.Plain);

    public void Print(ModuleLine module) => Write($"{Now()} {module}", module.Severity switch
    {
        ModuleSeverity.Good => new Style(Color.Green),
        ModuleSeverity.Bad => new Style(Color.Red),
        _ => Style.Plain,
    });

    public void Print(LogLevel level, string line)
    {
        var style = level switch
        {
            >= LogLevel.Error => new Style(Color.Red),
            LogLevel.Warning => new Style(Color.Yellow),
            _ => Style.Plain,
        };
        Write($"{Now()} {line}", style);
    }

    private string Now() => _time.GetLocalNow().ToString("HH:mm:ss", System.Globalization.CultureInfo.InvariantCulture);

    private void EraseInput()
    {
        // In the background, the row belongs to the shell.
        if (_input.Length > 0 && !JobControl.IsInBackground)
        {
            Console.Out.Write(EraseRow);
        }
    }

    private void Write(string line, Style style)
    {
        line = ControlCharacters.ReplaceKeepingLines(line);
        lock (_gate)
        {
            if (IsInteractive)
            {
                EraseInput();
                _console.Write(new ClearedLine(new Text($"{line}\n", style)));
                Console.Out.Write(_input);
            }
            else
            {
                Console.Out.WriteLine(line); // Spectre would break long lines at 80 columns.
                Console.Out.Flush();
            }
        }
    }

    /// <summary>Spectre prints a line over its live table, and does not erase the part of the table that the line leaves over.</summary>
    private sealed class ClearedLine(IRenderable line) : Renderable
    {
        private const string EraseBelow = "\e[J";

        protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            line.Render(options, maxWidth).Prepend(Segment.Control(JobControl.IsInBackground ? "" : EraseBelow));
    }
}
